using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>The roll of 6 nodes after a changed configuration. For other ways, see docs/reference/roll-comparison.md.</summary>
internal static class Rolls
{
    private const string Point = "Roll of 6 nodes after a changed configuration";

    public static async Task RunAsync(Measurements bench)
    {
        await RunAsync(bench, "simulated", "simulated nodes over HTTP");
        var noEngine = await bench.Shell.WhyNotAsync("docker", "version", "--format", "{{.Server.Version}}");
        if (noEngine is null) await RunAsync(bench, "containers", "real nodes in containers");
        else bench.Add(new(Point, "real nodes in containers", "s", []) { Skipped = noEngine });
    }

    private static async Task RunAsync(Measurements bench, string runtime, string what)
    {
        await using var sandbox = new Sandbox(bench.Root, runtime);
        try
        {
            await sandbox.BuildAsync("Deploy");
            File.AppendAllText(Path.Combine(sandbox.Root, "images", "elasticsearch", "config", "elasticsearch.yml"), "\n# changed\n");
            await sandbox.BuildAsync("Deploy");
            bench.Add(new(Point, what, "s", [sandbox.Seconds("RollService")]));
        }
        catch (StageException failed) when (runtime == "containers")
        {
            // Without a base image, for one, an engine is of no use; what the build said is the reason.
            bench.Add(new(Point, what, "s", []) { Skipped = failed.Message.ReplaceLineEndings(" ") });
        }
    }
}
