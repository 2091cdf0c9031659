namespace Quorum.Bench;

/// <summary>What one run of the build has cost its own process, as <see cref="StartupHook"/> measures it.</summary>
/// <param name="RequestsInARow">The HTTP requests that began while no other was open.</param>
internal sealed record Costs(long RequestsInARow, long Requests, double CpuSeconds, double PeakMegabytes, double Seconds)
{
    public static async Task<Costs> MeasureAsync(Shell shell, string script, string[] arguments)
    {
        var file = Path.Combine(shell.Folder, ".nuke", "temp", "costs");
        File.Delete(file);
        var hooked = shell.With(StartupHook.HookVariable, typeof(StartupHook).Assembly.Location).With(StartupHook.FileVariable, file);
        var seconds = await Measurements.SecondsAsync(() => hooked.RunAsync(script, arguments));

        var values = Array.ConvertAll(File.ReadAllText(file).Split(' '), long.Parse);
        return new(values[0], values[1], TimeSpan.FromTicks(values[2]).TotalSeconds, values[3] / 1e6, seconds);
    }
}
