namespace Quorum.Testing;

/// <summary>Saves processor time in the many short .NET processes of a test run, which share a few busy cores.</summary>
internal static class RuntimeTuning
{
    public static readonly Dictionary<string, string> Variables = new()
    {
        // They end before profiling their own code pays.
        ["DOTNET_TieredPGO"] = "0",
        // Each method that is compiled would cost several system calls.
        ["DOTNET_EnableWriteXorExecute"] = "0",
        // An idle thread that spins takes its core from a process that has work.
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
        // A graph or a state is larger than the usual 85 KB, and every few of those would cause a full collection.
        ["DOTNET_GCLOHThreshold"] = "0x200000",
    };
}
