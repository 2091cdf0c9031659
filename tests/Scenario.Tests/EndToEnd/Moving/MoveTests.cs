using Quorum.Scenarios.EndToEnd.Seeds;
using Quorum.Scenarios.Operations.Moving;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Moving;

/// <summary>
/// Tests MoveIn from a real node of an older version into three real nodes. The commands' output is saved in <c>artifacts/move-in</c>.
/// </summary>
internal static class MoveTests
{
    private const int SeedCount = 10;

    /// <summary>The warning that an 8.x node gives when it reads a mapping with a boost, which some generated 7.17 indices have.</summary>
    private const string BoostWarning = "Parameter [boost] on field [title] is deprecated and has no effect";

    public static readonly IReadOnlyList<EndToEndTest> From7To8 = CreateTests("7.17.29", "7.17-8.19", firstSeed: 1000, BoostWarning);

    public static readonly IReadOnlyList<EndToEndTest> Into9 =
    [
        .. CreateTests("8.17.2", "8.17-9.5", firstSeed: 2000),
        // Bench checks and times the same move from 7.17 into 8.19.
        CreateTest("move-million-8.17-9.5", "a million documents move beside a writer, and each is as it was written",
            lab => WithOldNodeAsync(lab, "8.17.2", async (old, newCluster) =>
            {
                var move = new TimedMove(lab, old, newCluster);
                await move.FillLargeIndexAsync();
                await move.MoveLargeIndexAsync();
                return new(await move.CheckLargeIndexAsync());
            })),
    ];

    private static EndToEndTest[] CreateTests(string oldVersion, string versionPair, int firstSeed, string? expectedDeprecation = null) =>
    [
        new($"move-deploy-{versionPair}", "three nodes to move into", DeployAsync),
        CreateTest($"move-interrupted-{versionPair}", "Status names an interrupted round, and its command finishes it",
            async lab => new(await new MoveCases(lab, "orders").CheckInterruptedRoundsAsync())),
        CreateTest($"move-written-{versionPair}", "a round refuses an index that was written to here",
            async lab => new(await new MoveCases(lab, "carts").CheckModifiedCopyAsync())),
        CreateTest($"move-restored-{versionPair}", "a copy that comes back from a snapshot shows in Status, and can be kept",
            async lab => new(await new MoveCases(lab, "bills").CheckRestoredCopyAsync())),
        CreateTest($"move-laws-{versionPair}", "generated moves keep the four laws",
            lab => WithOldNodeAsync(lab, oldVersion, async (old, newCluster) =>
                new(await GeneratedMove.CheckAsync(lab, old, newCluster, Enumerable.Range(firstSeed, SeedCount)))),
            expectedDeprecation),
        CreateTest($"move-refusals-{versionPair}", "what cannot come is named, and a write after the last snapshot is found",
            lab => WithOldNodeAsync(lab, oldVersion, (old, newCluster) => RefusalsAsync(lab, old, newCluster))),
    ];

    private static async Task<EndToEndResult> DeployAsync(Lab lab)
    {
        await lab.MustDeployAsync();
        return new($"three nodes of {lab.Settings.ElasticsearchVersion}");
    }

    private static EndToEndTest CreateTest(
        string name, string description, Func<Lab, Task<EndToEndResult>> run, string? expectedDeprecation = null) =>
        new(name, description, async lab =>
        {
            try
            {
                return await run(lab);
            }
            finally
            {
                var folder = Directory.CreateDirectory(Path.Combine(ProcessRun.Repository, "artifacts", "move-in"));
                await File.WriteAllTextAsync(Path.Combine(folder.FullName, $"{name}.txt"), lab.Transcript, CancellationToken.None);
            }
        })
        {
            ExpectedDeprecation = expectedDeprecation,
        };

    private static async Task<EndToEndResult> WithOldNodeAsync(
        Lab lab, string version, Func<OldNode, PlainClient, Task<EndToEndResult>> run)
    {
        Assert.SkipUnless(lab.IsReal, "simulated nodes cannot read a real node's snapshots");

        await using var old = new OldNode(lab)
        {
            BeforeStart = container => AmazonSettingModule.AddAsync(container, version, lab.PathOf(container))
        };
        await old.StartAsync(await TestImages.OfVersionAsync(version, lab.Cancellation));
        using var newCluster = await PlainClient.OpenAsync(lab, 0);
        return await run(old, newCluster);
    }

    private static async Task<EndToEndResult> RefusalsAsync(Lab lab, OldNode old, PlainClient newCluster)
    {
        var shop = new Shop(old.Client);
        await shop.FillAsync(100);
        await AddIncompatibleIndicesAsync(old);
        var withoutOldCluster = $"MoveIn --move-from {await old.AddRepositoryAsync("refusals")}";
        var move = $"{withoutOldCluster} --move-old-cluster {old.Address}";
        await old.SnapshotAsync("refusals", "first");

        string[] remedies = ["pinned: add matching nodes", "worded: if the index needs a plugin or a word list"];
        await MoveCases.ExpectRefusalAsync(lab, $"{move} --dry-run", remedies);
        await MoveCases.ExpectRefusalAsync(lab, withoutOldCluster, remedies);
        await newCluster.UntilGreenAsync();

        if (await TryAddTypeAliasAsync(old)) await MoveCases.ExpectRefusalAsync(lab, $"{move} --dry-run", "typed: this cluster rejects");

        var lastRoundCommand = $"{move} --move-except pinned+worded+typed --move-last";
        await shop.ChangeOneAsync();
        await MoveCases.ExpectRefusalAsync(lab, lastRoundCommand, "stop all writers");
        Require(!(await newCluster.TrySendAsync("PUT", $"/{Shop.Index}/_doc/early", "{}")).IsSuccess, "an unproved index takes writes");

        await old.Client.SendAsync("PUT", $"/{Shop.Index}/_block/write");
        await old.SnapshotAsync("refusals", "second");
        await lab.MustAsync(lastRoundCommand);
        var compared = await shop.CompareAsync(newCluster);
        await newCluster.SendAsync("PUT", $"/{Shop.Alias}/_doc/new", "{}");
        await newCluster.SendAsync("DELETE", $"/{Shop.Index}");
        return new($"a word list and an attribute named, with and without the address; one late change found; then {compared} documents");
    }

    /// <summary>Tries to add an alias whose filter is a <c>type</c> query, which only Elasticsearch 7 supports.</summary>
    private static async Task<bool> TryAddTypeAliasAsync(OldNode old) =>
        (await old.Client.TrySendAsync("PUT", $"/{Shop.Index}/_alias/typed", """{"filter":{"type":{"value":"_doc"}}}""")).IsSuccess;

    private static async Task AddIncompatibleIndicesAsync(OldNode old)
    {
        await old.Client.SendAsync("PUT", "/pinned", $$"""
            { "settings": { "routing.allocation.require.{{OldNode.Attribute}}": "large" } }
            """);
        await old.Client.SendAsync("PUT", "/worded", $$"""
            { "settings": { "analysis.analyzer.default": { "type": "standard", "stopwords_path": "{{OldNode.WordList}}" } } }
            """);
    }
}
