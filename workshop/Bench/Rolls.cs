namespace Quorum.Bench;

/// <summary>A Deploy of 6 nodes after one changed line. For other ways to roll, see docs/reference/roll-comparison.md.</summary>
internal static class Rolls
{
    private const string Real = "6 real nodes in containers", Changed = "one changed line of configuration, rolled and tested";
    private const int AimSeconds = 8;

    public static async Task RunAsync(Measurements bench)
    {
        await using (var simulated = new Sandbox(bench.Root, "simulated"))
        {
            await simulated.BuildAsync("Deploy");
            bench.Add(new(Deployments.Point, Changed, "s", [await ChangeAsync(simulated)]) { Aim = AimSeconds });
        }

        var (image, whyNot) = await BaseImage.FindAsync(bench.Shell);
        if (image is null)
        {
            bench.Add(new(Real, Changed, "s", []) { Skipped = whyNot });
            return;
        }
        var compose = await bench.ComposeAsync();
        await using var real = new Sandbox(bench.Root, "containers", image.Options);
        var first = await Measurements.SecondsAsync(() => real.BuildAsync("Deploy"));
        bench.Add(new(Real, "first `Deploy`, compiled before", "s", [first], Compose.Peer, compose.Values) { Skipped = compose.WhyNot });
        bench.Add(new(Real, Changed, "s", [await ChangeAsync(real)]));
    }

    private static Task<double> ChangeAsync(Sandbox sandbox)
    {
        File.AppendAllText(Path.Combine(sandbox.ConfigFolder, "elasticsearch.yml"), "\nindices.recovery.max_bytes_per_sec: 70mb\n");
        return Measurements.SecondsAsync(() => sandbox.BuildAsync("Deploy"));
    }
}
