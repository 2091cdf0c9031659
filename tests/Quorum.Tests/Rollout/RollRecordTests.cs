using System.Collections.Immutable;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Planning;

namespace Quorum.Tests.Rollout;

/// <summary>What a roll remembers after each step, and what the next run takes over.</summary>
public sealed class RollRecordTests
{
    private const int A1 = 0, A2 = 1, B1 = 2, B2 = 3;

    private static readonly Goal Next = Make.Goal(3, 2), Other = Make.Goal(3, 2, revision: 3);
    private static readonly Observation Calm = Make.Calm(Next);
    private static readonly SlotSet ZoneB = SlotSet.Of(B1, B2);

    private static readonly ImmutableArray<NodeView?> Running =
        [.. Calm.Cluster.Nodes.Select(node => node!.Name == "es-b2" ? null : node with { Id = $"{node.Id}-abcdefgh" })];

    private static RollRecord Begun => Make.Calm(Next).Record;

    private static RollRecord Canary => Begun.Open(SlotSet.Of(A2)).CloseSet(Make.Now);

    private static RollRecord InZoneB => Canary.Open(ZoneB);

    private static RollRecord Measured => Canary with { Pace = new RollPace(1, TimeSpan.FromMinutes(2), 1, TimeSpan.Zero) };

    private static readonly Dictionary<string, (Func<RollRecord> Record, string Said)> Steps = new()
    {
        ["begun"] = (() => Begun, "Forward"),
        ["a set is opened"] = (() => Begun.Open(SlotSet.Of(A2)), "Forward, open es-a2, touched es-a2.1"),
        ["it is closed"] = (() => Canary, "Forward, touched es-a2.1, 1 done, canary"),
        ["the next is opened"] = (() => InZoneB, "Forward, open es-b1 es-b2, touched es-a2.1 es-b1.2 es-b2.2, 1 done, canary"),
        ["one that is touched is opened again"] = (() => Canary.Open(SlotSet.Of(A2)),
            "Forward, open es-a2, touched es-a2.1, 1 done, canary"),
        ["a slot of it is given up"] = (() => InZoneB.Release(SlotSet.Of(B1)), "Forward, touched es-a2.1 es-b2.2, 1 done, canary"),
        ["what an earlier set touched stays so"] = (() => Canary.Open(SlotSet.Of(A2, B1)).Release(SlotSet.Of(A2, B1)),
            "Forward, touched es-a2.1, 1 done, canary"),
        ["its nodes are noted"] = (() => InZoneB.Expect(ZoneB, Running),
            "Forward, open es-b1 es-b2, touched es-a2.1 es-b1.2 es-b2.2, 1 done, canary, nodes es-b1=n2-abc"),
        ["nodes noted before stay"] = (() => InZoneB.Expect(ZoneB, Running).Expect(ZoneB | SlotSet.Of(A1), Calm.Cluster.Nodes),
            "Forward, open es-b1 es-b2, touched es-a2.1 es-b1.2 es-b2.2, 1 done, canary, nodes es-a1=n0 es-b1=n2-abc es-b2=n3"),
        ["it is closed with its nodes and instances"] = (
            () => (InZoneB with { OpenSet = SlotSet.Of(B1) }).Expect(ZoneB, Calm.Cluster.Nodes).Replace(B1, "i-1", 6)
                .CloseSet(Make.Now.AddHours(1)),
            "Forward, touched es-a2.1 es-b1.2 es-b2.2, 2 done, canary, nodes es-b2=n3"),
        ["an instance is replaced"] = (() => Begun.Replace(B1, "i-1", 6).Replace(A2, "i-2", 6), "Forward, replaced es-a2=i-2 es-b1=i-1"),
        ["it turns back"] = (() => InZoneB.TurnBack("why"), "Back (why), touched es-a2.1 es-b1.2 es-b2.2, canary"),
        ["a set on the way back is closed"] = (() => Begun.TurnBack("why").CloseSet(Make.Now), "Back (why), 1 done"),
        ["it turns forward again"] = (() => InZoneB.TurnBack("why").Open(ZoneB).TurnForward(),
            "Forward, touched es-a2.1 es-b1.2 es-b2.2, canary"),

        ["the next run goes on"] = (() => After(InZoneB), "Forward, open es-b1 es-b2, touched es-a2.1 es-b1.2 es-b2.2, 1 done, canary"),
        ["with the instances that it ended"] = (() => After(Begun.Replace(B1, "i-1", 6)), "Forward, replaced es-b1=i-1"),
        ["after a halt too, and judges anew"] = (
            () => After(InZoneB.Replace(B1, "i-1", 6) with { End = RollEnd.Halted, EndReason = "why", Since = Make.Now.AddDays(-1) }),
            "Forward, open es-b1 es-b2, touched es-a2.1 es-b1.2 es-b2.2, 1 done, canary"),
        ["after a completed one it begins anew"] = (() => After(Measured with { End = RollEnd.Completed }), "Forward, last 2 min"),
        ["and keeps the pace of the one before"] = (
            () => After(Canary with { End = RollEnd.Completed, LastPace = Measured.Pace }), "Forward, last 2 min"),
        ["and an allocation setting, and nodes beside their data"] = (
            () => After(Begun.Expect(ZoneB, Running) with { End = RollEnd.Completed, AllocationSet = true }),
            "Forward, nodes es-b1=n2-abc, allocation"),
        ["after a superseded one slots that arrived stay touched"] = (
            () => After(Canary.Replace(A2, "i-1", 6) with { End = RollEnd.Superseded }, Arrived),
            "Forward, touched es-a2.1, 1 done, canary, replaced es-a2=i-1, es-a2 found 2"),
        ["and those that are down"] = (() => After(Canary with { End = RollEnd.Superseded }, s => s with { Desired = 0 }),
            "Forward, touched es-a2.1, 1 done, canary"),
        ["and no others"] = (() => After(Canary with { End = RollEnd.Superseded }), "Forward"),
        ["another goal begins anew"] = (() => After(InZoneB, goal: Other), "Forward"),
        ["and knows what was never proven"] = (() => After(InZoneB, Arrived, Other),
            "Forward, es-a2 found 2"),
        ["also when that roll halted"] = (() => After(InZoneB with { End = RollEnd.Halted }, Arrived, Other), "Forward, es-a2 found 2"),
        ["what others put there is what ran"] = (() => After(Begun.Open(ZoneB), Arrived, Other), "Forward, es-a2 ran 2"),
        ["also after two of them"] = (
            () => After(After(InZoneB, Arrived, Other) with { Touched = [] },
                Arrived, Next),
            "Forward, es-a2 found 2"),
        ["after a completed one what runs is proven"] = (
            () => After(InZoneB with { End = RollEnd.Completed }, Arrived, Other), "Forward, es-a2 ran 2"),
        ["a slot without a service has no way back"] = (() => After(null, s => s with { Exists = false }), "Forward, es-a2 ran nothing"),
    };

    public static TheoryData<string> Names => [.. Steps.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Record_AfterEachStep_SaysWhatIsToBeRemembered(string step) => Assert.Equal(Steps[step].Said, Say(Steps[step].Record()));

    [Fact]
    public void Record_NewOne_HasItsOwnIdTimeAndVersions()
    {
        var older = Running[A2]! with { Version = new(8, 16, 6) };
        var mixed = Calm.Cluster with { Nodes = Calm.Cluster.Nodes.SetItem(A1, null).SetItem(A2, older) };
        var record = RollRecords.For(null, Next, Calm.Ecs, mixed, Make.Now, 0.25);
        Assert.Equal(("20261124-080000-4000", Next.Fingerprint, Make.Now), (record.RollId, record.Fingerprint, record.Since));
        Assert.Equal(["8.17.2", "8.16.6"], record.Previous.Take(2).Select(previous => $"{previous!.Version}"));
        var again = RollRecords.For(Begun with { End = RollEnd.Halted, EndReason = "why" }, Next, Calm.Ecs, mixed, Make.Now.AddHours(1), 0);
        Assert.Equal((Begun.RollId, RollEnd.Running, "", Make.Now.AddHours(1)), (again.RollId, again.End, again.EndReason, again.Since));
    }

    /// <summary>Touched slots go back to what they ran, all others stay.</summary>
    [Fact]
    public void Back_FromANewVersion_LeadsToWhatRanBefore()
    {
        var newer = new Goal("q", Make.Goal(3, 1, version: "8.18.1").Slots.Select(slot => slot with { Digest = "sha256:1" }));
        var record = Make.Calm(newer).Record.Open(SlotSet.Of(1));
        var stays = newer.Slots.Select(slot => slot with { Target = null, Digest = "", Abandoned = slot.Target }).ToArray();
        stays[1] = stays[1] with { Target = Make.Arn("es-b1", 1), Version = new(8, 17, 2) };
        Assert.Equal(stays, newer.Back(record).Slots);
        var refresh = Make.Refresh(3, 1);
        Assert.All(refresh.Back(record).Slots, slot => Assert.Null(slot.Launch));
        Assert.True(new Goal("q", [refresh.Slots[0], newer.Slots[1]]).Refreshes);
    }

    [Fact]
    public void Goal_OfMoreSlotsThanASetHolds_IsRefused()
    {
        static RollSlot Slot(int number) => Next.Slots[0] with { Name = $"es-{number}" };
        var most = new Goal("q", Enumerable.Range(0, SlotSet.MaxSlots).Select(Slot));
        Assert.Equal((128, false), (most.All.Count, most.All.Contains(-1)));
        Assert.Throws<ArgumentException>(() => new Goal("q", Enumerable.Range(0, SlotSet.MaxSlots + 1).Select(Slot)));
    }

    [Theory]
    [InlineData("", SlotRoles.All, RollPhase.MasterEligible)]
    [InlineData("master,voting_only", SlotRoles.Master | SlotRoles.VotingOnly, RollPhase.MasterEligible)]
    [InlineData("data_content,data_hot", SlotRoles.Content | SlotRoles.Hot, RollPhase.OtherData)]
    [InlineData("data", SlotRoles.Data, RollPhase.OtherData)]
    [InlineData("data_hot,data_warm", SlotRoles.Hot | SlotRoles.Warm, RollPhase.Hot)]
    [InlineData("data_warm,data_cold", SlotRoles.Warm | SlotRoles.Cold, RollPhase.Warm)]
    [InlineData("data_cold,data_frozen", SlotRoles.Cold | SlotRoles.Frozen, RollPhase.Cold)]
    [InlineData("data_frozen", SlotRoles.Frozen, RollPhase.Frozen)]
    [InlineData("ingest,ml", SlotRoles.Other, RollPhase.NeitherDataNorMaster)]
    internal void Roles_ByTheirNames_SayWhenASlotIsRolled(string names, SlotRoles roles, RollPhase phase)
    {
        var parsed = Roles.Parse(names.Split(',', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal((roles, phase), (parsed, parsed.Phase()));
    }

    private static SlotService Arrived(SlotService service) => service with { TaskDefinition = Next.Slots[A2].Target };

    private static RollRecord After(RollRecord? found, Func<SlotService, SlotService>? a2 = null, Goal? goal = null) =>
        RollRecords.For(found, goal ?? Next, a2 is null ? Calm.Ecs : Calm.Ecs.With(A2, a2), Calm.Cluster, Make.Now, 0.5);

    private static string Say(RollRecord record)
    {
        var a2 = record.PreviousOf(A2);
        string[] parts =
        [
            record.BackReason.Length > 0 ? $"{record.Direction} ({record.BackReason})" : $"{record.Direction}",
            record.OpenSet.IsEmpty ? "" : $"open {string.Join(' ', Next.NamesOf(record.OpenSet))}",
            List("touched", record.Touched.Select(each => $"{Next.Slots[each.Slot].Name}.{each.Set}")),
            record.SetsDone == 0 ? "" : $"{record.SetsDone} done", record.CanaryDone == Make.Now ? "canary" : "",
            BySlot("replaced", record.Replaced), BySlot("nodes", record.Nodes), record.AllocationSet ? "allocation" : "",
            record.LastPace.IsKnown ? $"last {record.LastPace.DataTime.TotalMinutes} min" : "",
            a2 is null ? "es-a2 ran nothing" : a2.Found is { } found ? $"es-a2 found {found[^1]}" : "",
            a2?.TaskDefinition == Next.Slots[A2].Target ? "es-a2 ran 2" : "",
        ];
        return string.Join(", ", parts.Where(part => part.Length > 0));

        static string List(string what, IEnumerable<string> all) => all.Any() ? $"{what} {string.Join(' ', all)}" : "";
        static string BySlot(string what, ImmutableArray<string?> values) =>
            List(what, values.Index().Where(each => each.Item is not null).Select(each => $"{Next.Slots[each.Index].Name}={each.Item}"));
    }
}
