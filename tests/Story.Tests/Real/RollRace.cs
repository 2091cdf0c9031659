using System.Diagnostics;
using Quorum.Smoke;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>All six nodes restarted once, under the write proof.</summary>
public sealed record Restarts(IReadOnlyList<RestartTimes> Sets, ProofResult Proof)
{
    public double Seconds => Sets.Sum(set => set.Seconds.Sum());
}

/// <summary>For Bench: one cluster of six real nodes, restarted in turn by a roll and by the careless loop.</summary>
public sealed class RollRace(string repository, string version) : IAsyncDisposable
{
    private static readonly TimeSpan GreenWithin = TimeSpan.FromMinutes(2);

    private readonly TestLab _lab = new(repository, "containers") { Version = version };
    private int _rolls;

    /// <returns>The seconds of the first deployment.</returns>
    public async Task<double> DeployAsync()
    {
        var watch = Stopwatch.StartNew();
        await RollTests.DeployedAsync(_lab, default);
        var took = watch.Elapsed.TotalSeconds;
        await (await _lab.ClientAsync()).CreateIndexAsync("kept", shards: 3, replicas: 1, default);
        return took;
    }

    /// <summary>From the first set on: the loop's write proof, too, has begun when its time does.</summary>
    public async Task<Restarts> RollAsync()
    {
        await UntilGreenAsync();
        _lab.Configure($"# roll: {++_rolls}");
        var run = await RollTests.DeployedAsync(_lab, default);
        Require(run.Proof is not null, "the roll had no write proof");
        var nodes = await (await _lab.ClientAsync()).NodesAsync(default);
        return new(RestartTimes.Of(run.Roll!.Steps, nodes.ToDictionary(node => node.Name, node => node.Started!.Value)), run.Proof!);
    }

    public async Task<Restarts> LoopAsync()
    {
        await UntilGreenAsync();
        List<RestartTimes> sets = [];
        var seen = await ScriptedRoll.CarelessAsync(_lab, sets.Add, default);
        return new(sets, seen.Proof!);
    }

    public ValueTask DisposeAsync() => _lab.DisposeAsync();

    private async Task UntilGreenAsync()
    {
        var health = await (await _lab.ClientAsync()).WaitAsync(
            "wait_for_status=green&wait_for_no_relocating_shards=true", GreenWithin, default);
        Require(!health.TimedOut, $"the cluster was not green within {GreenWithin.TotalMinutes} minutes");
    }
}
