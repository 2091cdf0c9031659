namespace Quorum.Bench;

/// <summary>All benchmarks, in the order of the results table.</summary>
internal static class AllBenchmarks
{
    public static IReadOnlyDictionary<string, Func<Measurements, Task>> All { get; } = new Dictionary<string, Func<Measurements, Task>>
    {
        ["first-cluster"] = FirstCluster.RunAsync,
        ["deploy"] = Deployments.RunAsync,
        ["targets"] = EveryTarget.RunAsync,
        ["roll"] = Rolls.RunAsync,
        ["restart-loops"] = RestartLoops.RunAsync,
        ["move"] = Moves.RunAsync,
        ["rebuild"] = Rebuilds.RunAsync,
        ["access"] = AccessMethods.RunAsync,
        ["tests"] = Suite.RunAsync,
        ["push"] = Pushes.RunAsync,
        ["rehearsal"] = Rehearsals.RunAsync,
        ["context"] = ContextMemory.RunAsync,
        ["large-cluster"] = LargeCluster.RunAsync,
        ["busy-cluster"] = BusyCluster.RunAsync,
        ["many-slots"] = ManySlots.RunAsync,
        ["warm-start"] = WarmStart.RunAsync,
        ["embedded-aws"] = EmbeddedAws.RunAsync,
    };
}
