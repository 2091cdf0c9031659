using Quorum.Scenarios.Failures;
using Quorum.Scenarios.Features.Declarations;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Tests a new cluster on the next major version of Elasticsearch, and the upgrade to that version.</summary>
internal static class MajorVersionTests
{
    /// <summary>Everyday commands, which must not send any request that the new version has deprecated.</summary>
    private static readonly string[] DailyCommands =
    [
        "Snapshot",
        "Status",
        "Verify",
        "Plan",
        "Application --application-name shop",
        "RestoreDrill",
        $"RestoreData --restore-indices {Lab.Books} --restore-prefix restored-",
    ];

    public static readonly EndToEndTest FirstDeployment =
        new("first-day-9.5", "a first Deploy of 9.5.3 with cluster/, a snapshot, and the daily commands", RunDailyCommandsAsync);

    public static readonly IReadOnlyList<EndToEndTest> Upgrade =
    [
        new("first-deployment-8.19", "three nodes of 8.19.21 form one cluster", RollTests.FirstDeployAsync),
        new("upgrade-8.19-9.5", "8.19.21 → 9.5.3, taken up again after its canary failed: the write proof holds", UpgradeAsync),
        new("refuse-9.5-8.19", "9.5.3 → 8.19.21 is refused before anything changes", RollTests.RefusedVersionTest(Lab.DefaultVersion))
        {
            Prerequisite = "upgrade-8.19-9.5",
        },
        new("upgraded-day", "cluster/, a snapshot and daily commands on 9.5", RunDailyCommandsAsync) { Prerequisite = "upgrade-8.19-9.5" },
    ];

    private static async Task<EndToEndResult> RunDailyCommandsAsync(Lab lab)
    {
        ClusterFolderTests.WriteFolder(lab);
        await lab.MustDeployAsync();
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        foreach (var command in DailyCommands) await lab.MustAsync(command);

        var targets = DailyCommands.Select(command => command.Split(' ')[0]);
        return new($"Deploy, {string.Join(", ", targets)}: each succeeded");
    }

    private static async Task<EndToEndResult> UpgradeAsync(Lab lab)
    {
        lab.Set("ElasticsearchVersion", Lab.NextMajor);
        lab.BreakConfiguration();
        var halted = await lab.TryDeployAsync();
        Require(
            halted is { Failure: not null, Roll: { Outcome: "halted", Touched.Count: 1 } },
            $"the first run ended otherwise: {halted.Failure?.Summary ?? "well"}");

        var canary = halted.Roll!.Touched[0];
        await UpgradeFailures.FillOtherNodesAsync(await lab.ClientAsync(), canary, lab.Cancellation);

        lab.RemoveNodeSetting("no.such.setting");
        var upgraded = await RollTests.UpgradeTest(Lab.NextMajor)(lab);
        return upgraded with { Saw = $"halted at {canary}, then {upgraded.Saw}" };
    }
}
