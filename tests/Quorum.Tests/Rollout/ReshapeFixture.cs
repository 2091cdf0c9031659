using System.Collections.Immutable;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Tests.Rollout;

/// <summary>
/// A green test cluster whose slots or roles are being changed. Each slot is written as <c>name:current roles>declared roles</c>. The roles
/// are m (master), d (data), h (hot and content) and w (warm). For example, <c>a1:md>d</c> is a slot in zone a that loses its master role,
/// <c>a2:d></c> is being removed, and <c>a3:>w</c> is new. Each disk has 100 GiB.
/// </summary>
internal sealed record ReshapeFixture
{
    public static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly ElasticsearchVersion RunningVersion = ElasticsearchVersion.Parse("8.17.2");

    /// <param name="slotSpecs">The slots, separated by spaces. A leading <c>*</c> creates the slot in each of the three zones.</param>
    public ReshapeFixture(string slotSpecs, string version = "8.17.2")
    {
        var slots = slotSpecs.Split(' ').SelectMany(slot => slot[0] == '*' ? "abc".Select(zone => zone + slot[1..]) : [slot])
            .Order(StringComparer.Ordinal).Select(slot => slot.Split(':', '>'))
            .Select(parts => (Name: parts[0], OldRoles: parts[1], NewRoles: parts[^1])).ToList();
        var planned = slots.ToLookup(slot => slot.NewRoles != "", slot =>
            new RollSlot(slot.Name, slot.Name[..1], RolesOf(slot.NewRoles), slot.NewRoles, "", ElasticsearchVersion.Parse(version)));
        Shape = new Shape(new Goal("q", planned[true]), planned[false], slots.ToDictionary(slot => slot.Name, _ => 100L << 30));
        Services = [.. slots.Select(slot => slot.OldRoles == "" ? SlotService.Absent : Service(slot.OldRoles))];
        var masters = Shape.Goal.All.Where(slot => slots[slot].OldRoles.Contains('m', StringComparison.Ordinal));
        Cluster = new ClusterSnapshot
        {
            At = Now,
            Health = HealthStatus.Green,
            Nodes =
            [
                .. slots.Select(slot =>
                    slot.OldRoles == "" ? null : new NodeView(slot.Name, slot.Name, "", RunningVersion, RolesOf(slot.OldRoles), 0))
            ],
            Joined = Shape.Goal.All.Where(slot => slots[slot].OldRoles != ""),
            Voters = masters,
        };
    }

    public Shape Shape { get; }

    public ImmutableArray<SlotService> Services { get; init; }

    public ClusterSnapshot Cluster { get; init; }

    public Policy Policy { get; init; } = Policy.Default;

    public RollMemory Memory { get; init; } = new() { StartedAt = Now, LastActionAt = Now };

    public bool HasRolled { get; init; } = true;

    public bool HasRevived { get; init; }

    public bool HasPassedRefusals { get; init; }

    public string? BootstrappedUuid { get; init; } = "uuid";

    public string? EcsReadError { get; init; }

    public ReshapeView View =>
        new(Shape, Policy, Now, EcsReadError is null ? new(Now, Services) : EcsSnapshot.Unreadable(EcsReadError, Services.Length), Cluster,
            BootstrappedUuid, Memory)
        {
            HasRolled = HasRolled,
            HasRevived = HasRevived,
            HasPassedPreflight = HasPassedRefusals,
            WithLeftoverFiles = new LeftoverShardFiles(Shape.Staying - Shape.Goal.Data).Track(Cluster),
        };

    public ReshapePlan Plan(DrainPace lastDrain = default) => ReshapePlan.Of(Shape, new(Now, Services), Cluster, Policy, lastDrain);

    public SlotSet Slots(string names) => SlotSet.Of(names.Split(' ').Select(Shape.Goal.IndexOf));

    public ReshapeFixture With(Func<ClusterSnapshot, ClusterSnapshot> change) => this with { Cluster = change(Cluster) };

    /// <param name="copySlots">The slots that hold the shard's copies. A <c>-</c> means an unassigned copy.</param>
    public ReshapeFixture Shard(
        string copySlots, long gib = 1, SlotRoles tier = SlotRoles.Content, int? minCopies = null, string? movesTo = null)
    {
        var copies = copySlots.Split(' ').Select((name, number) => new CopyView(
            Shape.Goal.IndexOf(name), number == 0, name == "-" ? CopyState.Unassigned : CopyState.Started, true)).ToArray();
        if (movesTo is not null) copies[0] = copies[0] with { State = CopyState.Relocating, Target = Shape.Goal.IndexOf(movesTo) };
        var shard = new ShardView("logs", Cluster.Shards.Length, [.. copies])
        {
            Bytes = gib << 30,
            Tiers = [tier],
            LeastCopies = minCopies
        };
        var health = shard.Started.IsEmpty ? HealthStatus.Red : shard.Unassigned > 0 ? HealthStatus.Yellow : Cluster.Health;
        return With(cluster => cluster with { Shards = cluster.Shards.Add(shard), Health = health });
    }

    public ReshapeFixture WithShutdownRecord(string names, string? reason = null) => With(cluster => cluster with
    {
        ShutdownRecords =
        [
            .. names.Split(' ')
                .Select(name => new ShutdownRecord(name, IndexOf(name), "remove", reason ?? RemovalMarks.ShutdownReasonFor(name)))
        ],
    });

    public ReshapeFixture WithExcludedNames(string names) =>
        With(cluster => cluster with { StuckSettings = [$"cluster.routing.allocation.exclude._name={names}"] });

    public ReshapeFixture WithVotingExclusion(string names) => With(cluster => cluster with { VotingExclusions = [.. names.Split(',')] });

    public ReshapeFixture Voters(string names) => With(cluster => cluster with { Voters = Slots(names) });

    public ReshapeFixture WithMaster(string name) => With(cluster => cluster with { ElectedMaster = Slots(name).First });

    public ReshapeFixture Down(string name) => WithService(name, service => service with { LiveTasks = 0, Task = null }).With(cluster =>
        cluster with { Joined = cluster.Joined - Slots(name), Nodes = cluster.Nodes.SetItem(Slots(name).First, null) });

    public ReshapeFixture Stopping(string name) => WithService(name, service => service with { Desired = 0 });

    public ReshapeFixture Stopped(string name) => Down(name).Stopping(name);

    /// <summary>Takes the slot down and marks its ECS deployment as failed.</summary>
    public ReshapeFixture Failed(string name) => Down(name).WithService(name, service => service with { Rollout = RolloutState.Failed });

    public ReshapeFixture Crashing(string name) =>
        Down(name).WithService(name, service => service with { FailedTasks = Policy.MaxFailedTasks });

    public ReshapeFixture Unreadable() => this with
    {
        Cluster = Cluster with { Unread = "503", Joined = SlotSet.Empty },
        Memory = Memory with { StartedAt = Now.AddMinutes(-5), UnreadSince = Now.AddMinutes(-5) },
    };

    public ReshapeFixture AfterWaiting(string rule, int minutes) =>
        this with { Memory = Memory with { Waiting = new(WaitFor.Rule, rule), WaitingSince = Now.AddMinutes(-minutes) } };

    private int IndexOf(string name) => Shape.Goal.IndexOf(name);

    private ReshapeFixture WithService(string name, Func<SlotService, SlotService> change) =>
        this with { Services = Services.SetItem(Slots(name).First, change(Services[Slots(name).First])) };

    private static SlotService Service(string roles) => new()
    {
        Exists = true,
        TaskDefinition = roles,
        Roles = RolesOf(roles),
        Desired = 1,
        LiveTasks = 1,
        Task = new TaskView("task", roles, "", TaskPhase.Running, TaskHealth.Healthy, Now, null),
    };

    private static SlotRoles RolesOf(string letters) => letters.Aggregate(SlotRoles.None, (roles, letter) => roles | letter switch
    {
        'm' => SlotRoles.Master,
        'd' => SlotRoles.Data,
        'h' => SlotRoles.Hot | SlotRoles.Content,
        'w' => SlotRoles.Warm,
        _ => SlotRoles.Other,
    });
}
