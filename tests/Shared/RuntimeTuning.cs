namespace Quorum.Testing;

/// <summary>Saves processor time in the many short .NET processes of a test run, which share a few busy cores.</summary>
internal static class RuntimeTuning
{
    public static readonly Dictionary<string, string> Variables = new()
    {
        // The processes exit too soon to benefit from profile-guided optimization.
        ["DOTNET_TieredPGO"] = "0",
        // Write-xor-execute protection costs several system calls for each compiled method.
        ["DOTNET_EnableWriteXorExecute"] = "0",
        // An idle thread that spins takes its core from a process that has work.
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
        // Resource graphs and saved states exceed the default large object threshold of 85 KB, which causes frequent full garbage
        // collections.
        ["DOTNET_GCLOHThreshold"] = "0x200000",
    };
}
