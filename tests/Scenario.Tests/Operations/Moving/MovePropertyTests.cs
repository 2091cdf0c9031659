using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>
/// Checks the properties of a move between two simulated clusters. The end-to-end tests <c>move-laws-…</c> check them on real nodes.
/// </summary>
public sealed class MovePropertyTests(ITestOutputHelper output) : LabScenario
{
    private const int Batches = 30, SeedsPerBatch = 10;

    public static IEnumerable<TheoryDataRow<int>> FirstSeeds => Enumerable.Range(0, Batches).Select(batch =>
        new TheoryDataRow<int>(batch * SeedsPerBatch).WithTrait(Tier.Name, Tier.EveryNth(Tier.EveryCommit, batch, Batches)));

    [Theory]
    [MemberData(nameof(FirstSeeds))]
    public async Task Moves_OfGeneratedClusters_KeepTheProperties(int firstSeed)
    {
        var version = firstSeed / SeedsPerBatch % 3 == 2 ? "7.17.29" : OldLab.AnySettingsVersion;
        await using var old = await OldLab.StartNextToAsync(Lab, version);
        using var newCluster = await PlainClient.OpenAsync(Lab, 0);

        output.WriteLine(await GeneratedMove.CheckAsync(Lab, old, newCluster, Enumerable.Range(firstSeed, SeedsPerBatch)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task PlantedBugs_InTheMovedIndices_AreFound()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        using var newCluster = await PlainClient.OpenAsync(Lab, 0);
        (string Path, string Body, string Finding)[] bugs =
        [
            ("_doc/stray", "{}", "documents"),
            ("_mapping", """{"properties":{"stray":{"type":"long"}}}""", "the mappings"),
            ("_settings", """{"index.blocks.write":true}""", "the settings"),
        ];

        foreach (var (seed, bug) in bugs.Index())
        {
            var move = new GeneratedMove(Lab, old, newCluster, seed)
            {
                PlantBug = index => newCluster.SendAsync("PUT", $"/{index}/{bug.Path}", bug.Body),
            };
            Assert.Contains(bug.Finding, await move.FindViolationAsync(), StringComparison.Ordinal);
        }
    }
}
