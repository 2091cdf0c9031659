using System.Text.Json.Nodes;
using CsCheck;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Operations.Restore.Choice;

namespace Quorum.Tests.Operations.Restore;

/// <summary>Tests whether a restored index keeps its aliases and lifecycle policy, and which index a restore drill selects.</summary>
public sealed class RestoredIndexRuleTests
{
    private const string Phases = """
        {"hot":{"actions":{"rollover":{"max_age":"7d"}}},"delete":{"min_age":"30d","actions":{"delete":{}}}}
        """;

    private static readonly string[] Indices =
        ["shop-v1", "shop-v2", "logs-000001", "logs-000002", "tenant-1", "books"];
    private static readonly string[] Aliases = ["shop", "logs", "t1", "all", "library"];

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Aliases_OfAnySnapshotAndAnyDay_AreAfterwardsAsTodayOrNew()
    {
        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            var restored = Indices.Where(_ => random.Next(3) == 0).ToHashSet();
            var saved = RandomAliases(random, restored);
            var current = RandomAliases(random, Indices.Except(restored));
            var rule = new AliasRule(current, restored);

            var withAliases = restored.Where(name => rule.AliasesMovedFrom(name) is []).ToList();
            var aliasesDuringRestore = Aliases.ToDictionary(alias => alias, alias => IndicesWith(alias, withAliases));
            foreach (var alias in Aliases)
            {
                var indicesAfter = aliasesDuringRestore[alias].Where(name => !restored.Contains(name) || !LosesAlias(name));
                var expected = current.GetValueOrDefault(alias) ?? IndicesWith(alias, withAliases);
                Assert.True(expected.SequenceEqual(indicesAfter), $"seed {seed}: {alias} is on {string.Join(' ', indicesAfter)}");

                bool LosesAlias(string name) => rule.JoinedAliases(name, aliasesDuringRestore).Contains(alias);
            }

            string[] IndicesWith(string alias, List<string> restoredWithAliases) =>
                [.. current.GetValueOrDefault(alias, []), .. saved.GetValueOrDefault(alias, []).Intersect(restoredWithAliases)];
        }
    }

    [Theory]
    [InlineData("shop-v1", "shop", "shop-v2", true)]
    [InlineData("shop_v1", "live", "shop_v12", true)]
    [InlineData("shop-blue", "live", "shop-green", true)]
    [InlineData("shop", "live", "shop-reindexed", true)]
    [InlineData("shop-v1", "shop", "products", true)]
    [InlineData("logs-2027.01.31-000001", "logs-write", "logs-2027.02.28-000002", true)]
    [InlineData("s3-logs-000001", "s3-logs", "s3-logs-000002", true)]
    [InlineData(".internal.alerts-default-000001", ".alerts-default", ".internal.alerts-default-000002", true)]
    [InlineData("tenant-1", "t2", "tenant-2", false)]
    [InlineData("shop-books", "shop-orders", "shop-orders-v2", false)]
    public void Alias_OnAnotherGeneration_HasMovedOn(string index, string alias, string currentIndex, bool hasMoved)
    {
        var current = new Dictionary<string, string[]> { [alias] = [currentIndex] };
        var rule = new AliasRule(current, new HashSet<string> { index });
        Assert.Equal(hasMoved, rule.AliasesMovedFrom(index) is not []);
    }

    [Theory]
    [InlineData("WriteIndex", 1, "Nothing")]
    [InlineData("WriteIndex", 40, "RollsOver")]
    [InlineData("Outside", 1, "Stalls")]
    [InlineData("RolledOver", 40, "IsDeleted")]
    [InlineData("RolledOver", 29, "Nothing")]
    [InlineData("RolledOver", 30, "IsDeleted")]
    public void Policy_OfARestoredIndex_IsReadByItsAgeAndItsPlace(string position, int days, string nextAction)
    {
        var found = LifecycleRule.NextActionOf(Enum.Parse<SeriesPosition>(position), JsonNode.Parse(Phases), TimeSpan.FromDays(days));

        Assert.Equal(nextAction, $"{found}");
    }

    [Theory]
    [InlineData("0", 0)]
    [InlineData("30D", 30)]
    [InlineData("30 d", 30)]
    [InlineData("-1", null)]
    [InlineData("30M", null)]
    public void Time_InAFormOfElasticsearch_IsReadAsItReadsIt(string text, int? days) =>
        Assert.Equal(days, LifecycleRule.ParseDuration(text)?.Days);

    [Fact]
    public void Time_OfAnyText_IsReadOrIgnored() => Gen.String[Gen.Char["09dhms-. "], 0, 30].Seeded().Sample(
        text => !(LifecycleRule.ParseDuration(text) < TimeSpan.Zero) && LifecycleRule.ParseDuration($"9{text.Length}d") is not null,
        iter: 500, threads: 1);

    [Fact]
    public void Drill_AmongIndicesAndStreams_TakesOneOfEachThatProvesMost()
    {
        DrillCandidate[] subjects =
        [
            new("written", "logs", IsWriteIndex: true, 900), new("rolled", "logs", IsWriteIndex: false, 20),
            new("huge", null, IsWriteIndex: false, 9_000_000), new("large", null, IsWriteIndex: false, 300_000),
            new("empty", null, IsWriteIndex: false, 0),
        ];
        var best = DrillChoice.BestFirst(subjects).DistinctBy(subject => subject.Stream is null);
        Assert.Equal(["large", "rolled"], best.Select(subject => subject.Index));
    }

    private static Dictionary<string, string[]> RandomAliases(Random random, IEnumerable<string> indices) => Aliases
        .Select(alias => KeyValuePair.Create(alias, indices.Where(_ => random.Next(4) == 0).ToArray()))
        .Where(alias => alias.Value.Length > 0)
        .ToDictionary();
}
