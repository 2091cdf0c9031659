namespace Quorum.Scenarios.Operations.Restore;

/// <summary>Tests that large documents pass through a slow tunnel, in compressed pages with a size limit in bytes.</summary>
public sealed class LargeDocumentTests : LabScenario
{
    private const string Index = "scans";
    private const long MaxPageBytes = 8 << 20;

    internal override Shape Shape => Shape.WithBooks;

    [Theory]
    [InlineData(0, 520, 140_000)]
    [InlineData(20, 120, 140_000)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Drill_OfLargeDocumentsAlsoAfterSmallOnes_ComparesThem(int smallCount, int largeCount, int bytes)
    {
        await FillAsync(shards: 1, smallCount, largeCount, bytes);
        await Lab.MustAsync("Snapshot");
        await using var load = BackgroundLoad.NetworkLimitsOnly(Lab);

        var drill = await Lab.MustAsync($"RestoreDrill --drill-index {Index}");

        Assert.Contains($"{smallCount + largeCount} documents, the same checksum", drill.Output.ReplaceLineEndings(" "));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Repair_OfLargeDocuments_ReportsItsTimeAndSendsOnlyTheLostOnesThreeTimesCompressed()
    {
        const int documents = 150, bytes = 45_000;
        await FillAsync(shards: 3, smallCount: 0, documents, bytes);
        await Lab.MustAsync("Snapshot");
        await Lab.LoseVolumesAsync(await Lab.PrimarySlotAsync(Index));
        await Lab.UntilShardsSettleAsync();
        await using var load = BackgroundLoad.NetworkLimitsOnly(Lab);

        var refusal = await Lab.RunAsync($"RestoreData --restore-indices {Index}");
        var exchanges = Lab.Conditions.Exchanges = [];
        await Lab.MustAsync($"RestoreData --restore-indices {Index} --confirm {Lab.ClusterName}");

        Assert.Matches("(?s)takes .*refuses writes for .*a plain restore .*--confirm", refusal.Output);
        Assert.Equal(documents, (int)(await Lab.GetAsync($"/{Index}/_count"))["count"]!);
        Assert.InRange(exchanges.Max(each => each.BytesSent + each.BytesRead), 1, MaxPageBytes);

        // A third of the documents is lost, and each compresses to about half.
        var transfers = exchanges.Where(each => each.Call.Contains("/_search") || each.Call.EndsWith("/_bulk", StringComparison.Ordinal));
        Assert.InRange(transfers.Sum(each => each.BytesSent + each.BytesRead), documents * bytes / 4, documents * bytes);
    }

    private async Task FillAsync(int shards, int smallCount, int largeCount, int bytes)
    {
        var client = await Lab.ClientAsync();
        await client.CreateIndexAsync(Index, shards, replicas: 0, Lab.Cancellation);
        var (random, noise) = (new Random(1), new byte[bytes / 2]);
        foreach (var number in Enumerable.Range(0, smallCount + largeCount))
        {
            random.NextBytes(noise);
            var text = number < smallCount ? "short" : Convert.ToHexString(noise);
            await client.CreateDocumentAsync(Index, $"{number:0000}", $$"""{"text":"{{text}}"}""", Lab.Cancellation);
        }

        await client.RefreshAsync(Index, Lab.Cancellation);
    }
}
