using System.Diagnostics;
using Quorum.Smoke;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Bench;

/// <summary>The timings and the write proof's result for one restart of all six nodes.</summary>
internal sealed record Restarts(IReadOnlyList<RestartTimes> Sets, ProofResult Proof)
{
    public double Seconds => Sets.Sum(set => set.Seconds.Sum());
}

/// <summary>Restarts a cluster of six real nodes alternately with Quorum's roll and with a simple scripted restart loop.</summary>
internal sealed class RollComparison(Lab lab)
{
    private static readonly TimeSpan GreenTimeout = TimeSpan.FromMinutes(2), RunLimit = TimeSpan.FromMinutes(30);

    private int _rolls;

    /// <returns>A cluster of six nodes with security, or the reason why this machine cannot run the comparison.</returns>
    public static async Task<(Shape? Shape, string WhyNot)> FindShapeAsync(Shell shell)
    {
        var (image, skipReason) = await BaseImage.FindAsync(shell);
        if (image is null) return (null, skipReason);
        if (!image.HasSecurity) return (null, "the Docker engine has no Elasticsearch image with security");
        if (await shell.WhyNotAsync("aws", "--version") is { } missing) return (null, missing);

        var sixNodes = Shape.Empty.With(
            ("SlotsPerZone", "2"), ("ElasticsearchVersion", $"{image.Version}"), ("AllowVersions", BaseImage.AllowedVersions));
        return (sixNodes, "");
    }

    /// <returns>The duration of the first deployment, in seconds.</returns>
    public async Task<double> DeployAsync()
    {
        var watch = Stopwatch.StartNew();
        await lab.MustDeployAsync();
        var duration = watch.Elapsed.TotalSeconds;
        await (await lab.ClientAsync()).CreateIndexAsync("kept", shards: 3, replicas: 1, default);
        return duration;
    }

    /// <summary>
    /// Times a roll from its first set of restarts. Starting the write proof is not timed, here or for the scripted loop.
    /// </summary>
    public async Task<Restarts> RollAsync()
    {
        await UntilGreenAsync();
        lab.Configure($"# roll: {++_rolls}");
        var run = await lab.MustDeployAsync();
        Require(run.Proof is not null, "the roll had no write proof");
        var nodes = await (await lab.ClientAsync()).NodesAsync(default);
        return new(RestartTimes.Of(run.Roll!.Steps, nodes.ToDictionary(node => node.Name, node => node.Started!.Value)), run.Proof!);
    }

    public async Task<Restarts> LoopAsync()
    {
        await UntilGreenAsync();
        List<RestartTimes> sets = [];
        var seen = await ScriptedRoll.CarelessAsync(lab, sets.Add);
        return new(sets, seen.Proof!);
    }

    public async Task UntilGreenAsync()
    {
        lab.Begin(RunLimit);
        var health = await (await lab.ClientAsync()).WaitAsync(
            "wait_for_status=green&wait_for_no_relocating_shards=true", GreenTimeout, default);
        Require(!health.TimedOut, $"the cluster was not green within {GreenTimeout.TotalMinutes} minutes");
    }
}
