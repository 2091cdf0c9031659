namespace Quorum.Bench;

/// <summary>Compares a roll with two scripted ways to restart a cluster, while clients use its load balancer.</summary>
internal static class RestartLoops
{
    private const string Heading = "6 real nodes behind a load balancer", DurationLabel = "restart of all nodes";

    /// <summary>A load balancer needs some minutes before it checks a new target.</summary>
    private static readonly TimeSpan TargetRegistrationDelay = TimeSpan.FromMinutes(3);

    public static async Task RunAsync(Measurements bench)
    {
        var (sixNodes, skipReason) = await RollComparison.FindShapeAsync(bench.Shell);
        if (sixNodes is null)
        {
            bench.Add(new(Heading, DurationLabel, "s", []) { Skipped = skipReason });
            return;
        }

        await using var lab = await Lab.OpenAsync(sixNodes.With(("InfraOptions", "loadBalancer=true")), LabMode.Real);
        var comparison = new RollComparison(lab);
        await comparison.DeployAsync();
        await lab.Clock.Delay(TargetRegistrationDelay, lab.Cancellation);

        var roll = await comparison.RollAsync();
        await CompareAsync("the loop", ScriptedRoll.RunWithoutWaitingAsync);
        await CompareAsync(RollComparison.ElasticsProcedure, ScriptedRoll.RunWaitingForGreenAsync);

        async Task CompareAsync(string peer, Func<Lab, Task<RollMeasurement>> restart)
        {
            var script = await comparison.RunScriptAsync(restart);
            bench.Add(new(Heading, DurationLabel, "s", [roll.Seconds], peer, [script.Seconds]));
            bench.Add(new(Heading, "time with red health", "s", [roll.Proof.RedSeconds], peer, [script.Proof.RedSeconds]));
            bench.Add(new(Heading, "failed requests", "", [roll.Proof.AtEndpoint!.Failed], peer, [script.Proof.AtEndpoint!.Failed]));
        }
    }
}
