using Quorum.Base.Clients.Aws;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios in which a roll runs into a problem that waiting does not fix.</summary>
internal static class RollFailures
{
    private const string ChangedSetting = "indices.recovery.max_bytes_per_sec: 72mb";
    private const string WordList = "images/elasticsearch/config/words.txt";

    public static readonly FailureScenario[] All =
    [
        new("missing-word-list", "the new image lacks a word list that an index uses", LoseWordListAsync)
        {
            OnRealNodes = true,
            ExpectedOutput =
                [@"joined with the new revision, but cannot take shard \[terms\]\[0\]: .*words\.txt", "runs the earlier revision again"],
        },
        new("other-attribute", "node.attr.box changes while an index requires the old value", ChangeAttributeAsync)
        {
            ExpectedOutput =
            [
                "the new settings would force shards off a slot",
                "halted: .* would not match index.routing.allocation.require.box=old",
                "cannot take shards of books any more",
                "runs the earlier revision again",
            ],
        },
        new("red-roll", "a red cluster is rolled with --skip-rules green", RollWhileRedAsync) { OnRealNodes = true },
        new("drain-taken-back", "Ctrl+C in a drain, and the file is changed back", InterruptAndRevertDrainAsync)
        {
            OnRealNodes = true,
            Parameters = [("SlotsPerZone", "2")],
            FirstCommand = "Deploy",
            ExpectedOutput =
            [
                "cancel the drain of es-a2, es-b2, es-c2",
                "es-a2, es-b2, es-c2 will stay",
                "cleared the allocation or voting exclusions left by an interrupted deployment",
            ],
            ForbiddenOutput = ["will leave", "nothing to roll"],
        },
        new("own-settings", "the team has raised the recovery rate, and keeps an exclusion", async lab =>
        {
            await lab.SendAsync("PUT", "/_cluster/settings", """
                {"persistent":{"indices.recovery.max_bytes_per_sec":"200mb","cluster.routing.allocation.exclude._name":"old-*"}}
                """);
            lab.SetNodeSetting(ChangedSetting);
            await lab.MustAsync("Deploy");
        })
        {
            OnRealNodes = true,
            ExpectedOutput = ["3 slots rolled"],
            ForbiddenOutput = ["left over"],
        },
        new("inactive-revision", "somebody has deregistered the revisions that a rollback needs", DeregisterAsync)
        {
            FirstCommand = "Rollback",
            ExpectedOutput = ["Rollback +Changed"],
        },
    ];

    private static async Task LoseWordListAsync(Lab lab)
    {
        File.WriteAllText(lab.PathOf(WordList), "the\n");
        await lab.MustAsync("Deploy");
        await lab.SendAsync("PUT", "/terms?wait_for_active_shards=all", """
            {"settings":{"number_of_replicas":2,"analysis":{"filter":{"words":{"type":"stop","stopwords_path":"words.txt"}}}}}
            """);
        File.Delete(lab.PathOf(WordList));
        Require(!(await lab.RunAsync("Deploy")).Succeeded, "the image without the word list was deployed");
        File.WriteAllText(lab.PathOf(WordList), "the\n");
    }

    private static async Task ChangeAttributeAsync(Lab lab)
    {
        lab.SetNodeSetting("node.attr.box: old");
        await lab.MustAsync("Deploy");
        await lab.SendAsync("PUT", $"/{Lab.Books}/_settings", """{"index.routing.allocation.require.box":"old"}""");
        lab.SetNodeSetting("node.attr.box: new");
        Require(!(await lab.RunAsync("Deploy --dry-run")).Succeeded, "the dry run did not refuse");
        var refused = await lab.RunAsync("Deploy");
        Require(!refused.Succeeded && !refused.Output.Contains("stop es-", StringComparison.Ordinal), "a slot was stopped");
        // Quorum cannot check this value before the roll, because only the node resolves the variable.
        lab.SetNodeSetting("node.attr.box: ${BOX:new}");
        Require(!(await lab.RunAsync("Deploy")).Succeeded, "the other attribute was deployed");
        lab.SetNodeSetting("node.attr.box: old");
    }

    private static async Task RollWhileRedAsync(Lab lab)
    {
        await lab.SendAsync("PUT", "/nowhere?wait_for_active_shards=0", """{"settings":{"routing.allocation.require._name":"nobody"}}""");
        lab.SetNodeSetting(ChangedSetting);
        var run = await lab.RunAsync("RollService --skip-rules green");
        Require(run.Output.Contains("3 slots rolled", StringComparison.Ordinal), "the roll did not end");
        await lab.SendAsync("DELETE", "/nowhere");
        // No smoke test follows this roll, so nothing has waited for ECS to see the last node as healthy.
        await lab.UntilAsync(status => status.Deployments is []);
    }

    private static async Task InterruptAndRevertDrainAsync(Lab lab)
    {
        lab.Set("SlotsPerZone", "1");
        Require(!(await lab.RunAsync("Deploy", interruptAt: "drain es-a2")).Succeeded, "the drain was not interrupted");
        lab.Set("SlotsPerZone", "2");
        lab.ClearTranscript();
        await lab.MustAsync("Deploy --dry-run");
        await lab.RunAsync("Status");
    }

    private static async Task DeregisterAsync(Lab lab)
    {
        var servicesBefore = await lab.OnClusterAsync(async cluster => (await cluster.ObserveAsync(lab.Cancellation)).Ecs.Slots);
        lab.SetNodeSetting(ChangedSetting);
        await lab.MustAsync("Deploy");
        using var http = new LocalAccessKey(lab.Settings.LocalKeyFile).Client(lab.Settings.Region);
        foreach (var slot in servicesBefore)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"{lab.Settings.LocalEndpoint}/")
            {
                Content = new StringContent($$"""{"taskDefinition":"{{slot.TaskDefinition}}"}"""),
            };
            request.Headers.Add("X-Amz-Target", "AmazonEC2ContainerServiceV20141113.DeregisterTaskDefinition");
            using var answer = await http.SendAsync(request, lab.Cancellation);
            var text = await answer.Content.ReadAsStringAsync(lab.Cancellation);
            Require(text.Contains("INACTIVE", StringComparison.Ordinal), text);
        }
    }
}
