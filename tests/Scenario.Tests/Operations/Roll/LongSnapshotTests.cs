using Quorum.Base.Clients.Elasticsearch;
using Quorum.Scenarios.Features.Snapshots;
using static Quorum.Scenarios.Features.Snapshots.BackedUpCluster;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Tests rolls during slow snapshots to two repositories. One second here represents one minute on a large cluster.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class LongSnapshotTests : LabScenario
{
    private const string Restart = "Restart --write-proof false";

    internal override Shape Shape => BackedUpCluster.Shape;

    [Fact]
    public async Task Roll_WhileItWaitsForASnapshot_OftenPollsOnlyTheStateVersion()
    {
        await Lab.SetSnapshotDurationAsync(seconds: 300);
        await Lab.SendAsync("PUT", $"/_snapshot/{OwnRepository}/long");
        var exchanges = Lab.Conditions.Exchanges = [];

        await Lab.MustAsync(Restart);

        var calls = exchanges.CountBy(each => each.Call).ToDictionary();
        Assert.InRange(calls["GET /_nodes/stats/fs,jvm"], 1, calls["GET /_cluster/state/version"] - 20);
    }

    [Fact]
    public async Task Roll_WhileTheSnapshotStatusDoesNotRespond_WaitsForTheSnapshotAndCompletes()
    {
        await Lab.SetSnapshotDurationAsync(seconds: 90);
        await Lab.SendAsync("PUT", $"/_snapshot/{OwnRepository}/long");
        Lab.Conditions.LosesResponse = call => call == "GET /_snapshot/_status";

        var run = await Lab.MustAsync(Restart);

        Assert.Contains("no-snapshot-running", run.Output);
        Assert.DoesNotContain("PARTIAL", await StatesAsync(OwnRepository));
    }

    [Fact]
    public async Task Roll_WhenTwoRepositoriesLeaveNoGap_InterruptsOnlyBackupsAndNeverTwoInARow()
    {
        Lab.BeginScenario(TimeSpan.FromMinutes(10));
        await Lab.SetSnapshotDurationAsync(seconds: 25);
        await Lab.SendAsync("PUT", $"/_snapshot/{OwnRepository}/first");

        var rollTask = Lab.MustAsync(Restart);
        for (var number = 0; !rollTask.IsCompleted; number++)
        {
            await Lab.Clock.Delay(TimeSpan.FromSeconds(15), Lab.Cancellation);
            await BeginAsync(number % 2 == 0 ? BackupRepository : OwnRepository, $"scheduled-{number}");
        }

        Assert.Contains("so the complete snapshot quorum-after-roll-", (await rollTask).Output);
        Assert.DoesNotContain("PARTIAL", await StatesAsync(OwnRepository));
        Assert.Contains("PARTIAL", await StatesAsync(BackupRepository));
        Assert.DoesNotContain("PARTIAL PARTIAL", await StatesAsync(BackupRepository));
    }

    [Fact]
    public async Task Roll_ThatInterruptsABackupAndFails_BeginsAnother()
    {
        await Lab.SetSnapshotDurationAsync(seconds: 600);
        await Lab.SendAsync("PUT", $"/_snapshot/{BackupRepository}/long");
        Lab.BreakConfiguration();

        var run = await Lab.RunAsync("Deploy --write-proof false --skip-rules no-snapshot-running");

        Assert.Contains("rolled back", run.Output);
        Assert.StartsWith("quorum-after-roll-", (await Lab.SnapshotNamesAsync(BackupRepository))[^1]);
    }

    private async Task BeginAsync(string repository, string name)
    {
        try
        {
            await Lab.SendAsync("PUT", $"/_snapshot/{repository}/{name}");
        }
        catch (ElasticsearchException failure) when (failure.IsTemporary)
        {
            // The master is restarting. A real SLM policy would also miss this snapshot.
        }
    }

    private async Task<string> StatesAsync(string repository) =>
        string.Join(' ', (await Lab.SnapshotsAsync(repository)).Select(snapshot => snapshot["state"]));
}
