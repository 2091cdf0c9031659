using System.Diagnostics;
using Quorum.Scenarios.EndToEnd.Reindex;

namespace Quorum.Bench;

/// <summary>Measures how long the rebuild of a declared index rejects writes, compared with a script that reindexes it.</summary>
internal sealed class Rebuilds(OpenSearchIndex index, string alias)
{
    private const string Heading = "Write pause of a rebuild, on 2 nodes of OpenSearch";
    private const double TargetRatio = 1.1;

    /// <summary>Java needs this many copies of the small index until its speed is steady.</summary>
    private const int WarmUpPairs = 8;

    private string Source => $"{alias}-1";

    public static async Task RunAsync(Measurements bench)
    {
        if (!OpenSearchNodes.IsInstalled)
        {
            bench.Add(new(Heading, "all", "s", []) { Skipped = $"run {OpenSearchNodes.Installer}" });
            return;
        }

        await using var nodes = new OpenSearchNodes();

        // A short pause varies more, so it gets more pairs.
        await CompareAsync("10,000 documents", 10_000, WarmUpPairs, 3 * bench.Runs);
        await CompareAsync("1,000,000 documents", 1_000_000, warmUpPairs: 0, bench.Runs);

        async Task CompareAsync(string label, int documents, int warmUpPairs, int pairs)
        {
            var alias = $"books{documents}";
            await using var lab = await Lab.OpenAsync(Shape.Deployed, LabMode.Process);
            using var index = new OpenSearchIndex(lab, await nodes.AddressAsync(lab), alias);
            var rebuilds = new Rebuilds(index, alias);
            await rebuilds.FillAsync(documents);

            List<double> ours = [], theirs = [];
            for (var pair = 1 - warmUpPairs; pair <= pairs; pair++)
            {
                lab.BeginScenario(TimeSpan.FromMinutes(30));
                if (pair % 2 == 0) theirs.Add(await rebuilds.ByScriptAsync());
                ours.Add(await rebuilds.ByQuorumAsync());
                if (pair % 2 != 0) theirs.Add(await rebuilds.ByScriptAsync());
                if (pair > 0) Console.Error.WriteLine($"pair {pair} of {pairs}: {ours[^1]:0.00} s against {theirs[^1]:0.00} s");
            }

            var ratios = ours.Zip(theirs, (pause, peer) => pause / peer).Skip(warmUpPairs);
            bench.Add(new(Heading, label, "s", ours[warmUpPairs..], "a script", theirs[warmUpPairs..]));
            bench.Add(new(Heading, $"times as long, pair by pair ({label})", "×", [.. ratios]) { Aim = TargetRatio });
        }
    }

    private static string FileWith(string codeType) => $$"""
        { "settings": { "number_of_shards": 1, "number_of_replicas": 1 },
          "mappings": { "properties": { "title": { "type": "text" }, "price": { "type": "double" }, "code": { "type": "{{codeType}}" } } } }
        """;

    private async Task FillAsync(int documents)
    {
        GuaranteeViolatedException.Require(await index.DeployAsync(FileWith("keyword")) is [], $"{alias} was not created");
        await index.FillAsync(documents, n => $$"""{"title":"Volume {{n % 97}} of series {{n / 97}}","price":{{n % 50}},"code":{{n}}}""");

        // Otherwise the first copy would pay for the work that the filling has left.
        await index.Plain.SendAsync("POST", $"/{Source}/_refresh");
        await index.Plain.SendAsync("POST", $"/{Source}/_flush");
    }

    private async Task<double> ByQuorumAsync()
    {
        var pause = new Stopwatch();
        index.BeforeRequest = request =>
        {
            if (request.RequestUri!.AbsolutePath == $"/{Source}/_block/write") pause.Start();
            return Task.CompletedTask;
        };
        index.AfterResponse = request =>
        {
            if (request.RequestUri!.AbsolutePath == "/_aliases") pause.Stop();
        };

        var problems = await index.RebuildAsync(FileWith("long"));
        GuaranteeViolatedException.Require(problems is [], string.Join('\n', problems));
        await UndoAsync();
        return pause.Elapsed.TotalSeconds;
    }

    /// <summary>Sends the requests of a manual change one after the other, and lets the server wait for the task.</summary>
    private async Task<double> ByScriptAsync()
    {
        var (client, target) = (index.Plain, $"{alias}-by-script");
        await client.SendAsync("PUT", $"/{target}?wait_for_active_shards=all", FileWith("long"));
        var seconds = await Measurements.SecondsAsync(async () =>
        {
            await client.SendAsync("PUT", $"/{Source}/_block/write");
            await client.SendAsync("POST", $"/{Source}/_refresh");
            var started = await client.SendAsync("POST", "/_reindex?refresh&wait_for_completion=false", $$"""
                { "source": { "index": "{{Source}}" }, "dest": { "index": "{{target}}", "version_type": "external", "pipeline": "_none" } }
                """);
            await client.GetAsync($"/_tasks/{started["task"]}?wait_for_completion=true&timeout=30m");
            var (copied, expected) = (await client.GetAsync($"/{target}/_count"), await client.GetAsync($"/{Source}/_count"));
            GuaranteeViolatedException.Require((long)copied["count"]! == (long)expected["count"]!, $"{target} lacks documents");
            await MoveAliasAsync(Source, target);
        });
        await UndoAsync();
        return seconds;
    }

    /// <summary>Gives the alias back, so that every run copies the same index.</summary>
    private async Task UndoAsync()
    {
        var copy = (await index.Plain.GetAsync($"/_alias/{alias}")).AsObject().Single().Key;
        await MoveAliasAsync(copy, Source);
        await index.Plain.SendAsync("PUT", $"/{Source}/_settings", """{ "index.blocks.write": null, "index.hidden": null }""");
        await index.Plain.SendAsync("DELETE", $"/{copy}");
    }

    private Task MoveAliasAsync(string from, string to) => index.Plain.SendAsync("POST", "/_aliases", $$"""
        { "actions": [{ "remove": { "index": "{{from}}", "alias": "{{alias}}" } },
                      { "add": { "index": "{{to}}", "alias": "{{alias}}" } }] }
        """);
}
