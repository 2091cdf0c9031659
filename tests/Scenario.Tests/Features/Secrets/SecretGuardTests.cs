using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Features.Secrets;
using Quorum.Foundation;
using Quorum.Operations.Rollback;
using Quorum.Operations.Rotation;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Scenarios.Features.Secrets;

public sealed class SecretGuardTests : GuardScenario
{
    private const string SecureSetting = "s3.client.other.session_token";

    [Fact]
    [FromNothing]
    public void LostKeys_AreReplacedOnlyWithConsentToEach()
    {
        string[] keys = [$"{Names.Path}/kibana/saved-objects-key", $"{Names.Path}/kibana/session-key"];
        var lost = new LostParameters(Names, "any", keys, [], [], new HashSet<string>());

        Assert.NotNull(SecretGuards.Evaluate(new SecretGuards.LostSecrets(SettingsAllowing("saved-objects-key"), lost, [])));
        Assert.Null(SecretGuards.Evaluate(new SecretGuards.LostSecrets(SettingsAllowing("saved-objects-key", "session-key"), lost, [])));
    }

    [Fact]
    public async Task LostCertificates_AreRefusedOnlyWithoutTheCasKey()
    {
        string[] lost = [Names.TrustedCas, Names.Key(1, "es-a1")];
        foreach (var name in lost) await Secrets.DeleteAsync(name, Lab.Cancellation);
        Assert.Null(SecretGuards.Evaluate((await SecretGuards.ReadLostSecretsAsync(new(NewRun())))!));

        await Secrets.DeleteAsync(Names.CurrentCa, Lab.Cancellation);

        var refusal = SecretGuards.Evaluate((await SecretGuards.ReadLostSecretsAsync(new(NewRun())))!);
        Assert.All(lost, name => Assert.Contains(name, refusal?.What));
    }

    [Fact]
    public async Task HttpsCertificate_IsCheckedOnlyIfItIsSetAndTheClusterHasTls()
    {
        await SecretGuards.RequireHttpsAsync(new(NewRun()));
        Lab.SetInfraOption("httpsCertificate", $"{Names.Path}/missing");
        var run = new GuardedRun(NewRun() with { Context = ContextOf(Lab.Settings) });
        await Assert.ThrowsAnyAsync<StageException>(() => SecretGuards.RequireHttpsAsync(run));

        await Secrets.DeleteAsync(Names.TlsState, Lab.Cancellation);

        await SecretGuards.RequireHttpsAsync(run);
    }

    [Fact]
    public async Task SecureSetting_IsDeletedOnlyInTheVersionThatWasRemoved()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var removals = new KeystoreRemovals(Secrets, Names);
        var ownPassword = SecureSettings.PasswordParameter(Names);
        var (renewed, removed) = ($"{Names.Keystore}/a.b", $"{Names.Keystore}/c.d");
        var bootstrap = $"{Names.Keystore}/bootstrap.password";
        string[] all = [renewed, removed, ownPassword, bootstrap];
        foreach (var name in all)
        {
            await Secrets.WriteSecretAsync(name, "first value", overwrite: true, Lab.Cancellation);
            await removals.AddAsync(name, Lab.Cancellation);
        }

        await Secrets.WriteSecretAsync(renewed, "second value", overwrite: true, Lab.Cancellation);
        var remaining = await removals.RemainingVersionsAsync(Names.Keystore, Lab.Cancellation);
        await new KeystoreCleanup(cluster).DeleteRemovedAsync(StageOutcome.Unchanged("any", "any"), Lab.Cancellation);

        Assert.Equal([renewed, ownPassword, bootstrap], all.Intersect(remaining.Keys));
        Assert.Equal([renewed, ownPassword, bootstrap], all.Intersect(await Secrets.NamesAsync(Names.Keystore, Lab.Cancellation)));
        Assert.False(await new KeystoreCleanup(cluster).RemoveAsync(Names.TrustedCas, Lab.Cancellation));
        Assert.NotNull(await Secrets.ReadAsync(Names.TrustedCas, Lab.Cancellation));
    }

    [Fact]
    public async Task SecureSetting_ThatWasRemovedOrRolledBack_CanBeStoredAgainWithTheSameValue()
    {
        const string storeCommand = $"Keystore --keystore-setting {SecureSetting} --keystore-file secret.txt";
        Lab.Copy.Write("secret.txt", "a session token");
        await Lab.MustAsync(storeCommand);
        await new KeystoreRemovals(Secrets, Names).AddAsync($"{Names.Keystore}/{SecureSetting}", Lab.Cancellation);
        Assert.Contains("cancelled the removal", (await Lab.MustAsync(storeCommand)).Output);

        var step = new DeploymentStep(StepKind.Rollback, StepState.Applied)
        {
            Rejection = new(new("bad"), new("good")),
            RejectedSecrets = new Dictionary<string, long> { [SecureSetting] = 1 },
        };
        await Context.Deployed.RecordAsync(step, Lab.Cancellation);

        Assert.Contains($"stored {SecureSetting}", (await Lab.MustAsync(storeCommand)).Output);
    }

    [Fact]
    public async Task Rotation_WhoseRollLeavesSlotsBehind_HaltsAfterASecondRoll()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var material = new ClusterMaterial(Secrets, Names, cluster.Infra, Lab.Clock);
        var rolls = 0;
        var rotation = new CertificateRotation(Secrets, Names, cluster.Infra, material, (_, _) => Task.FromResult(++rolls), Lab.Clock)
        {
            FindOutdatedSlots = new CertificatesInEcs(cluster).OutdatedSlotsAsync,
        };

        await Assert.ThrowsAsync<StageException>(() => rotation.RunAsync(Lab.Cancellation));

        Assert.Equal(2, rolls);
    }

    [Fact]
    public async Task Renewal_RestartsNoNode_IfNothingIsDueOrNothingCanBeSigned()
    {
        var renewal = new RenewDueCommand { IsForADeployment = true };
        await Secrets.WriteSecretAsync($"{Names.Keystore}/{SecureSetting}", "a session token", overwrite: true, Lab.Cancellation);
        Assert.Contains("is due", (await renewal.RunAsync(NewRun())).Summary);

        var rollback = new DeploymentStep(StepKind.Rollback, StepState.Begun) { Rejection = new(new("bad"), new("good")) };
        await Context.Deployed.RecordAsync(rollback, Lab.Cancellation);
        Assert.Contains("is due", (await renewal.RunAsync(NewRun())).Summary);

        var partialStep = new DeploymentStep(StepKind.Nodes, StepState.Begun)
        {
            Part = new("next"),
            Point = new("roll", new Dictionary<string, string>()),
        };
        await Context.Deployed.RecordAsync(partialStep, Lab.Cancellation);
        Assert.Contains("is due", (await renewal.RunAsync(NewRun())).Summary);

        Context.Deployed.DetachEntry();
        await Context.Deployed.RecordAsync(rollback with { State = StepState.Applied }, Lab.Cancellation);
        renewal = renewal with { IsForADeployment = false };
        await Lab.AgeCertificatesAsync(TimeSpan.FromDays(5));
        await Secrets.DeleteAsync(Names.CurrentCa, Lab.Cancellation);

        Assert.Contains("is due", (await renewal.RunAsync(NewRun())).Summary);
    }
}
