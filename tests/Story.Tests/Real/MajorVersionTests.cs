using System.Text.Json.Nodes;
using Quorum.Stories.BadDays;
using Quorum.Elasticsearch;
using Quorum.Roll;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>The next major version: a new cluster on it, and the way there.</summary>
internal static class MajorVersionTests
{
    private const string BrokenLine = "no.such.setting: true";

    /// <summary>What people run on any day. None may send a request that the new version has deprecated.</summary>
    private static readonly string[] DailyCommands =
    [
        "Status",
        "Verify",
        "Plan",
        "Application --application-name shop",
        "RestoreDrill",
        $"RestoreData --restore-indices {Lab.Books} --restore-prefix restored-",
    ];

    public static readonly ContainerTest FirstDay =
        new("first-day-9.5", "a first Deploy of 9.5.3 with cluster/, a snapshot, and the daily commands", FirstDayAsync, Short: true);

    public static readonly IReadOnlyList<ContainerTest> Upgrade =
    [
        new("first-deployment-8.19", "three nodes of 8.19.21 form one cluster", ThreeNodesAsync),
        new("upgrade-8.19-9.5", "8.19.21 → 9.5.3, taken up again after its canary failed: the write proof holds", UpgradeAsync),
    ];

    private static async Task<Sight> FirstDayAsync(TestLab model, CancellationToken cancellation)
    {
        await using var clusters = new SettledClusters(model.Repository, model.Runtime);
        await using var lab = await clusters.OpenAsync(
            [("ElasticsearchVersion", TestLab.NextMajor), ("AllowVersions", model.Parameters["AllowVersions"])], cancellation);

        ClusterFolderTests.WriteFolder(lab.Root);
        await lab.MustAsync("Deploy");
        foreach (var command in DailyCommands) await lab.MustAsync(command);

        var targets = DailyCommands.Select(command => command.Split(' ')[0]);
        return new($"Deploy, Snapshot, {string.Join(", ", targets)}: each succeeded");
    }

    private static Task<Sight> ThreeNodesAsync(TestLab lab, CancellationToken cancellation)
    {
        lab.SlotsPerZone = 1;
        return RollTests.FirstAsync(TestLab.UsualVersion)(lab, cancellation);
    }

    private static async Task<Sight> UpgradeAsync(TestLab lab, CancellationToken cancellation)
    {
        lab.Version = TestLab.NextMajor;
        lab.Configure(BrokenLine);
        var halted = await lab.DeployAsync(cancellation);
        Require(
            halted.Ended is RollEndedException { Report: { Outcome: "halted", Touched.Count: 1 } },
            $"the first run ended otherwise: {halted.Ended?.Message ?? "well"}");

        var canary = halted.Roll!.Touched[0];
        await FillOtherNodesAsync(await lab.ClientAsync(), canary, cancellation);

        lab.Unconfigure(BrokenLine);
        var upgraded = await RollTests.UpgradeAsync(TestLab.NextMajor)(lab, cancellation);
        return upgraded with { Saw = $"halted at {canary}, then {upgraded.Saw}" };
    }

    /// <summary>Elasticsearch gives a new primary to the emptiest node. This makes the canary that node.</summary>
    internal static async Task FillOtherNodesAsync(ElasticsearchClient client, string canary, CancellationToken cancellation)
    {
        var settings = new JsonObject
        {
            ["index.number_of_shards"] = 4,
            ["index.routing.allocation.exclude._name"] = canary,
        };
        await client.DefineAsync("/ballast", new JsonObject { ["settings"] = settings }, cancellation);
    }
}
