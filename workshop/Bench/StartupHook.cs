using System.Diagnostics;

/// <summary>
/// Measures a build from inside its process. .NET calls this class before the program's own code if <c>DOTNET_STARTUP_HOOKS</c> names this
/// assembly. It requires this name, and no namespace.
/// </summary>
internal static class StartupHook
{
    public const string HookVariable = "DOTNET_STARTUP_HOOKS", FileVariable = "QUORUM_BENCH_COSTS";

    private const int MinThreads = 100;

    /// <summary>
    /// A typical response time of AWS. The embedded AWS is so quick that a request often ends before the next of its batch begins, which
    /// would count as two in a row.
    /// </summary>
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(50);

    private static int _open, _inARow, _all;

    public static void Initialize()
    {
        // The programs that the build starts must not overwrite its results.
        var file = Environment.GetEnvironmentVariable(FileVariable)!;
        Environment.SetEnvironmentVariable(HookVariable, null);

        // Each delayed response blocks a thread, and the next request must not wait for the pool to grow.
        ThreadPool.SetMinThreads(MinThreads, MinThreads);

        AppDomain.CurrentDomain.ProcessExit += (_, _) => Save(file);
        ActivitySource.AddActivityListener(new()
        {
            ShouldListenTo = source => source.Name == "System.Net.Http",
            Sample = (ref _) => ActivitySamplingResult.PropagationData,
            ActivityStarted = _ => CountRequest(),
            ActivityStopped = _ => DelayResponse(),
        });
    }

    private static void CountRequest()
    {
        Interlocked.Increment(ref _all);
        if (Interlocked.Increment(ref _open) == 1) Interlocked.Increment(ref _inARow);
    }

    private static void DelayResponse()
    {
        Thread.Sleep(Latency);
        Interlocked.Decrement(ref _open);
    }

    private static void Save(string file)
    {
        using var process = Process.GetCurrentProcess();
        var peakBytes = Math.Max(process.PeakWorkingSet64, process.WorkingSet64);
        File.WriteAllText(file, $"{_inARow} {_all} {process.TotalProcessorTime.Ticks} {peakBytes}");
    }
}
