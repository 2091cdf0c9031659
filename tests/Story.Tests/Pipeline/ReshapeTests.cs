using Quorum.Commands.Operate;
using Quorum.Commands.Recover;
using Quorum.Stories.Real;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Pipeline.Tests;

/// <summary>Other roles and other machines for slots that stay.</summary>
[Trait("Kind", "Scenario")]
public sealed class ReshapeTests : IAsyncDisposable
{
    private readonly Deployment _deployment = new(slotsPerZone: 1);

    private QuorumSettings Dedicated => _deployment.Settings.WithInfraOptions("dedicatedMasters=true");

    public ValueTask DisposeAsync() => _deployment.DisposeAsync();

    [Fact]
    public async Task Slots_WithDedicatedMastersOnAndOffThenLargerMachines_LoseNothingAndAreNeverRed()
    {
        await _deployment.DeployAsync();
        using var http = await _deployment.HttpAsync();
        var clients = new OutsideClients(http, async () => (await _deployment.ClientAsync()).Nodes);

        foreach (var change in (Func<Task>[])[MastersComeAsync, MastersGoAsync])
        {
            var seen = await clients.DuringAsync(change);
            Assert.True(seen.IsUnharmed(handovers: 1), $"{seen}");
        }
        await MachinesGrowAsync();
    }

    private async Task MastersComeAsync()
    {
        await Reshaping.InterruptAsync(Dedicated, "with its new roles");
        await OtherCommandsWaitAsync(Dedicated, "will get other roles");

        var (_, rolled) = await _deployment.DeployAsync(Dedicated);

        Assert.True(rolled.Proof?.Proved);
        Assert.Equal(["es-a0", "es-b0", "es-c0"], await VotersAsync());
        Assert.Equal(["es-a0", "es-b0", "es-c0"], rolled.After!.Infra.Slots.Where(slot => slot.Seed).Select(slot => slot.Name));
        var refused = await Assert.ThrowsAsync<StageException>(() => _deployment.RollbackAsync(Dedicated));
        Assert.Contains("The last roll changed the roles of", refused.Message, StringComparison.Ordinal);
    }

    private async Task MastersGoAsync()
    {
        await Reshaping.InterruptAsync(_deployment.Settings, "stop es-");
        await OtherCommandsWaitAsync(_deployment.Settings, "es-a0, es-b0, es-c0 will leave");

        var (outcomes, _) = await _deployment.DeployAsync(_deployment.Settings.WithInfraOptions("allow=es-a0-data"));

        Assert.Equal(["es-a1", "es-b1", "es-c1"], await VotersAsync());
        Assert.StartsWith(
            "3 slots drained and removed: all nodes stayed in the cluster, never red", outcomes["RollService"].Summary);
        Assert.EndsWith("--allow es-b0-data+es-c0-data", Assert.Single(outcomes["RollService"].Next));
    }

    private async Task MachinesGrowAsync()
    {
        var larger = _deployment.Settings with { NodeGroups = """{"data":{"PerZone":1,"InstanceType":"m6i.2xlarge","VolumeSize":300}}""" };
        var plan = await _deployment.PlanAsync(larger);
        Assert.Contains("grow the volumes of es-a1, es-b1, es-c1 to 300 GiB", plan.Roll, StringComparison.Ordinal);
        Assert.Contains("move es-a1, es-b1, es-c1 to m6i.2xlarge", plan.Roll, StringComparison.Ordinal);

        await Reshaping.InterruptAsync(larger, "replace the instance", item: "es-");
        var (_, rolled) = await _deployment.DeployAsync(larger);

        Assert.True(rolled.Proof is { Proved: true, RedMoments: [] }, $"{rolled.Proof}");
        Assert.Equal(3, (await _deployment.InstancesAsync("running")).Count(instance => instance.InstanceType == "m6i.2xlarge"));
        Assert.False((await _deployment.PlanAsync(larger)).Changes);
    }

    private async Task OtherCommandsWaitAsync(QuorumSettings settings, string unfinished)
    {
        using var context = new StageContext(settings, SystemClock.Instance);
        var cluster = await context.ReadClusterAsync(default);
        Assert.Contains(unfinished, Assert.Single((await cluster.StatusAsync(default)).Reshaping), StringComparison.Ordinal);
        Func<Task>[] commands =
        [
            () => new RollbackCommand(EcsAlone: false).RollOnAsync(context, cluster),
            () => new RefreshInstancesCommand().RollOnAsync(context, cluster),
            () => new RotateSecretsCommand().RollOnAsync(context, cluster),
            () => new DestroyCommand(null, Confirm: context.Settings.ClusterName).RunOnAsync(context),
            () => CommandCalls.SmokeAsync(context, cluster),
        ];
        foreach (var command in commands)
        {
            var refused = await Assert.ThrowsAsync<StageException>(command);
            Assert.Contains(unfinished, refused.Message, StringComparison.Ordinal);
            Assert.Equal(["Deploy"], refused.Commands()[0]);
        }
    }

    private async Task<IEnumerable<string>> VotersAsync() =>
        (await _deployment.StatusAsync()).Zones.SelectMany(zone => zone.Slots).Where(slot => slot.Votes).Select(slot => slot.Name);
}
