using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Scenarios.Failures;

/// <summary>
/// Scenarios in which a run starts on a cluster with mixed versions. The end-to-end test upgrade-8.19-9.5 covers real nodes.
/// </summary>
internal static class UpgradeFailures
{
    private const string BrokenSetting = "no.such.setting";

    public static readonly FailureScenario[] All =
    [
        new("upgrade-taken-up", "an upgrade is taken up again after its canary failed", FailAtTheCanaryAsync)
        {
            FirstCommand = "Deploy",
            ExpectedOutput = ["test writes acknowledged, none lost"],
            ForbiddenOutput = ["WITHOUT A WRITE PROOF"],
        },
    ];

    private static async Task FailAtTheCanaryAsync(Lab lab)
    {
        lab.Set("ElasticsearchVersion", "8.17.3");
        lab.SetNodeSetting($"{BrokenSetting}: true");
        await lab.RunAsync("Deploy");

        var canary = Lab.Slots(await lab.StatusAsync()).Single(slot => !slot.InCluster);
        await FillOtherNodesAsync(await lab.ClientAsync(), canary.Name, lab.Cancellation);
        lab.RemoveNodeSetting(BrokenSetting);
    }

    /// <summary>Adds shards to all nodes except the canary, so that Elasticsearch allocates new primaries to the canary.</summary>
    internal static async Task FillOtherNodesAsync(ElasticsearchClient client, string canary, CancellationToken cancellation)
    {
        var settings = new JsonObject
        {
            ["index.number_of_shards"] = 4,
            ["index.routing.allocation.exclude._name"] = canary,
        };
        await client.PutOrDeleteDefinitionAsync("/ballast", new JsonObject { ["settings"] = settings }, cancellation);
    }
}
