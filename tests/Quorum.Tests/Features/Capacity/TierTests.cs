using Quorum.ApiModels;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Capacity;
using Tier = Quorum.Features.Capacity.Tier;

namespace Quorum.Tests.Features.Capacity;

public sealed class TierTests
{
    private const double GiB = 1L << 30;

    private static readonly DiskWatermark DefaultWatermark = DiskWatermark.Parse(null);

    /// <param name="name">The slot's name, which must end with the zone's letter and a digit.</param>
    internal static SlotOutputs Slot(string name, params string[] roles) => new()
    {
        Name = name,
        Zone = $"{name[^2]}",
        MasterEligible = false,
        Roles = roles,
        InstanceType = "",
        VolumeId = "",
        AutoScalingGroup = "",
        HostName = "",
    };

    [Theory]
    [InlineData("master; data ingest", "data 3")]
    [InlineData("data_hot data_content; data_warm; data_frozen; master", "hot 3, warm 3")]
    [InlineData("data_content; data_hot", "hot 3, content 3")]
    [InlineData("data; data_cold", "data 3, cold 6")]
    public void Tiers_OfGroups_AreEachNamedOnce(string groups, string expected)
    {
        SlotOutputs[] slots =
            [.. groups.Split("; ").SelectMany((roles, group) => "abc".Select(zone => Slot($"es-{zone}{group}", roles.Split(' '))))];

        Assert.Equal(expected, string.Join(", ", Tiers(slots, 500, 40).Select(tier => $"{tier.Name} {tier.Disks.Count}")));
    }

    [Fact]
    public void Tier_WithASlotThatIsDown_IsLeftOut() =>
        Assert.Empty(Tier.Of(Infra(ThreeSlots()), [new("es-a1", 100, 50), new("es-b1", 100, 50), new("es-c1")], DefaultWatermark));

    [Fact]
    public void Tier_BeingReshaped_HasTheDataButNotTheRoomOfLeavingSlots()
    {
        SlotOutputs[] slots = [.. ThreeSlots(), .. "abc".Select(zone => Slot($"es-{zone}2") with { Leaving = true })];

        var tier = Tier.Of(Infra(slots) with { KeptVolumes = [Slot("es-a3")] }, Stats(slots, 100, 20), DefaultWatermark).Single();

        Assert.Equal((120 * GiB, 300 * GiB), (tier.Used, tier.Size));
        Assert.Contains("es-a3", tier.Slots);
    }

    [Fact]
    public void Sum_OfSlotsThatJoinLeaveAndFallSilent_CountsEachWhileItIsThere()
    {
        const double gap = double.NaN;

        var sum = Tier.Sum(
            [[gap, 6, 4, 1, gap, gap], [gap, gap, 2, 5, 6, 6], [gap, 3, gap, 3, 3, 3], [gap, gap, gap, gap, gap, gap]]);

        Assert.Equal([gap, 9, gap, 9, 9, 9], sum);
    }

    /// <summary>Both cases hold the same amount of data: before and after the volumes grow to the recommended size.</summary>
    [Theory]
    [InlineData(
        500, 61,
        "data tier disks: 61 % used, +0.8 % a day; reaches the low watermark in 30 days",
        "  → raise VolumeSize from 500 to 750: 750 GiB, no restart",
        "data: the disks are too full to rebuild the shards if a zone fails (that needs usage below 57 %)")]
    [InlineData(
        750, 61 / 1.5,
        "data tier disks: 41 % used, +0.5 % a day; reaches the low watermark in 83 days",
        "data: in 30 days the disks are expected to be too full to rebuild the shards if a zone fails (that needs usage below 57 %)")]
    public void Lines_OfAGrowingTier_FollowItsVolumes(int gib, double percent, params string[] expected) =>
        Assert.Equal(expected, Forecast(Tiers(ThreeSlots(), gib, percent).Single(), gibADay: 12).Lines);

    [Theory]
    [InlineData("90%", null, 500, "in 36 days")]
    [InlineData("100gb", null, 500, "in 24 days")]
    [InlineData("85%", 200 * GiB, 8000, "in 46 days")]
    public void Days_WithAnotherWatermark_FollowIt(string lowWatermark, double? headroom, int gib, string expected)
    {
        var tier = Tiers(ThreeSlots(), gib, 61).Single() with
        {
            LowWatermark = DiskWatermark.Parse(lowWatermark) with { Headroom = headroom }
        };

        Assert.Contains(expected, Forecast(tier, gibADay: 3 * gib * 0.008).Lines[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Lines_OfATierInTwoZones_PromiseNoRebuilding() =>
        Assert.Equal(["data tier disks: 70 % used, not growing"], Forecast(Tiers(ThreeSlots()[..2], 500, 70).Single(), gibADay: 0).Lines);

    [Fact]
    public void Advice_ForTheLargestVolumes_IsMoreSlots() => Assert.Equal(
        "  → larger volumes alone would not give enough room, so add nodes: raise SlotsPerZone",
        Forecast(Tiers(ThreeSlots(), 65_536, 80).Single(), gibADay: 900).Lines[1]);

    [Fact]
    public void Issue_WithoutAForecast_IsNeitherOpenedNorClosed()
    {
        var tier = Tiers(ThreeSlots(), 500, 80).Single();
        var (unknown, flat, filling) = (new TierForecast(tier, null).ToReport(false, _ => ""), Forecast(tier, 0), Forecast(tier, 15));

        Assert.Equal(["", "", "enough"], [IssueTextOf(), IssueTextOf(flat, unknown), IssueTextOf(flat)]);
        Assert.Contains("the low watermark in 5 days\n  → raise VolumeSize", IssueTextOf(unknown, filling), StringComparison.Ordinal);

        static string IssueTextOf(params TierCapacity[] tiers) => new CapacityReport(tiers).IssueText;
    }

    [Fact]
    public void Request_ForTheHistory_FitsTheApiModel() => Assert.Empty(ApiModel.Of("cloudwatch")
        .Problems("GetMetricData", SlotMetrics.Request("search", "DiskUsedBytes", ["es-a1", "es-b1"], DateTimeOffset.UnixEpoch, 361)));

    private static TierCapacity Forecast(Tier tier, double gibADay) => TierForecast
        .From(
            tier,
            [.. Enumerable.Range(1 - DiskGrowth.WeekHours, DiskGrowth.WeekHours).Select(hour => tier.Used + hour * gibADay * GiB / 24)])
        .ToReport(hasGroups: false, gib => $"{gib} GiB");

    private static SlotOutputs[] ThreeSlots() => [.. "abc".Select(zone => Slot($"es-{zone}1"))];

    private static IReadOnlyList<Tier> Tiers(SlotOutputs[] slots, int gib, double percent) =>
        Tier.Of(Infra(slots), Stats(slots, gib, percent), DefaultWatermark);

    private static NodeStats[] Stats(SlotOutputs[] slots, int gib, double percent) =>
        [.. slots.Select(slot => new NodeStats(slot.Name, (long)(gib * GiB), (long)(gib * GiB * (100 - percent) / 100)))];

    private static InfraOutputs Infra(SlotOutputs[] slots) => new()
    {
        Slots = slots,
        ClusterName = "",
        Region = "",
        AccountId = "",
        LogGroup = "",
        ExecutionRoleArn = "",
        TaskRoleArn = "",
        ParameterPath = "",
        DiscoveryZone = "",
        SnapshotBucket = "",
        VpcId = "",
    };
}
