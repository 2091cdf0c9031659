using System.Collections.Immutable;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Planning;

namespace Quorum.Rollout;

internal enum RollDirection { Forward, Back }

internal enum RollEnd { Running, Completed, RolledBack, Halted, Superseded }

/// <summary>What a slot ran when the roll began, which is what the way back leads to.</summary>
/// <param name="Found">
/// What was found when it began, if that is something else: the revision of an unfinished roll, never proven and so nothing to go back to.
/// </param>
internal sealed record PreviousRevision(string TaskDefinition, ElasticsearchVersion Version, string? Found = null);

/// <summary>
/// All that a roll must remember and cannot re-read from ECS and Elasticsearch; kept in the roll store, so that any runner can go on.
/// </summary>
internal sealed record RollRecord
{
    /// <summary>How every shutdown record of ours begins; the roll id follows.</summary>
    public const string ReasonPrefix = "quorum:";

    /// <summary>The setting that <see cref="AllocationSet"/> stands for.</summary>
    public static readonly SettingValue Restriction = new(Rules.DisablingSettings.Enable, "primaries", SettingSource.Persistent);

    /// <summary>Characters of a node's id that tell it from any other of a cluster; a set of 30 must fit into the record.</summary>
    private const int NodeIdLength = 6;

    public required string RollId { get; init; }

    /// <summary>Identifies the goal: a runner with another goal begins a roll of its own.</summary>
    public required string Fingerprint { get; init; }

    public RollDirection Direction { get; init; }

    /// <summary>Why it turned back; empty while it goes forward.</summary>
    public string BackReason { get; init; } = "";

    /// <summary>Start of this attempt. Stops before it were judged by an earlier attempt.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>By slot; null when the slot had no service.</summary>
    public ImmutableArray<PreviousRevision?> Previous { get; init; } = [];

    /// <summary>By slot: the number of the revision that this roll or an earlier one chose. Null when it is not known.</summary>
    internal ImmutableArray<string?> Intended { get; init; } = [];

    /// <summary>Slots in the order they were taken down; <see cref="SlotTouch.Set"/> numbers the sets from 1.</summary>
    public ImmutableArray<SlotTouch> Touched
    {
        get;
        init => (field, TouchedSlots) = (value, SlotSet.Of(value.Select(touch => touch.Slot)));
    } = [];

    public SlotSet TouchedSlots { get; init; }

    /// <summary>The set chosen and not yet finished. Written before anything is done to its slots.</summary>
    public SlotSet OpenSet { get; init; }

    /// <summary>
    /// By slot: the instance that this roll ended, or is going to end, for the open set; null for none. Written before it is done.
    /// </summary>
    public ImmutableArray<string?> Replaced { get; init; } = [];

    /// <summary>Sets finished on the way <see cref="Direction"/>.</summary>
    public int SetsDone { get; init; }

    /// <summary>When the canary was back and the cluster recovered.</summary>
    public DateTimeOffset? CanaryDone { get; init; }

    /// <summary>
    /// By slot of the open set: how the id of its node begins, which must come back. Kept for slots of a roll that halted: what they run
    /// now may be beside their data. Null where nothing is expected.
    /// </summary>
    public ImmutableArray<string?> Nodes { get; init; } = [];

    /// <summary>
    /// By slot of the open set, and kept like <see cref="Nodes"/>: keys of the allocation filters that must still admit it when it is
    /// back, joined by commas. Empty when no slot has any.
    /// </summary>
    internal ImmutableArray<string?> Held
    {
        get;
        init => field = value.Any(keys => keys is not null) ? value : [];
    } = [];

    /// <summary>This pipeline set <c>cluster.routing.allocation.enable: primaries</c>.</summary>
    public bool AllocationSet { get; init; }

    /// <summary>
    /// A slot gets other master or data roles. No roll takes that back: the slot may have copies or a vote by then that it cannot keep.
    /// </summary>
    public bool ChangesRoles { get; init; }

    /// <summary>What this roll's sets took so far.</summary>
    public RollPace Pace { get; init; }

    /// <summary>What the sets of the last roll that measured any took: a forecast for the first set.</summary>
    public RollPace LastPace { get; init; }

    public RollEnd End { get; init; }

    public string EndReason { get; init; } = "";

    /// <summary>Text for the reason field of our shutdown records.</summary>
    public string Reason => ReasonPrefix + RollId;

    public PreviousRevision? PreviousOf(int slot) => slot < Previous.Length ? Previous[slot] : null;

    public string? ReplacedOf(int slot) => slot < Replaced.Length ? Replaced[slot] : null;

    public string? NodeOf(int slot) => slot < Nodes.Length ? Nodes[slot] : null;

    internal string[] HeldBy(int slot) => Held.ElementAtOrDefault(slot)?.Split(',') ?? [];

    /// <summary>Returns the next <see cref="Intended"/>. A slot without a target keeps its revision, unless that is foreign.</summary>
    internal static ImmutableArray<string?> IntendedAfter(RollRecord? last, Goal goal, EcsSnapshot ecs) =>
    [
        .. from slot in goal.All.AsEnumerable()
           let running = ecs.Slots[slot].TaskDefinition
           let kept = running is null || last?.Explains(slot, running) != false ? running : last.Intended[slot]
           select (goal.Slots[slot].Target ?? kept)?.Split(':')[^1],
    ];

    /// <summary>Returns false if somebody other than Quorum must have given this revision of its family to the slot.</summary>
    internal bool Explains(int slot, string revision)
    {
        if (Intended.ElementAtOrDefault(slot) is not { } intended || revision.Split(':')[^1] == intended) return true;

        return End != RollEnd.Completed && (revision == PreviousOf(slot)?.TaskDefinition || revision == PreviousOf(slot)?.Found);
    }

    /// <summary>Some slot changes its Elasticsearch version: there is no way back for its data path.</summary>
    public bool ChangesVersion(Goal goal) => !goal.All.All(slot =>
        !goal.Slots[slot].Version.IsKnown
        || PreviousOf(slot) is not { Version.IsKnown: true } previous
        || previous.Version == goal.Slots[slot].Version);

    public int LastSet => Touched.Length == 0 ? 0 : Touched[^1].Set;

    /// <summary>Opens a set: from here on its slots count as touched.</summary>
    public RollRecord Open(SlotSet set)
    {
        var (touched, number) = (Touched.ToBuilder(), LastSet + 1);
        foreach (var slot in set - TouchedSlots) touched.Add(new SlotTouch(slot, number));
        return this with { OpenSet = set, Touched = touched.ToImmutable() };
    }

    /// <summary>Notes which nodes must come back, unless an earlier roll left that open.</summary>
    public RollRecord Expect(SlotSet set, ImmutableArray<NodeView?> running)
    {
        var nodes = running.Select((node, slot) =>
            NodeOf(slot) ?? (set.Contains(slot) && node is not null ? node.Id[..Math.Min(NodeIdLength, node.Id.Length)] : null));
        return this with { Nodes = [.. nodes] };
    }

    /// <summary>Expects any node of a slot whose data is gone on purpose.</summary>
    internal RollRecord WithoutNodeOf(int slot) => this with { Nodes = [.. Nodes.Select((node, index) => index == slot ? null : node)] };

    /// <summary>Notes the filters under which the set's slots hold their shards.</summary>
    internal RollRecord Holding(SlotSet set, ClusterSnapshot cluster) => this with
    {
        Held =
        [
            .. from slot in Enumerable.Range(0, cluster.Nodes.Length)
               let now = set.Contains(slot) ? Rules.ShardRules.AllowingFilters(cluster, slot).Select(each => each.Filter.Key) : []
               let keys = string.Join(',', HeldBy(slot).Union(now))
               select keys.Length > 0 ? keys : null,
        ],
    };

    /// <summary>Notes an instance before it is ended, so that the one that comes in its place is not taken for it.</summary>
    public RollRecord Replace(int slot, string instance, int slots) =>
        this with { Replaced = (Replaced.IsEmpty ? [.. new string?[slots]] : Replaced).SetItem(slot, instance) };

    /// <summary>Gives a set up before any of its slots was stopped: they count as untouched again.</summary>
    public RollRecord Release(SlotSet set)
    {
        var number = LastSet;
        var touched = Touched.RemoveAll(touch => touch.Set == number && set.Contains(touch.Slot));
        return this with { OpenSet = SlotSet.Empty, Touched = touched };
    }

    public RollRecord CloseSet(DateTimeOffset now) =>
        this with
        {
            OpenSet = SlotSet.Empty,
            Replaced = [],
            Nodes = [.. Nodes.Select((node, slot) => OpenSet.Contains(slot) ? null : node)],
            Held = [.. Held.Select((keys, slot) => OpenSet.Contains(slot) ? null : keys)],
            SetsDone = SetsDone + 1,
            CanaryDone = CanaryDone ?? (Direction == RollDirection.Forward ? now : null),
        };

    public RollRecord TurnForward() => this with { Direction = RollDirection.Forward, BackReason = "", OpenSet = SlotSet.Empty };

    public RollRecord TurnBack(string reason) =>
        this with { Direction = RollDirection.Back, BackReason = reason, OpenSet = SlotSet.Empty, SetsDone = 0 };
}

internal readonly record struct SlotTouch(int Slot, int Set);
