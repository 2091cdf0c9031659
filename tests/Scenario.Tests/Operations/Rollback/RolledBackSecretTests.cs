using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>Tests the deployments that follow the rollback of a push which added a secure setting.</summary>
[Trait(Tier.Name, Tier.EveryCommit)]
public sealed class RolledBackSecretTests : IncidentScenario
{
    private const string Setting = "xpack.notification.slack.account.ops.secure_url", StaysOff = $"{Setting} stays off the nodes";
    private const string Store = $"Keystore --keystore-setting {Setting} --keystore-file .nuke/temp/secret.txt";

    private static readonly Shape WithARejectedSecret = WithChangedSetting.Then("with a rejected secret", async lab =>
    {
        lab.Copy.Write(".nuke/temp/secret.txt", "the-wrong-value");
        await lab.MustAsync(Store);
        await new SimulatedTeam(lab).PushAsync(() => lab.ConfigureRecovery("60mb"));
        Assert.True((await lab.RunInJobAsync("Deploy")).Succeeded);
        await lab.MustAsync("Rollback");
    });

    internal override Shape Shape => WithARejectedSecret;

    [Fact]
    public async Task Revert_AndLaterChanges_LeaveItOffUntilItIsStoredAgain()
    {
        var tasks = await Lab.TasksAsync();
        await Team.PushAsync(() => Lab.ConfigureRecovery("70mb"));
        Assert.DoesNotContain("restart es-", await OutputOfAsync("Plan"));

        var revert = await DeployAsync();
        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.DoesNotContain("the nodes were rolled back", await OutputOfAsync("Status"));

        await DeployAsync(LengthenTheQueue);
        await Lab.MustAsync("RotateSecrets --clients-restarted");
        Assert.False(await NodesHaveItAsync());

        Assert.Contains(StaysOff, revert);
        await Lab.MustAsync(PrintedAdvice.AllCommands(revert).First(command => command.Contains("--keystore-version")));
        Assert.DoesNotContain(StaysOff, await DeployAsync());
        Assert.True(await NodesHaveItAsync());
    }

    [Fact]
    public async Task Removal_AfterTheRevert_LetsANewValueWithTheSameVersionThrough()
    {
        var revert = await DeployAsync(() => Lab.ConfigureRecovery("70mb"));

        await Lab.MustAsync(PrintedAdvice.AllCommands(revert).First(command => command.Contains("--keystore-remove")));
        Assert.DoesNotContain(StaysOff, await DeployAsync());

        Lab.Copy.Write(".nuke/temp/secret.txt", "the-right-value");
        await Lab.MustAsync(Store);
        await DeployAsync();
        Assert.True(await NodesHaveItAsync());
    }

    [Fact]
    public async Task Allow_OfTheRolledBackChanges_LeavesItOffUntilItIsStoredAgain()
    {
        var allowed = await Lab.MustAsync("Deploy --allow rolled-back");
        await DeployAsync();

        Assert.Equal("60mb", await ActualValueAsync(Aspect.Recovery));
        Assert.False(await NodesHaveItAsync());
        Assert.Contains(StaysOff, allowed.Output);
        Assert.DoesNotMatch($"reapplies.*{Setting}", allowed.Output);

        await Lab.MustAsync(Store);
        await DeployAsync();
        Assert.True(await NodesHaveItAsync());
    }

    [Fact]
    public async Task Correction_AfterARollbackOfAnOldRelease_LeavesItOff()
    {
        Team.DowngradeRecordToLastRelease();

        await DeployAsync(() => Lab.ConfigureRecovery("50mb"));

        Assert.Equal("50mb", await ActualValueAsync(Aspect.Recovery));
        Assert.False(await NodesHaveItAsync());
    }

    private Task<bool> NodesHaveItAsync() => Lab.OnClusterAsync(async cluster =>
    {
        var revisions = await new RevisionStore(cluster).ReadCurrentAsync(Lab.Cancellation);
        return Assert.Single(revisions.Values.Select(revision => revision.Secrets.ContainsKey(Setting)).Distinct());
    });
}
