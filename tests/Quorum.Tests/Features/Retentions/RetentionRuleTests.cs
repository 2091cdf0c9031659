using Quorum.Features.Retentions;

namespace Quorum.Tests.Features.Retentions;

public sealed class RetentionRuleTests
{
    private const string Delete = "delete.min_age=90d delete.actions.delete={}";
    private const string Rollover = "hot.actions.rollover";

    [Theory]
    [InlineData("delete.min_age=89d delete.actions.delete={}", Delete)]
    [InlineData("delete.actions.delete={}", Delete)]
    [InlineData(Delete, "warm.actions.shrink.number_of_shards=1")]
    [InlineData($"{Delete} cold.actions.downsample.fixed_interval=1h", "cold.actions.downsample.fixed_interval=1h")]
    [InlineData($"{Delete} {Rollover}.max_size=900mb", $"{Delete} {Rollover}.max_size=1gb")]
    [InlineData($"{Delete} {Rollover}.max_age=1d {Rollover}.max_docs=5", $"{Delete} {Rollover}.max_age=1d")]
    [InlineData($"{Delete} {Rollover}.max_age=1d", $"{Delete} {Rollover}.max_age=1d {Rollover}.min_docs=1")]
    [InlineData($"{Delete} warm.min_age=90d", $"{Delete} warm.min_age=91d")]
    public void LifecyclePolicy_ThatKeepsMore_IsHarmlessAndItsOppositeIsNot(string shorter, string longer)
    {
        Assert.True(RetentionRule.Default.IsHarmless(Policy(shorter), Policy(longer)));
        Assert.False(RetentionRule.Default.IsHarmless(Policy(longer), Policy(shorter)));
    }

    [Theory]
    [InlineData("warm.min_age=90d warm.actions.forcemerge.max_num_segments=1 hot.actions.set_priority.priority=9", true)]
    [InlineData("delete.actions.delete.delete_searchable_snapshot=true hot.min_age=0ms", true)]
    [InlineData("delete.actions.wait_for_snapshot.policy=nightly", false)]
    [InlineData($"{Rollover}.max_age=1d", false)]
    [InlineData("warm.actions.of_a_later_version={}", false)]
    public void Addition_AndItsRemoval_AreHarmlessOnlyIfTheyCannotAffectADeletion(string fields, bool isHarmless)
    {
        Assert.Equal(isHarmless, RetentionRule.Default.IsHarmless(Policy(Delete), Policy($"{Delete} {fields}")));
        Assert.Equal(isHarmless, RetentionRule.Default.IsHarmless(Policy($"{Delete} {fields}"), Policy(Delete)));
    }

    [Theory]
    [InlineData("expire_after=7d", "expire_after=8d", true)]
    [InlineData("expire_after=8d", "expire_after=7d", false)]
    [InlineData("expire_after=7d max_count=9", "max_count=9", false)]
    [InlineData("expire_after=7d max_count=9", "expire_after=7d", true)]
    [InlineData("expire_after=7d max_count=9", "", true)]
    [InlineData("expire_after=7d min_count=2", "expire_after=7d min_count=3", true)]
    [InlineData("expire_after=7d min_count=2", "expire_after=8d", false)]
    [InlineData("max_count=9", "max_count=8", false)]
    public void SnapshotRetention_IsHarmlessOnlyIfEachLimitRisesOrAllAreRemoved(string before, string after, bool isHarmless)
    {
        Assert.Equal(isHarmless, RetentionRule.Default.IsHarmless(Terms(before), Terms(after)));

        static RetentionTerms Terms(string fields) => RetentionTerms.OfSnapshotPolicy(Values("retention.", fields));
    }

    [Theory]
    [InlineData("expire_after=7d", true)]
    [InlineData("expire_after=7d max_count=9", false)]
    [InlineData("expire_after=7d min_count=2", false)]
    public void Schedule_Changed_IsHarmlessOnlyIfNoCountLimitsTheSnapshots(string retention, bool isHarmless)
    {
        Assert.Equal(isHarmless, GoverningChange.Between("slm-own", "", Terms("1d"), Terms("1h")) is null);

        RetentionTerms Terms(string schedule) => new(Values("retention.", retention).Append(new("schedule", schedule)));
    }

    [Fact]
    public void Name_DependsOnTheIdAndBothValuesButNotOnTheirSpelling()
    {
        Assert.Matches(@"\Ailm-logs-custom---[0-9a-f]{6}\z", NameOf("ilm-logs@custom+ä", "90d", "1d"));
        Assert.Equal(NameOf("ilm-keep", "90d", "1d"), NameOf("ilm-keep", "2160h", "24h"));
        string[] others = [NameOf("ilm-a+b", "90d", "1d"), NameOf("ilm-a@b", "9d", "1d"), NameOf("ilm-a@b", "90d", "2d")];
        Assert.DoesNotContain(NameOf("ilm-a@b", "90d", "1d"), others);

        static string NameOf(string id, string before, string after) =>
            GoverningChange.Between(id, "", Policy(Delete.Replace("90d", before)), Policy(Delete.Replace("90d", after)))!.Name;
    }

    [Theory]
    [InlineData($"{Rollover}.max_age=1d", $"{Rollover}.max_age=1d {Delete}", "delete.min_age (none) → 90d")]
    [InlineData("warm.min_age=1d", "warm.min_age=1d warm.actions.downsample={}", "warm.downsample (none) → on")]
    [InlineData(Delete, $"{Delete} warm.actions.shrink={{}}", "warm.shrink (none) → on")]
    public void Summary_OfALifecyclePolicy_NamesNoFieldThatStays(string before, string after, string expected) =>
        Assert.EndsWith($"keep: {expected}", GoverningChange.Between("ilm-keep", "keep", Policy(before), Policy(after))?.Summary);

    [Fact]
    public void Summary_OfASnapshotPolicysFirstRetention_NamesOnlyThatRetention()
    {
        var after = RetentionTerms.OfSnapshotPolicy(Values("", "schedule=1d repository=s3 retention.max_count=9"));
        var change = GoverningChange.Between("slm-own", "own", RetentionTerms.None, after);

        Assert.EndsWith("own: retention.max_count (none) → 9", change?.Summary);
    }

    [Fact]
    public void FormerPolicies_WithoutTheirValues_CountAnyDifferenceAsAChangeFromKeepingAll()
    {
        var (former, longer) = (Policy($"{Delete} {Rollover}.max_age=1d"), Policy($"{Delete} {Rollover}.max_age=2d"));
        var whole = new FormerPolicies(FormerPolicies.EntryOf("keep", former));
        var hashed = new FormerPolicies(new FormerPolicies(whole.WithoutValues).WithoutValues);

        Assert.Equal(former.Fields, whole.TermsOf("keep", longer).Fields);
        Assert.Equal(former.Fields, hashed.TermsOf("keep", former).Fields);
        Assert.Empty(hashed.TermsOf("keep", longer).Fields);
        Assert.Empty(whole.TermsOf("keep-2", former).Fields);
    }

    [Fact]
    public void FormerPolicies_AsRelease2StoredThem_HaveTheirDeleteAge() =>
        Assert.Equal(Policy(Delete).Fields, new FormerPolicies("bKfqL-90d").TermsOf("keep", RetentionTerms.None).Fields);

    private static RetentionTerms Policy(string fields) => RetentionTerms.OfLifecyclePolicy(Values("policy.phases.", fields));

    private static Dictionary<string, string> Values(string prefix, string fields) => fields
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(field => field.Split('='))
        .ToDictionary(field => prefix + field[0], field => field[1]);
}
