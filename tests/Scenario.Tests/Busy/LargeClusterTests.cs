using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Busy;

/// <summary>Tests that a command's requests and responses do not grow with the number of unrelated indices and snapshots.</summary>
public sealed class LargeClusterTests
{
    private const int MaxOutputLines = 100, SnapshotCount = 384;
    private const long Megabyte = 1_000_000;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Commands_WithManyIndicesAndSnapshots_ReadOnlyTheSnapshotsThatTheyNeed()
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        await FillAsync(lab, indices: 60, snapshots: 60);
        var bytesPerSnapshot = (await lab.SendAsync("GET", "/_snapshot/quorum/hourly-0")).Length;

        string[] commands =
        [
            "Deploy",
            "Smoke",
            "RestoreDrill",
            $"RestoreData --restore-snapshot hourly-7 --restore-indices {IndexName(3)} --restore-prefix named-",
            $"RestoreData --restore-indices {IndexName(4)} --restore-prefix newest-",
        ];
        foreach (var command in commands)
        {
            var exchanges = await RecordRequestsAsync(lab, command);
            var snapshotReads = exchanges.Where(each => each.Call.StartsWith("GET /_snapshot/quorum/", StringComparison.Ordinal));
            Assert.InRange(snapshotReads.Sum(each => each.BytesRead), 1, 6 * bytesPerSnapshot);
            Assert.InRange(exchanges.Count(each => each.Call.EndsWith("/_count", StringComparison.Ordinal)), 0, 12);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restore_OfAnIndexThatWasDeletedLongAgo_FindsTheLastSnapshotWithIt()
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        await FillAsync(lab, indices: 1, snapshots: 2);
        await lab.SendAsync("DELETE", $"/{Lab.Books}");
        await SnapshotAsync(lab, first: 2, count: 60);

        var restored = await lab.MustAsync($"RestoreData --restore-indices {Lab.Books}");

        Assert.Contains($"restored {Lab.Books} from hourly-1: {Lab.BookCount} documents", restored.Output.ReplaceLineEndings(" "));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restore_OfManyIndices_FitsOnTwoScreens()
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        await FillAsync(lab, indices: 80, snapshots: 1);

        await AssertShortRestoreOutputAsync(lab, indices: 80);
    }

    [Theory]
    [InlineData(20, 3000)]
    [InlineData(40, 300)]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "150")]
    public async Task Cluster_OfUpToTheLargestSizeUnderAwsLimits_IsRolledAndDrilled(int slotsPerZone, int indices)
    {
        await using var lab = await OpenAsync(slotsPerZone);
        await FillAsync(lab, indices, SnapshotCount);
        await using var load = BackgroundLoad.NetworkLimitsOnly(lab);

        await RecordRequestsAsync(lab, "Deploy");
        lab.ConfigureRecovery("62mb");
        var roll = await RecordRequestsAsync(lab, "Deploy");
        Assert.InRange(roll.Sum(each => each.BytesRead), 1, 145 * Megabyte / 5 * slotsPerZone / 20);
        Assert.InRange((await RecordRequestsAsync(lab, "RestoreDrill")).Count, 1, 200);
        Assert.True(lab.Conditions.ThrottledCount > 0, "AWS's limits were never reached");
    }

    /// <summary>
    /// Takes only a few snapshots, because simulated nodes write every snapshot's index names each time they save their state.
    /// </summary>
    [Theory]
    [InlineData(20, 3000)]
    [InlineData(40, 300)]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "100")]
    public async Task Cluster_OfUpToTheLargestSizeUnderAwsLimits_IsRestoredOnTwoScreens(int slotsPerZone, int indices)
    {
        await using var lab = await OpenAsync(slotsPerZone);
        await FillAsync(lab, indices, snapshots: 2);
        await using var load = BackgroundLoad.NetworkLimitsOnly(lab);

        await AssertShortRestoreOutputAsync(lab, indices);
    }

    private static async Task<Lab> OpenAsync(int slotsPerZone)
    {
        var lab = await Lab.OpenAsync(Shape.WithBooks.With(("NodeGroups", $$"""{ "data": { "PerZone": {{slotsPerZone}} } }""")));
        lab.BeginScenario(TimeSpan.FromHours(12));
        return lab;
    }

    private static void ForEachIndex(Lab lab, int indices, Func<ClusterModel, string, object?> change) => lab.World.Do(() =>
    {
        var model = lab.World.Get<SimulatedNodes>().Model;
        model.WithSingleSave(() => Enumerable.Range(0, indices).Select(number => change(model, IndexName(number))).ToList());
    });

    private static async Task AssertShortRestoreOutputAsync(Lab lab, int indices)
    {
        ForEachIndex(lab, indices, (model, name) => model.DeleteIndex(model.Cluster!.Master!, name));
        lab.ClearTranscript();
        await RecordRequestsAsync(lab, "RestoreData --restore-indices logs-*");

        // Ignore progress lines. The lab prints each update, but a terminal overwrites the previous one.
        var lines = lab.Transcript.Split('\n').Where(line => !line.Contains("verification: ") && !line.Contains(" started")).ToList();
        Assert.True(lines.Count <= MaxOutputLines, string.Join('\n', lines.Take(2 * MaxOutputLines)));
        Assert.Contains($"{indices} indices counted only", lab.Transcript.ReplaceLineEndings(" "));
    }

    private static async Task<List<RecordedExchange>> RecordRequestsAsync(Lab lab, string command)
    {
        var all = lab.Conditions.Exchanges = [];
        await lab.MustAsync(command);
        lab.Conditions.Exchanges = null;

        var largestCalls = all.GroupBy(each => each.Call).OrderByDescending(call => call.Sum(each => each.BytesRead)).Take(6)
            .Select(call => $"{call.Key} {call.Count()}× {call.Sum(each => each.BytesRead) / 1e6:0.0}");
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{command}: {all.Count} requests, {all.Sum(each => each.BytesRead) / 1e6:0.0} MB; {string.Join(", ", largestCalls)}");
        return all;
    }

    private static string IndexName(int number) => $"logs-checkout-service-production-2026.12.01-{number:000000}";

    private static async Task FillAsync(Lab lab, int indices, int snapshots)
    {
        await lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.routing.allocation.node_concurrent_recoveries":20}}""");
        ForEachIndex(lab, indices, (model, name) => model.CreateIndex(model.Cluster!.Master!, name));
        await lab.UntilShardsSettleAsync();
        await lab.SendAsync("PUT", $"/{IndexName(0)}/_doc/1?refresh=true", """{"line":"one"}""");
        await SnapshotAsync(lab, first: 0, snapshots);
    }

    /// <summary>Takes snapshots that look as if the team's own hourly policy had taken them.</summary>
    private static async Task SnapshotAsync(Lab lab, int first, int count)
    {
        using var http = await lab.HttpAsync();
        foreach (var number in Enumerable.Range(first, count))
        {
            using var body = new StringContent("""{"metadata":{"policy":"hourly"}}""", null, "application/json");
            using var answer = await http.PutAsync($"/_snapshot/quorum/hourly-{number}?wait_for_completion=true", body, lab.Cancellation);
            answer.EnsureSuccessStatusCode();
        }
    }
}
