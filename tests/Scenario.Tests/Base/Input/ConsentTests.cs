using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Scenarios.Base.Stack;

namespace Quorum.Scenarios.Base.Input;

/// <summary>
/// A confirmation applies only to the exact name that it specifies. A parameter file cannot supply a confirmation that is meant for a
/// single run.
/// </summary>
public sealed class ConsentTests : LabScenario
{
    /// <summary>The lab's settings as if they came from the command line instead of a file.</summary>
    private QuorumSettings CommandLineSettings => Lab.Settings with { Origin = null };

    [Fact]
    [FromNothing]
    public void Consent_ToASimilarName_DoesNotCount()
    {
        Lab.SetInfraOption("allow", "forget-role");
        var consent = CommandLineSettings.Consent;
        string[] clusters = [Lab.ClusterName, $"{Lab.ClusterName}-2", Lab.ClusterName[..^1], ""];
        string[] names = ["forget-role", "forget-role-task", "forget"];

        Assert.Equal(Lab.ClusterName, Assert.Single(clusters, consent.Confirms));
        Assert.Equal("forget-role", Assert.Single(names, consent.AllowsThisRun));
    }

    [Fact]
    [FromNothing]
    public void NewerRelease_OfAnyPart_IsOverruledOnlyByTypedConsent()
    {
        Lab.SetInfraOption("allow", "older-release");
        var newer = new DeployedPart(Release: "99.0.0");
        Deployed[] records = [new() { Stack = newer }, new() { Nodes = newer }, new() { Definitions = newer }];

        foreach (var record in records)
        {
            Assert.NotNull(record.RefusalOfOlderRelease(Lab.Settings));
            Assert.Null(record.RefusalOfOlderRelease(CommandLineSettings));
        }
    }

    [Fact]
    [FromNothing]
    public void Rollback_InEffect_YieldsOnlyToARevertOrTypedConsent()
    {
        Lab.SetInfraOption("allow", "rolled-back");
        var deployed = new Deployed { Nodes = new("good"), Rejections = [new(new("bad"), new("good"))] };

        Assert.True(IsHeldBack("bad", Lab.Settings));
        Assert.False(IsHeldBack("good", Lab.Settings));
        Assert.False(IsHeldBack("bad", CommandLineSettings));

        bool IsHeldBack(string content, QuorumSettings settings)
        {
            var verdict = RollbackVerdict.Of(new(deployed, content, Manifest.Empty));
            return new NextDeployment(new(deployed, new()), new(settings), Manifest.Empty, content, verdict).IsHeldBack;
        }
    }

    [Fact]
    public async Task RestoredVolume_AllowedInAFile_IsNotAdopted()
    {
        Lab.SetInfraOption("allow", "restored-es-a1-data");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var desiredVolume = (await context.CreateProvisionStage().ReadAsync(context.Settings, Lab.Cancellation)).Graph.Named("es-a1-data")!;
        new ManualVolumeChanges(Lab, "es-a1").Restore(Lab.Clock.Now);

        await Assert.ThrowsAsync<StageException>(() => AdoptAsync(Lab.Settings));
        await AdoptAsync(CommandLineSettings);

        Task AdoptAsync(QuorumSettings settings) => new SlotVolumes(() => context.Aws.Ec2, settings, (_, _) => Task.FromResult(false))
            .FindVolumesToAdoptAsync(new([], 0, false, []) { Creates = [desiredVolume] }, Lab.Cancellation);
    }

    [Fact]
    public async Task Removal_AllowedInAFile_NeedsTypedConsentAtAWorkstationAndInAJob()
    {
        Lab.SetInfraOption("logRetentionDays", "7");
        Lab.SetInfraOption("allow", "stack-removals");
        var older = Lab.Commit("Begin");
        Lab.Commit("Continue");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        await context.Journal.BeginStackAsync(context.Desired.Stack, context.Desired.Slots, Lab.Cancellation);
        Lab.SwitchTo(older);
        var withAccess = Lab.Settings.WithInfraOptions("bastion=true;bastionSshCidr=203.0.113.0/24");

        Assert.NotNull(await RefusalAsync(Lab.Settings));
        Assert.Null(await RefusalAsync(CommandLineSettings));
        Assert.Null(await RefusalAsync(Lab.Settings, Lab.ClusterName));
        Assert.Contains("allow access from 203.0.113.0/24", await RefusalAsync(withAccess));

        Lab.Commit("Diverge");
        var job = new Dictionary<string, string>
        {
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_WORKSPACE"] = Lab.Root,
            ["GITHUB_REF"] = "refs/heads/main",
        };
        Invocation.Current = new(Lab.Profile, [], []) { GetVariable = job.GetValueOrDefault };
        Assert.Contains("shorten the retention", await RefusalAsync(Lab.Settings));
    }

    [Fact]
    public async Task Definitions_OfAnotherBranch_AreNotRemovedByConsentToSomethingElse()
    {
        const string users = "cluster/users.json", role = "cluster/roles/watcher.json";
        Lab.SetInfraOption("allow", "stack-removals");
        Lab.Copy.Write(users, "unreadable");
        var fork = Lab.Commit("Begin");
        Lab.Copy.Write(users, """{"ada":{"read":["a"]}}""");
        Lab.Copy.Write(role, """{"cluster":["monitor"]}""");
        Lab.Commit("Add a user and a role");
        await Lab.MustAsync("RollService");
        Lab.SwitchTo(fork);
        Lab.Copy.Write(users, "{}");
        Lab.Copy.Write(role, """{"cluster":["manage_ilm"]}""");
        Lab.Commit("Diverge");

        var refusal = await RefusalAsync(CommandLineSettings);

        Assert.Contains("disable user ada", refusal);
        Assert.Contains("change the permissions of role watcher", refusal);

        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var cluster = await context.FindClusterAsync(Lab.Cancellation);
        context.ListedRemovals.Add("change the permissions of role watcher");
        var guard = new RemovalGuard(context, null);
        await Assert.ThrowsAsync<StageException>(() => guard.RequireForDefinitionsAsync(cluster, Lab.Cancellation));
    }

    [Fact]
    public async Task Login_DisabledByAnUncommittedEdit_DoesNotReturnWhenTheEditIsDiscarded()
    {
        Lab.Copy.Write("cluster/users.json", """{"ada":{"read":["a"]}}""");
        var commit = Lab.Commit("Add a user");
        await Lab.MustAsync("RollService");
        Lab.Copy.Write("cluster/users.json", "{}");
        await Lab.MustAsync("RollService");

        Lab.SwitchTo(commit);

        Assert.Contains("re-enable user ada", await RefusalAsync(Lab.Settings));
    }

    private async Task<string?> RefusalAsync(QuorumSettings settings, string? confirm = null)
    {
        using var context = new StageContext(settings, Lab.Clock) { Say = _ => { } };
        var guard = new RemovalGuard(context, confirm);
        return guard.Policy.Refusal(await guard.ReadChangesAsync(Lab.Cancellation))?.Message;
    }
}
