namespace Quorum.Bench;

/// <summary>What a person waits before the build does anything.</summary>
internal static class WarmStart
{
    public static async Task RunAsync(Measurements bench)
    {
        // The first run of each compiles the build, and is not counted.
        await StockAsync();
        await OursAsync();

        List<double> ours = [];
        for (var run = 0; run < bench.Runs; run++) ours.Add(await Measurements.SecondsAsync(OursAsync));
        var stock = await Measurements.SecondsAsync(StockAsync);
        bench.Add(new("Warm start", "`--help`", "s", ours, "stock Nuke", [stock]));

        Task OursAsync() => bench.Shell.RunAsync(Path.Combine(bench.Root, "build.sh"), "--help");

        Task StockAsync() => bench.Shell.RunAsync(Path.Combine(bench.Root, "workshop", "Bench", "stock", "build.sh"), "--help");
    }
}
