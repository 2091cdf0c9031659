namespace Quorum.Bench;

/// <summary>What a person waits before the build does anything.</summary>
internal static class WarmStart
{
    public static async Task RunAsync(Measurements bench)
    {
        string[] nothingToDo = ["LocalDown", "--local-port", $"{Server.FreePort()}"];
        await StockAsync(nothingToDo);
        foreach (var (what, words) in ((string, string[])[])[("`--help`", ["--help"]), ("a target with nothing to do", nothingToDo)])
        {
            Task Ours() => bench.Shell.RunAsync(Path.Combine(bench.Root, "build.sh"), words);
            await Ours();
            List<double> ours = [];
            for (var run = 0; run < bench.Runs; run++) ours.Add(await Measurements.SecondsAsync(Ours));
            var stock = await Measurements.SecondsAsync(() => StockAsync(words));
            bench.Add(new("Warm start", what, "s", ours, "stock Nuke", [stock]));
        }

        Task StockAsync(string[] words) => bench.Shell.RunAsync(Path.Combine(bench.Root, "workshop", "Bench", "stock", "build.sh"), words);
    }
}
