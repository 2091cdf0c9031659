using Quorum.Features.Secrets;
using Quorum.Foundation;
using Quorum.LocalCloud.Ssm;

namespace Quorum.Scenarios.Features.Secrets;

/// <summary>Removing a secure setting never prevents a node from restarting.</summary>
public sealed class SecureSettingRemovalTests : LabScenario
{
    private const string Setting = "xpack.notification.slack.account.ops.secure_url";
    private const string StoreCommand = $"Keystore --keystore-setting {Setting} --keystore-file secret.txt";
    private const string RemoveCommand = $"Keystore --keystore-setting {Setting} --keystore-remove";
    private const string Restart = "Restart --slot-to-restart es-a1";

    private static readonly Shape WithASetting = Shape.Deployed.Then("with a secure setting", async lab =>
    {
        lab.Copy.Write("secret.txt", "not-a-real-secret");
        await lab.MustAsync(StoreCommand);
        await lab.MustAsync("Deploy");
    });

    internal override Shape Shape => WithASetting;

    private string Parameter => $"{Lab.Settings.ParameterPath}/keystore/{Setting}";

    private ParameterStore Parameters => Lab.World.Get<ParameterStore>();

    /// <param name="isDeletedImmediately">Whether the SSM parameter is deleted immediately, as release 1.3.0 did.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Removal_WhileARollbackIsInEffect_ReachesTheNodesAndKeepsTheRollback(bool isDeletedImmediately)
    {
        var goodDigest = Lab.Slot(await Lab.StatusAsync(), "es-a1").Digest;
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Rollback");
        if (isDeletedImmediately) DeleteByHand();
        else await Lab.MustAsync(RemoveCommand);

        var plan = await Lab.MustAsync("Plan");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync(Restart);

        Assert.Contains($"restart es-a1, es-b1, es-c1: for the changed keystore: {Setting}", plan.Output);
        Assert.Null(Parameters.Find(Parameter));
        Assert.Contains("every slot already runs the intended task definition", (await Lab.MustAsync("Deploy")).Output);
        Assert.All(Lab.Slots(await Lab.StatusAsync()), slot => Assert.Equal(goodDigest, slot.Digest));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Removal_UntilADeploymentSucceeds_KeepsTheParameter()
    {
        await Lab.MustAsync(RemoveCommand);
        await Lab.MustAsync(Restart);
        var validConfig = Lab.BreakConfiguration();
        Assert.False((await Lab.RunAsync("Deploy")).Succeeded);
        Assert.NotNull(Parameters.Find(Parameter));

        File.WriteAllText(Lab.ConfigPath, validConfig);
        await Lab.MustAsync("Deploy");

        Assert.Null(Parameters.Find(Parameter));
    }

    [Fact]
    public async Task Cleanup_WhileAServiceRefersToTheSetting_LeavesItToTheNextDeployment()
    {
        await Lab.MustAsync(RemoveCommand);

        await Lab.OnClusterAsync(cluster =>
            new KeystoreCleanup(cluster).DeleteRemovedAsync(StageOutcome.Unchanged("any", "any"), Lab.Cancellation));

        Assert.NotNull(Parameters.Find(Parameter));
        await Lab.MustAsync("Deploy");
        Assert.Null(Parameters.Find(Parameter));

        // The new parameter has the version of the removed one, so a removal that was not forgotten would hide it.
        await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(1));
        await Lab.OnClusterAsync(cluster => cluster.Secrets.Store.WriteSecretAsync(Parameter, "another-secret", true, Lab.Cancellation));
        Assert.Contains($"for the changed keystore: {Setting}", (await Lab.MustAsync("Plan")).Output);
    }

    [Fact]
    public async Task Removal_OfASettingThatIsStoredAgain_IsCancelled()
    {
        await Lab.MustAsync(RemoveCommand);
        Assert.Matches("Keystore +Unchanged", (await Lab.MustAsync(RemoveCommand)).Output);
        Assert.Matches("Keystore +Changed", (await Lab.MustAsync(StoreCommand)).Output);

        Assert.Contains("every slot already runs the intended task definition", (await Lab.MustAsync("Deploy")).Output);
        Assert.NotNull(Parameters.Find(Parameter));
    }

    [Fact]
    public async Task Removal_OfAValueThatAnotherToolHasReplaced_KeepsTheNewValue()
    {
        await Lab.MustAsync(RemoveCommand);
        await Lab.OnClusterAsync(cluster => cluster.Secrets.Store.WriteSecretAsync(Parameter, "another-secret", true, Lab.Cancellation));

        await Lab.MustAsync("Deploy");

        Assert.NotNull(Parameters.Find(Parameter));
    }

    [Fact]
    public async Task Removal_OfKibanasSetting_DeletesItOnlyWhenNoServiceNeedsIt()
    {
        const string keystore = "Keystore --keystore-of kibana --keystore-setting xpack.actions.proxyUrl";
        var parameter = $"{Lab.Settings.ParameterPath}/kibana/keystore/xpack.actions.proxyUrl";
        Lab.Set("Kibana", "true");
        await Lab.MustAsync($"{keystore} --keystore-file secret.txt");
        await Lab.MustAsync($"{keystore} --keystore-remove");
        Assert.Null(Parameters.Find(parameter));

        await Lab.MustAsync($"{keystore} --keystore-file secret.txt");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync($"{keystore} --keystore-remove");
        Assert.NotNull(Parameters.Find(parameter));

        await Lab.MustAsync("Deploy");
        Assert.Null(Parameters.Find(parameter));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_ToARevisionWithADeletedSetting_DropsTheSetting()
    {
        var goodDigest = Lab.Slot(await Lab.StatusAsync(), "es-a1").Digest;
        await Lab.MustAsync(RemoveCommand);
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");

        var rollback = await Lab.MustAsync("Rollback");

        Assert.Contains($"{Setting} was removed, and the rollback does not restore it", rollback.Output);
        Assert.All(Lab.Slots(await Lab.StatusAsync()), slot => Assert.Equal(goodDigest, slot.Digest));
    }

    [Theory]
    [InlineData(Restart)]
    [InlineData("RefreshInstances --slot-to-refresh es-a1")]
    public async Task Restart_WithAMissingParameter_StopsNothing(string command)
    {
        var tasks = await Lab.TasksAsync();
        DeleteByHand();

        Assert.Contains($"Nothing was changed, because {Parameter} is missing", (await Lab.RunAsync(command)).Output);
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Roll_ThatCannotRollBackForAMissingParameter_DoesNotAdviseAWipe()
    {
        DeleteByHand();
        var validConfig = Lab.BreakConfiguration();

        var halted = await Lab.RunAsync("Deploy");

        Assert.Contains("did not start with the earlier revision either", halted.Output);
        Assert.DoesNotContain("WipeSlot", halted.Output);
        Assert.Contains($"{Parameter} is missing", (await Lab.RunAsync(PrintedAdvice.First(halted.Output)!.Commands[0])).Output);
        File.WriteAllText(Lab.ConfigPath, validConfig);
        await Lab.MustAsync("Deploy");
    }

    private void DeleteByHand() => Lab.World.Do(() => Parameters.Delete(Parameter));
}
