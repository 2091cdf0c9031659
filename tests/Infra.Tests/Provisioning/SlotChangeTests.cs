using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;

namespace Infra.Tests.Provisioning;

public sealed class SlotChangeTests
{
    private static readonly InfraConfig OnePerZone = Configs.Small with { SlotsPerZone = 1 },
        TwoPerZone = OnePerZone with { SlotsPerZone = 2 };
    private static readonly InfraConfig Dedicated = OnePerZone with { DedicatedMasters = true, MasterVolumeSize = 30 };

    /// <param name="refusal">The expected error text, or null if the slots may be removed.</param>
    [Theory]
    [InlineData("es-a2", ShardState.Started, "es-b1", "", null)]
    [InlineData("es-a2", ShardState.Started, "es-b2", "", "books[0] on es-a2, es-b2")]
    [InlineData("es-a2", ShardState.Initializing, "es-b1", "", "es-b1 (initializing)")]
    [InlineData("es-a2", ShardState.Relocating, "es-b1", "", "es-b1 (relocating)")]
    [InlineData("es-a2", ShardState.Unassigned, null, "es-b1", "books[0] on es-a2")]
    [InlineData("es-a1", ShardState.Unassigned, null, "es-b2", null)]
    [InlineData(null, ShardState.Unassigned, null, "es-b2", "may be on es-b2")]
    [InlineData(null, ShardState.Unassigned, null, "es-b1", null)]
    internal void Volumes_WithAShardsCopies_NeedAStartedOneThatStays(
        string? primary, ShardState state, string? replica, string downSlot, string? refusal)
    {
        ShardCopy[] copies =
        [
            new("books", 0, true, primary is null ? ShardState.Unassigned : ShardState.Started, primary, primary),
            new("books", 0, false, state, replica, replica),
        ];
        AssertRefusal(refusal, () => Change(TwoPerZone, OnePerZone).RequireCopies(Nodes(TwoPerZone, downSlot), copies));
    }

    [Theory]
    [InlineData("abd", "", null)]
    [InlineData("abd", "es-c1", null)]
    [InlineData("abd", "es-a1", "1 of 3 votes")]
    [InlineData("ade", "", "es-b1, es-c1 would no longer vote")]
    public void OtherZones_WithAMasterDown_NeedAMajorityThatRunsAndStays(string zones, string downSlot, string? refusal) => AssertRefusal(
        refusal,
        () => Change(OnePerZone, OnePerZone with { ZoneLetters = [.. zones.Select(zone => $"{zone}")] })
            .RequireQuorum(Nodes(OnePerZone, downSlot), VotingConfigOf(OnePerZone)));

    [Fact]
    public void KeptVolumes_Named_StayOnlyWhileAShardHasNoCopy()
    {
        AssertRefusal("add these slots back to the settings", () => Require(ShardState.Unassigned, null));
        AssertRefusal(null, () => Require(ShardState.Relocating, "es-a1"));

        static void Require(ShardState state, string? node) =>
            Change(TwoPerZone, OnePerZone).RequireCopies(Nodes(OnePerZone), [new("books", 0, true, state, node, node)]);
    }

    [Fact]
    public void Volume_Smaller_IsRefusedWithTheSettingThatKeepsIt()
    {
        AssertRefusal("--volume-size 900", Change(OnePerZone with { VolumeSize = 900 }, OnePerZone).RequireNoSmallerVolume);
        AssertRefusal("set \"masterVolumeSize\": 30 ", Change(Dedicated, Dedicated with { MasterVolumeSize = 29 }).RequireNoSmallerVolume);
        var group = OnePerZone with { NodeGroups = """{"data":{"PerZone":1,"VolumeSize":50}}""" };
        AssertRefusal("NodeGroups.data.VolumeSize to 900", Change(OnePerZone with { VolumeSize = 900 }, group).RequireNoSmallerVolume);
        AssertRefusal(null, Change(OnePerZone, TwoPerZone).RequireNoSmallerVolume);
    }

    [Fact]
    public void Volume_ThatIsReplaced_MayBeSmaller()
    {
        var change = Change(OnePerZone with { VolumeSize = 900 }, OnePerZone);
        AssertRefusal(null, (change with { Leaving = [.. change.Present.Keys] }).RequireNoSmallerVolume);
    }

    [Fact]
    public void Slots_WithoutAVote_DoNotMakeUpForMastersThatLeave() => AssertRefusal(
        "1 of 3 votes",
        () => (Change(TwoPerZone, TwoPerZone) with { Leaving = ["es-b1", "es-c1"] })
            .RequireQuorum(Nodes(TwoPerZone), VotingConfigOf(TwoPerZone)));

    [Fact]
    public void Shards_TooManyToName_AreCounted()
    {
        var copies = Enumerable.Range(0, 23).Select(shard => new ShardCopy("books", shard, true, ShardState.Started, "es-a2", "es-a2"));
        AssertRefusal("and 3 more", () => Change(TwoPerZone, OnePerZone).RequireCopies(Nodes(TwoPerZone), [.. copies]));
    }

    private static void AssertRefusal(string? refusal, Action rule)
    {
        if (refusal is null) rule();
        else Assert.Contains(refusal, $"{Assert.Throws<StageException>(rule)}", StringComparison.Ordinal);
    }

    private static SlotChange Change(InfraConfig from, InfraConfig to) => new(
        to, from.Slots.ToDictionary(slot => slot.Name, slot => slot.VolumeSize),
        [.. from.Slots.Select(slot => slot.Name).Except(to.Slots.Select(slot => slot.Name))]);

    private static NodeInfo[] Nodes(InfraConfig config, string downSlot = "") =>
    [
        .. config.Slots.Where(slot => slot.Name != downSlot)
            .Select(slot => new NodeInfo { Id = slot.Name, Name = slot.Name, Settings = new Dictionary<string, string>() }),
    ];

    private static Coordination VotingConfigOf(InfraConfig config) =>
        new("uuid", [.. config.Slots.Where(slot => slot.MasterEligible).Select(slot => slot.Name)], []);
}
