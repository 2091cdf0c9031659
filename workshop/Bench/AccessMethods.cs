using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>
/// Measures the same commands on one cluster with each access method: direct, tunnel, and RunCommand with and without AWS's latency.
/// </summary>
internal static partial class AccessMethods
{
    private const int Documents = 5000, BulkSize = 1000;

    public static async Task RunAsync(Measurements bench)
    {
        var plugin = Path.Combine(bench.Root, "tests", "Shared", "session-plugin");
        AccessMethod[] methods =
        [
            new("direct", "direct", "none", 0, null),
            new("`ssm` with a tunnel", "ssm", plugin, 0,
                new(UnchangedCommands: 0, RollCommands: 0, TimeRatio: 1.2, WriteRatio: 0.9, DrillCommands: 0)),
            new("`ssm` by RunCommand", "ssm", "none", 0,
                new(UnchangedCommands: 20, RollCommands: 150, TimeRatio: 2, WriteRatio: 0.5, DrillCommands: 20)),
            new("`ssm` by RunCommand, 1.5 s per call", "ssm", "none", 1500,
                new(UnchangedCommands: 20, RollCommands: 150, TimeRatio: 2, WriteRatio: 0.5, DrillCommands: 20)),
        ];
        await using var sandbox = new Sandbox(bench.Root, "simulated");
        await sandbox.BuildAsync("Deploy");
        await FillAsync(sandbox);
        await sandbox.BuildAsync("Snapshot");
        (double Seconds, double Writes) direct = default;
        foreach (var method in methods)
        {
            var heading = method.Name;
            if (method.Plugin == plugin && await bench.Shell.WhyNotAsync(plugin, "--version") is not null)
            {
                bench.Add(new(heading, "all", "", []) { Skipped = "session-manager-plugin is not installed" });
                continue;
            }
            File.AppendAllText(Path.Combine(sandbox.ConfigFolder, "elasticsearch.yml"), $"\n# {method.Name}\n");
            var roll = await CountCommandsAsync(sandbox, method, "Deploy");
            var (seconds, writes) = (sandbox.Seconds("RollService"), AcknowledgedWrites(roll.Output));
            if (method.Targets is null)
            {
                direct = (seconds, writes);
                bench.Add(new(heading, $"a roll ({writes:N0} verified writes)", "s", [seconds]));
                continue;
            }
            var label = $"roll time relative to direct (this roll took {seconds:0.0} s)";
            bench.Add(new(heading, label, "×", [seconds / direct.Seconds]) { Aim = method.Targets.TimeRatio });
            bench.Add(new(heading, "writes relative to direct", "×", [writes / direct.Writes])
            {
                Aim = method.Targets.WriteRatio,
                MoreIsBetter = true,
            });
            bench.Add(new(heading, "commands, roll", "", [roll.Commands]) { Aim = method.Targets.RollCommands });
            // The number of SSM commands for an unchanged Deploy or a RestoreDrill does not depend on the latency.
            if (method.DelayMilliseconds > 0) continue;
            var unchanged = await CountCommandsAsync(sandbox, method, "Deploy");
            var drill = await CountCommandsAsync(sandbox, method, "RestoreDrill", "--drill-index", "books");
            bench.Add(new(heading, "commands, unchanged `Deploy`", "", [unchanged.Commands]) { Aim = method.Targets.UnchangedCommands });
            bench.Add(new(heading, "commands, `RestoreDrill`", "", [drill.Commands]) { Aim = method.Targets.DrillCommands });
        }
    }

    private static async Task<(double Commands, string Output)> CountCommandsAsync(
        Sandbox sandbox, AccessMethod method, params string[] arguments)
    {
        using var context = sandbox.Context();
        using var http = new LocalAccessKey(context.Settings.LocalKeyFile).Client();
        var controlUrl = $"{context.Settings.LocalEndpoint}/_quorum";
        (await http.PutAsync($"{controlUrl}/command-delay/{method.DelayMilliseconds}", null)).EnsureSuccessStatusCode();
        (await http.DeleteAsync($"{controlUrl}/calls")).EnsureSuccessStatusCode();
        var output = await sandbox.BuildAsync([.. arguments, "--cluster-access", method.Access, "--session-plugin", method.Plugin]);
        // Each SSM command causes exactly one permission check on its document, so counting those checks counts the commands.
        var commands = JsonNode.Parse(await http.GetStringAsync($"{controlUrl}/calls"))!["calls"]!.AsArray()
            .Where(call => $"{call!["action"]}" == "ssm:SendCommand" && $"{call["resource"]}".Contains(":document/"));
        return (commands.Sum(call => (int)call!["count"]!), output);
    }

    private static double AcknowledgedWrites(string output) => AcknowledgedPattern().Match(output) is { Success: true } writes
        ? double.Parse(writes.Groups[1].Value, CultureInfo.InvariantCulture)
        : throw new StageException("The roll did not report its number of acknowledged writes.", "set WriteProbe to true");

    private static async Task FillAsync(Sandbox sandbox)
    {
        using var context = sandbox.Context();
        var client = await (await context.FindClusterAsync(default)).ClientAsync(ClusterUse.Admin, default);
        await client.CreateIndexAsync("books", shards: 2, replicas: 1, default);
        var books = Enumerable.Range(1, Documents).Select(number => KeyValuePair.Create($"{number}", $$"""{"title":"Book {{number}}"}"""));
        foreach (var batch in books.Chunk(BulkSize)) await client.BulkCreateAsync("books", batch, default);
    }

    [GeneratedRegex(@"([0-9,]+)\s+test\s+writes\s+acknowledged")]
    private static partial Regex AcknowledgedPattern();

    /// <param name="Targets">The performance targets, or null for the baseline access method.</param>
    private sealed record AccessMethod(string Name, string Access, string Plugin, int DelayMilliseconds, Targets? Targets);

    /// <param name="WriteRatio">The target number of writes, as a fraction of the writes with direct access.</param>
    private sealed record Targets(int UnchangedCommands, int RollCommands, double TimeRatio, double WriteRatio, int DrillCommands);
}
