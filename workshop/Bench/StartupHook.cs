using System.Diagnostics;

/// <summary>
/// Measures a build from inside its process. .NET calls this class before the program's own code if <c>DOTNET_STARTUP_HOOKS</c> names this
/// assembly. It requires this name, and no namespace.
/// </summary>
internal static class StartupHook
{
    public const string HookVariable = "DOTNET_STARTUP_HOOKS", FileVariable = "QUORUM_BENCH_COSTS";

    private static int _open, _inARow, _all;

    public static void Initialize()
    {
        // The programs that the build starts must not overwrite its results.
        var file = Environment.GetEnvironmentVariable(FileVariable)!;
        Environment.SetEnvironmentVariable(HookVariable, null);

        AppDomain.CurrentDomain.ProcessExit += (_, _) => Save(file);
        ActivitySource.AddActivityListener(new()
        {
            ShouldListenTo = source => source.Name == "System.Net.Http",
            Sample = (ref _) => ActivitySamplingResult.PropagationData,
            ActivityStarted = _ => CountRequest(),
            ActivityStopped = _ => Interlocked.Decrement(ref _open),
        });
    }

    private static void CountRequest()
    {
        Interlocked.Increment(ref _all);
        if (Interlocked.Increment(ref _open) == 1) Interlocked.Increment(ref _inARow);
    }

    private static void Save(string file)
    {
        using var process = Process.GetCurrentProcess();
        var peakBytes = Math.Max(process.PeakWorkingSet64, process.WorkingSet64);
        File.WriteAllText(file, $"{_inARow} {_all} {process.TotalProcessorTime.Ticks} {peakBytes}");
    }
}
