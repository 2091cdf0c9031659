using System.Text.Json.Nodes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>Measures each routine target on a small cluster and three large ones, directly and through the tunnel.</summary>
internal static class EveryTarget
{
    private const string Heading = "Requests in a row, with 30 simulated nodes, 300 indices and 100 users";
    private const string Caption = "A cell has the value with direct access, and then the value through the tunnel.";

    private const string Header = "| target | cluster | requests in a row | all requests | CPU seconds | peak MB | seconds |\n"
        + "|---|---|---:|---:|---:|---:|---:|";

    private static readonly SampleCluster[] Clusters =
        [SampleCluster.Small, SampleCluster.Large, SampleCluster.Shared, SampleCluster.Declared];

    private static readonly Target[] Targets =
    [
        new("`Status`", "Status", Aim: 45),
        new("`Smoke`", "Smoke", Aim: 55),
        new("`Plan`", "Plan", Aim: 80),
        new("unchanged `Deploy`", "Deploy", Aim: 130),
        new("`Verify`", "Verify"),
        new("`History`", "History"),
        new("`Logs`", "Logs"),
        new("`Curl`", "Curl /_cat/nodes"),
        new("`Application`, to list the logins", "Application"),
        new("`RenewDue`, with nothing due", "RenewDue"),
        new("`Snapshot --snapshot-list`", "Snapshot --snapshot-list"),
        new("`Snapshot`", "Snapshot"),
        new("`RestoreDrill`", $"RestoreDrill --drill-index {Lab.Books}"),
        new("`Deploy` that adds a field to every index", "Deploy", Change: DataChanges.AddAFieldToEveryIndexAsync),
        new("`Deploy` that rebuilds an empty index", "Deploy", Change: DataChanges.ChangeATypeAsync),
        new("`Deploy` with a consent to a retention", "Deploy", Change: DataChanges.DeleteAStreamSoonerAsync),
    ];

    public static async Task RunAsync(Measurements bench)
    {
        var plugin = Path.Combine(bench.Root, "tests", "Shared", "session-plugin");
        var hasPlugin = await bench.Shell.WhyNotAsync(plugin, "--version") is null;
        List<(Target Target, string Line)> lines = [];
        foreach (var cluster in Clusters)
        {
            await using var sandbox = new Sandbox(bench.Root);
            await SetUpAsync(sandbox, cluster);
            foreach (var target in Targets.Where(each => each.Change is null || cluster == SampleCluster.Declared))
            {
                List<Costs> costs = [await MeasureAsync(sandbox, target, round: 1, "direct")];
                if (hasPlugin) costs.Add(await MeasureAsync(sandbox, target, round: 2, "ssm", "--session-plugin", plugin));

                lines.Add((target, LineOf(target, cluster, costs)));
                if (cluster == SampleCluster.Large && target.Aim is not null)
                    bench.Add(new(Heading, target.Label, "", [costs[0].RequestsInARow]) { Aim = target.Aim });
            }
        }

        var caption = hasPlugin ? Caption : "The tunnel was not measured, because session-manager-plugin is not installed.";
        var byTarget = lines.OrderBy(each => Array.IndexOf(Targets, each.Target)).Select(each => each.Line);
        bench.AddTable($"{caption}\n\n{Header}\n{string.Join('\n', byTarget)}");
    }

    private static async Task<Costs> MeasureAsync(Sandbox sandbox, Target target, int round, params string[] access)
    {
        var options = target.Change is null ? [] : await target.Change(sandbox, round);
        return await sandbox.CostsAsync([.. target.Command.Split(' '), .. options, "--cluster-access", .. access]);
    }

    private static string LineOf(Target target, SampleCluster cluster, List<Costs> costs)
    {
        string[] cells =
        [
            cluster == Clusters[0] || target.Change is not null ? target.Label : "",
            cluster.Name,
            Cell(each => $"{each.RequestsInARow}"),
            Cell(each => $"{each.Requests}"),
            Cell(each => $"{each.CpuSeconds:0.0}"),
            Cell(each => $"{each.PeakMegabytes:0}"),
            Cell(each => $"{each.Seconds:0.0}"),
        ];
        return $"| {string.Join(" | ", cells)} |".Replace("  ", " ");

        string Cell(Func<Costs, string> format) => string.Join(" / ", costs.Select(format));
    }

    private static async Task SetUpAsync(Sandbox sandbox, SampleCluster sample)
    {
        var parameterFile = Path.Combine(sandbox.Root, Lab.ParameterFile);
        var parameters = JsonNode.Parse(File.ReadAllText(parameterFile))!;
        parameters["NodeGroups"] = sample.NodeGroups;
        File.WriteAllText(parameterFile, parameters.ToJsonString());
        foreach (var (path, text) in sample.Files)
        {
            var file = Path.Combine(sandbox.Root, path);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, text);
        }

        await sandbox.BuildAsync("Deploy");
        await FillAsync(sandbox, sample);
    }

    private static async Task FillAsync(Sandbox sandbox, SampleCluster sample)
    {
        using var context = sandbox.Context();
        var cluster = await context.FindClusterAsync(default);
        var client = await cluster.ClientAsync(ClusterUse.Admin, default);
        foreach (var index in sample.IndexNames.Append(Lab.Books)) await client.CreateIndexAsync(index, shards: 1, replicas: 1, default);

        await client.BulkCreateAsync(Lab.Books, [KeyValuePair.Create("1", """{"title":"Book 1"}""")], default, refresh: true);
        var health = await client.WaitAsync("wait_for_status=green&wait_for_no_relocating_shards=true", TimeSpan.FromMinutes(3), default);
        if (health.TimedOut) throw new StageException($"The cluster did not settle: {health}", "run the benchmark on an idle machine");

        using var http = new HttpClient(cluster.Connections.CreateHandler(await cluster.LoginAsync(ClusterUse.Admin, default)));
        foreach (var number in Enumerable.Range(1, sample.Snapshots))
        {
            var snapshot = new Uri(client.Nodes[0], $"/_snapshot/quorum/hourly-{number}?wait_for_completion=true");
            using var response = await http.PutAsync(snapshot, content: null);
            response.EnsureSuccessStatusCode();
        }
    }

    /// <param name="Aim">The most requests in a row that the target should need on the large cluster.</param>
    /// <param name="Change">Edits <c>cluster/</c> before each run.</param>
    private sealed record Target(string Label, string Command, int? Aim = null, DataChanges.Change? Change = null);
}
