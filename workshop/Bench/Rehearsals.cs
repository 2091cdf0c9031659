namespace Quorum.Bench;

/// <summary>Measures the throughput of the <c>Rehearse</c> command, including process startup.</summary>
internal static class Rehearsals
{
    private const int TargetPerSecond = 2000;

    public static async Task RunAsync(Measurements bench)
    {
        foreach (var seeds in (int[])[1000, 10_000])
        {
            var seconds = await Measurements.SecondsAsync(
                () => bench.Shell.RunAsync(Path.Combine(bench.Root, "build.sh"), "Rehearse", "--seeds", $"{seeds}"));
            bench.Add(new("Rehearsal", $"rolls with faults ({seeds:N0} seeds)", "1/s", [seeds / seconds])
            {
                Aim = TargetPerSecond,
                MoreIsBetter = true,
            });
        }
    }
}
