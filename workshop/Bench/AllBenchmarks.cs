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
        ["move"] = Moves.RunAsync,
        ["rebuild"] = Rebuilds.RunAsync,
        ["access"] = AccessMethods.RunAsync,
        ["push"] = Pushes.RunAsync,
        ["warm-start"] = WarmStart.RunAsync,
    };
}
