using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Pipeline.Tests;

/// <summary>Commands given too early or in the wrong place: what each one prints leads on.</summary>
public sealed class AdviceTests
{
    [Fact]
    public async Task Newcomer_WhoOnlyFollowsWhatIsPrinted_GetsAClusterAndIsRidOfItAgain()
    {
        await using var deployment = new Deployment(slotsPerZone: 1);
        await UpAsync("simulated");
        await deployment.FollowAsync(await RefusedAsync("Nothing is provisioned", deployment.StatusAsync));
        await deployment.FollowAsync(await RefusedAsync("is not deployed", RefreshAsync));
        await RefreshAsync();

        var plan = await deployment.FollowAsync(await RefusedAsync("no roll to take back", () => deployment.RollbackAsync()));
        Assert.Contains("nothing to build or push", plan.Output, StringComparison.Ordinal);

        await new LocalDown(deployment.Settings, SystemClock.Instance, forget: false).RunAsync(default);
        await deployment.FollowAsync(await RefusedAsync("does not run", deployment.StatusAsync));
        var runtime = await RefusedAsync("LocalRuntime = containers", () => UpAsync("containers"));
        string[] typed = ["LocalUp", "--local-runtime", "containers"];
        await deployment.FollowAsync(runtime, typed);
        Assert.Equal(HealthStatus.Green, (await deployment.StatusAsync()).Health);

        await deployment.FollowAsync(await RefusedAsync("Nothing was deleted", () => deployment.OnClusterAsync(
            (context, _) => new Destroy(context, []).RunAsync(_ => false, Deployment.Quiet, default))), "Destroy");
        Assert.Empty(await deployment.InstancesAsync("running"));
        await deployment.RunAsync(runtime.Commands(typed)[1]);
        Assert.False(Directory.Exists(deployment.Copy.LocalFolder));

        Task UpAsync(string nodes) =>
            new LocalUp(deployment.Settings with { LocalRuntime = nodes }, SystemClock.Instance).RunAsync(Deployment.Quiet, default);

        Task RefreshAsync() =>
            deployment.OnClusterAsync((context, cluster) => new RefreshInstances(context, cluster).RunAsync(Deployment.Quiet, default));
    }

    private static async Task<StageException> RefusedAsync(string words, Func<Task> command)
    {
        var refused = await Assert.ThrowsAsync<StageException>(command);
        Assert.Contains(words, refused.Message, StringComparison.Ordinal);
        return refused;
    }
}
