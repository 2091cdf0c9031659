namespace Quorum.Bench;

/// <summary>Compares a roll with two scripted ways to restart a cluster, while clients use its load balancer.</summary>
internal static class RestartLoops
{
    private const string Point = "6 real nodes behind a load balancer", Duration = "restart of all nodes";

    /// <summary>A load balancer needs some minutes before it checks a new target.</summary>
    private static readonly TimeSpan Registration = TimeSpan.FromMinutes(3);

    public static async Task RunAsync(Measurements bench)
    {
        var (sixNodes, skipReason) = await RollComparison.FindShapeAsync(bench.Shell);
        if (sixNodes is null)
        {
            bench.Add(new(Point, Duration, "s", []) { Skipped = skipReason });
            return;
        }

        await using var lab = await Lab.OpenAsync(sixNodes.With(("InfraOptions", "loadBalancer=true")), LabMode.Real);
        var race = new RollComparison(lab);
        await race.DeployAsync();
        await lab.Clock.Delay(Registration, lab.Cancellation);

        var roll = await race.RollAsync();
        await CompareAsync("the loop", ScriptedRoll.CarelessAsync);
        await CompareAsync(RollComparison.ElasticsProcedure, ScriptedRoll.CarefulAsync);

        async Task CompareAsync(string peer, Func<Lab, Task<Restarts>> restart)
        {
            var script = await race.RunScriptAsync(restart);
            bench.Add(new(Point, Duration, "s", [roll.Seconds], peer, [script.Seconds]));
            bench.Add(new(Point, "time with red health", "s", [roll.Proof.RedSeconds], peer, [script.Proof.RedSeconds]));
            bench.Add(new(Point, "failed requests", "", [roll.Proof.AtEndpoint!.Failed], peer, [script.Proof.AtEndpoint!.Failed]));
        }
    }
}
