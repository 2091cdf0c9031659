using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;

namespace Quorum.Bench;

/// <summary>Measures a roll of one cluster with each access method: direct, tunnel, and RunCommand with AWS's latency.</summary>
internal static class AccessMethods
{
    private const int Documents = 5000, BulkSize = 1000;

    public static async Task RunAsync(Measurements bench)
    {
        var plugin = Path.Combine(bench.Root, "tests", "Shared", "session-plugin");
        var direct = new AccessMethod("direct", "direct");
        AccessMethod[] throughSsm =
        [
            new("`ssm` with a tunnel", "ssm") { Plugin = plugin, TargetRatio = 1.2 },
            new("`ssm` by RunCommand, 1.5 s per call", "ssm") { DelayMilliseconds = 1500, TargetRatio = 2 },
        ];
        await using var sandbox = new Sandbox(bench.Root);
        await sandbox.BuildAsync("Deploy");
        await FillAsync(sandbox);
        await sandbox.BuildAsync("Snapshot");

        var directSeconds = await RollSecondsAsync(sandbox, direct);
        bench.Add(new(direct.Name, "a roll", "s", [directSeconds]));
        foreach (var method in throughSsm)
        {
            if (method.Plugin == plugin && await bench.Shell.WhyNotAsync(plugin, "--version") is not null)
            {
                bench.Add(new(method.Name, "all", "", []) { Skipped = "session-manager-plugin is not installed" });
                continue;
            }

            var seconds = await RollSecondsAsync(sandbox, method);
            var label = $"roll time relative to direct (this roll took {seconds:0.0} s)";
            bench.Add(new(method.Name, label, "×", [seconds / directSeconds]) { Aim = method.TargetRatio });
        }
    }

    private static async Task<double> RollSecondsAsync(Sandbox sandbox, AccessMethod method)
    {
        using var context = sandbox.Context();
        using var http = new LocalAccessKey(context.Settings.LocalKeyFile).Client();
        var delayUrl = $"{context.Settings.LocalEndpoint}/_quorum/command-delay/{method.DelayMilliseconds}";
        (await http.PutAsync(delayUrl, null)).EnsureSuccessStatusCode();

        File.AppendAllText(Path.Combine(sandbox.ConfigFolder, "elasticsearch.yml"), $"\n# {method.Name}\n");
        await sandbox.BuildAsync("Deploy", "--cluster-access", method.Access, "--session-plugin", method.Plugin);
        return sandbox.Seconds("RollService");
    }

    private static async Task FillAsync(Sandbox sandbox)
    {
        using var context = sandbox.Context();
        var client = await (await context.FindClusterAsync(default)).ClientAsync(ClusterUse.Admin, default);
        await client.CreateIndexAsync("books", shards: 2, replicas: 1, default);
        var books = Enumerable.Range(1, Documents).Select(number => KeyValuePair.Create($"{number}", $$"""{"title":"Book {{number}}"}"""));
        foreach (var batch in books.Chunk(BulkSize)) await client.BulkCreateAsync("books", batch, default);
    }

    private sealed record AccessMethod(string Name, string Access)
    {
        public string Plugin { get; init; } = "none";

        public int DelayMilliseconds { get; init; }

        /// <summary>The aim for the roll's time, as a multiple of its time with direct access.</summary>
        public double? TargetRatio { get; init; }
    }
}
