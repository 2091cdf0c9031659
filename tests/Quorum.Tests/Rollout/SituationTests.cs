using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Planning;

namespace Quorum.Tests.Rollout;

/// <summary>Situations of a roll and what is decided in each, beside the ones in which it is decided otherwise.</summary>
public sealed class SituationTests
{
    private const int A1 = 0, A2 = 1;
    private const string All = "es-a1, es-a2, es-b1, es-b2, es-c1, es-c2";

    /// <summary>Every slot is to be changed; none is; as both, with another Elasticsearch version.</summary>
    private static readonly Goal Older = Make.Goal(3, 2, version: "8.16.6"),
        Tiered = Make.Goal(3, 2, version: "8.18.1", roles: name =>
            name[^1] == '1' ? SlotRoles.Master : name == "es-b2" ? SlotRoles.Data : SlotRoles.Hot),
        Warm = Make.Goal(3, 2, version: "8.18.1", roles: name =>
            name[^1] == '1' ? SlotRoles.Master : name == "es-b2" ? SlotRoles.Warm : SlotRoles.Hot),
        Dedicated = Make.Goal(3, 2, roles: name => name[^1] == '1' ? SlotRoles.Master : SlotRoles.Data),
        Next = Make.Goal(3, 2), Same = Make.Goal(3, 2, revision: 1),
        Refresh = Make.Refresh(3, 2), Newer = Make.Goal(3, 2, version: "8.18.1"), Arrived = Make.Goal(3, 2, revision: 1, version: "8.18.1");

    private static readonly ServiceWrite Ours = new(Next.Slots[A2].Target, 1, "d0", Make.Now.AddMinutes(-1));

    private static Change Slot(int slot, Func<SlotService, SlotService> change) => o => o with { Ecs = o.Ecs.With(slot, change) };

    private static Change Cluster(Func<ClusterSnapshot, ClusterSnapshot> change) => o => o with { Cluster = change(o.Cluster) };

    private static Change Record(Func<RollRecord, RollRecord> change) => o => o with { Record = change(o.Record) };

    private static Change Memory(Func<RollMemory, RollMemory> change) => o => o with { Memory = change(o.Memory) };

    private static readonly Change
        Unformed = o => o with { Bootstrapped = null },
        Unread = Cluster(c => ClusterSnapshot.Unreachable(c.At, "no master", 6)),
        UnreadForLong = Unread + Memory(m => m with { UnreadSince = Make.Now.AddMinutes(-5) }),
        A2Absent = Slot(A2, _ => SlotService.Absent),
        A2Gone = Cluster(c => c with { Joined = c.Joined - SlotSet.Of(A2), Nodes = c.Nodes.SetItem(A2, null) }),
        A2Down = A2Gone + Slot(A2, s => s with { Desired = 0, Task = null, LiveTasks = 0 }),
        A2Stopping = Slot(A2, s => s with { Desired = 0, Task = s.Task! with { Phase = TaskPhase.Stopping, StoppingAt = Make.Now } }),
        A2Failed = A2Gone + Slot(A2, s => s with { FailedTasks = 2, Task = null, LiveTasks = 0 }),
        A2New = Runs(A2, Next),
        A2Tried = Memory(m => m with { Writes = [null, Ours with { TaskDefinition = Same.Slots[A2].Target }] }),
        A2Opened = Record(r => r.Open(SlotSet.Of(A2))),
        Back = Record(r => r.TurnBack("tested")),
        EcsUnread = o => o with { Ecs = o.Ecs with { Unread = "throttled" } },
        ReadLongAgo = Cluster(c => c with { At = Make.Now.AddSeconds(-31) }),
        EcsReadLongAgo = o => o with { Ecs = o.Ecs with { At = Make.Now.AddMinutes(-1) } },
        Yellow = Cluster(c => c with { Health = HealthStatus.Yellow }),
        Marked = Cluster(c => c with { ShutdownRecords = [new ShutdownRecord("n1", A2, "RESTART", "quorum:x")] }),
        Flushed = Memory(m => m with { FlushedAt = Make.Now }),
        Ready = A2Opened + Marked + Flushed,
        B1Gone = Cluster(c => c with { Joined = c.Joined - SlotSet.Of(2), Nodes = c.Nodes.SetItem(2, null) }),
        B1Down = B1Gone + Slot(2, s => s with { Desired = 0, Task = null, LiveTasks = 0 }),
        NoMaster = Cluster(c => c with { ElectedMaster = -1 }),
        MixedVersions = Cluster(c => c with
        {
            Nodes = [.. c.Nodes.Select((node, slot) => slot == A2 ? node : node! with { Version = new(8, 16, 6) })],
        }),
        Unassigned = Cluster(c => c with
        {
            Health = HealthStatus.Yellow,
            Shards = [new("logs", 1, [new(A2, true, CopyState.Started, true), new(-1, false, CopyState.Unassigned, false)])],
        }),
        NoAction = Memory(m => m with { LastActionAt = Make.Now.AddHours(-4) }),
        Alone = Cluster(c => c with
        {
            Joined = SlotSet.Of(A1, A2),
            Nodes = [.. c.Nodes.Select((node, slot) => slot > A2 ? null : node)],
        }),
        Recently = Memory(m => m with { OpenedAt = Make.Now.AddMinutes(-1) }),
        Overdue = Memory(m => m with { Overdue = SlotSet.Of(A2) }),
        Young = Cluster(c => c with { Nodes = c.Nodes.SetItem(A2, c.Nodes[A2]! with { StartedAt = Make.Now.AddSeconds(-10) }) }),
        SetDone = Record(r => r with { SetsDone = 1, CanaryDone = Make.Now }),
        Beside = Record(r => r with { Nodes = [null, null, null, "another", null, null] }),
        Healthy = All6(s => s with { Task = s.Task! with { Health = TaskHealth.Healthy } }),
        Dead = o => o with { Ecs = o.Ecs with { Slots = [.. o.Ecs.Slots.Select(s => s with { Task = null, LiveTasks = 0 })] } };

    private static Change All6(Func<SlotService, SlotService> change) =>
        o => o with { Ecs = o.Ecs with { Slots = [.. o.Ecs.Slots.Select(change)] } };

    private static Change Wrote(string? revision, int desired, string? deployment, int secondsAgo) => Memory(m =>
        m with { Writes = [null, new ServiceWrite(revision, desired, deployment, Make.Now.AddSeconds(-secondsAgo))] });

    private static Change WaitingFor(WaitFor what, string why, int minutes) =>
        Memory(m => m with { Waiting = new WaitKey(what, why), WaitingSince = Make.Now.AddMinutes(-minutes) });

    private delegate Observation Change(Observation seen);

    /// <summary>What stands in brackets behind a situation's name is another policy than the usual one.</summary>
    private static readonly Dictionary<string, Policy> Policies = new()
    {
        ["allocation setting"] = Make.Quick with { Suppression = SuppressionMode.AllocationSetting },
        ["balancer"] = Make.Quick with { BalancerDrain = TimeSpan.FromMinutes(1) },
        ["balancer, allocation setting"] = Make.Quick with
        {
            BalancerDrain = TimeSpan.FromMinutes(1),
            Suppression = SuppressionMode.AllocationSetting,
        },
        ["ECS alone"] = Make.Quick with { EcsAlone = true },
        ["no canary"] = Make.Quick with { Canary = false },
        ["one at a time"] = Make.Quick with { MaxSetSize = 1 },
        ["downgrade allowed"] = Make.Quick with { AllowVersions = ["downgrade"] },
        ["same-cluster skipped"] = Make.Quick with { SkipRules = ["same-cluster"] },
    };

    private static Policy PolicyOf(string situation) =>
        situation.EndsWith(']') ? Policies[situation[(situation.IndexOf('[', StringComparison.Ordinal) + 1)..^1]] : Make.Quick;

    public static TheoryData<string, string> Rows => [.. Situations.Select(each => (each.Key, each.Value.Decided))];

    /// <summary>es-a2 went first, then zone b; both are to go back.</summary>
    private static readonly RollRecord TwoSets =
        Make.Calm(Next).Record.Open(SlotSet.Of(A2)).CloseSet(Make.Now).Open(SlotSet.Of(2, 3)).CloseSet(Make.Now).TurnBack("tested");

    private static readonly Goal WayBack = Next.Back(TwoSets);

    private static readonly Change WentThere = Record(_ => TwoSets) + Runs(A2, Next) + Runs(2, Next) + Runs(3, Next);

    private static readonly Dictionary<string, (Goal Goal, Change? Seen, string Decided)> Situations = new()
    {
        // Slots that join, but cannot take their shards.
        ["a copy failed on the canary"] = (Next, A2New + A2Opened + FailedOn(A2), "Retry es-a2"),
        ["a copy failed, and nothing is to do"] = (Same, FailedOn(A2), "Complete"),
        ["a copy failed, tried again just now"] = (Next, A2New + A2Opened + FailedOn(A2) + Retried(14), "Wait Recovery keeps-shards es-a2"),
        ["a copy failed again"] = (Next, A2New + A2Opened + FailedOn(A2) + Retried(15), "TurnBack keeps-shards es-a2"),
        ["a copy failed again, on a new version"] = (Newer, A2New + A2Opened + FailedOn(A2) + Retried(15), "Halt keeps-shards es-a2"),
        ["a copy failed again, on a slot with other roles"] = (Next,
            A2New + A2Opened + FailedOn(A2) + Retried(15) + Record(r => r with { ChangesRoles = true }), "Halt keeps-shards es-a2"),
        ["a copy failed again, on an untouched slot"] = (Next, A2New + FailedOn(A2) + Retried(15), "Halt keeps-shards es-a2"),
        ["a copy failed again, on an outdated master"] = (Next, FailedOn(A1) + Retried(15), "OpenSet es-a1"),
        ["a copy failed again, while another slot recovers"] = (Next, A2New + A2Opened + FailedOn(3) + Retried(15), "CloseSet es-a2"),
        ["a copy failed again, at the end of the way back"] = (Same, A2Opened + Back + FailedOn(A2) + Retried(15),
            "Halt keeps-shards es-a2"),
        ["on the way back, the slot on which a copy failed first"] = (WayBack, WentThere + FailedOn(A2) + Retried(15), "OpenSet es-a2"),
        ["on the way back, yellow and nothing moves"] = (WayBack, WentThere + Unassigned + Moved(15), "OpenSet es-b1, es-b2"),
        ["on the way back, yellow and something moved just now"] = (WayBack, WentThere + Unassigned + Moved(14),
            "Wait Rule green es-b1, es-b2"),
        ["green, and the canary has another attribute"] = (Next, HeldInOldBox + A2New + Box("new"), "TurnBack keeps-shards es-a2"),
        ["green, and the canary has the same attribute"] = (Next, HeldInOldBox + A2New, "CloseSet es-a2"),
        ["the next revision has another attribute"] = (Planned("new"), HeldInOldBox, "Wait Rule keeps-shards es-a2"),
        ["the next revision has an attribute that only the node knows"] = (Planned(null), HeldInOldBox, "Prepare es-a2"),

        // The first deployment: there is no data yet.
        ["first: whole and green"] = (Same, Unformed, $"MarkBootstrapped {All}"),
        ["first: yellow"] = (Same, Unformed + Yellow, "Wait Formation not-formed"),
        ["first: no cluster uuid yet"] = (Same, Unformed + Cluster(c => c with { ClusterUuid = "" }), "Wait Formation not-formed"),
        ["first: no master"] = (Same, Unformed + Cluster(c => c with { ElectedMaster = -1 }), "Wait Formation not-formed"),
        ["first: a node is not in it"] = (Same, Unformed + A2Gone, "Wait Formation not-formed es-a2"),
        ["first: a service is missing"] = (Same, Unformed + A2Gone + A2Absent, "Create es-a2"),
        ["first: a slot was stopped"] = (Same, Unformed + A2Down, "Start es-a2"),
        ["first: a slot is stopping"] = (Same, Unformed + A2Gone + A2Stopping, "Wait TaskStopped es-a2"),
        ["first: a slot failed in an earlier run"] = (Same, Unformed + A2Failed, "Stop es-a2"),
        ["first: a slot failed in this run"] = (Same, Unformed + A2Failed + A2Tried, "Halt not-formed es-a2"),
        ["first: formed unnoted, another goal"] = (Next, Unformed + Yellow, "Wait Rule green es-a2, es-b2, es-c2"),
        ["first: the same, a master is away"] = (Next, Unformed + Cluster(c => c with { Joined = c.Joined - SlotSet.Of(2) }),
            "Wait Formation not-formed es-b1"),
        ["first: nothing ran, another goal"] = (Next, Unformed + Unread + Dead, $"Stop {All}"),
        ["first: nothing ran, the same goal"] = (Same, Unformed + Unread + Dead, $"Wait Formation not-formed {All}"),
        ["first: one is healthy, another goal"] = (Next, Unformed + Unread + Dead + Slot(A1, s =>
            s with { Task = new TaskView("t", "", "", TaskPhase.Starting, TaskHealth.Healthy, null, null) }),
            $"Wait Formation not-formed {All}"),

        // What was read may not be how things are.
        ["ECS unread"] = (Next, EcsUnread, "Wait Reading ecs-unreadable"),
        ["ECS unread for long"] = (Next, EcsUnread + WaitingFor(WaitFor.Reading, "ecs-unreadable", 11), "Halt ecs-unreadable"),
        ["resumed just now"] = (Next, Memory(m => m with { Resumed = true }), "Wait Settling"),
        ["resumed a while ago"] = (Next, Memory(m => m with { Resumed = true, StartedAt = Make.Now.AddMinutes(-1) }), "OpenSet es-a2"),
        ["own write not visible yet"] = (Next, Memory(m => m with { Writes = [null, Ours with { At = Make.Now }] }), "Wait Settling es-a2"),
        ["own deployment not visible yet"] = (Next,
            A2New + Memory(m => m with { Writes = [null, Ours with { Deployment = "d9", At = Make.Now }] }), "Wait Settling es-a2"),
        ["own deployment taken back"] = (Next, Memory(m => m with { Writes = [null, Ours with { Deployment = "d9" }] }),
            "Superseded other-revision es-a2"),
        ["Elasticsearch unread, no slot to do"] = (Same, Unread, $"Wait Join elasticsearch-unreadable {All}"),
        ["Elasticsearch unread, slots to do"] = (Next, Unread, "Wait Reading elasticsearch-unreadable"),

        // Slots that are down.
        ["stopped by others"] = (Next, A2Down, "OpenSet es-a2"),
        ["stopped by this roll"] = (Next, A2Down + A2Opened, "Start es-a2"),
        ["stopped by this roll, Elasticsearch unread"] = (Next, A2Down + A2Opened + Unread, "Start es-a2"),
        ["stopped by others, on the way back"] = (Next, A2Down + Back, "Start es-a2"),
        ["stopping"] = (Next, A2Opened + A2Stopping, "Wait TaskStopped es-a2"),
        ["stopping for 6 minutes"] = (Next, A2Opened + Stopping(6), "Wait TaskStopped es-a2"),
        ["stopping for 8 minutes"] = (Next, A2Opened + Stopping(8) + StartedBefore(8), "Halt stop-stuck es-a2"),
        ["stopping for 8 minutes, a new run"] = (Next, A2Opened + Stopping(8), "Wait TaskStopped es-a2"),
        ["stopping for 8 minutes, a new run, no agent"] =
            (Next, A2Opened + Stopping(8) + Slot(A2, s => s with { InstanceReady = false }), "Halt stop-stuck es-a2"),
        ["no service"] = (Next, A2Gone + A2Absent, "Create es-a2"),
        ["no service, a new version comes first"] = (Newer, A2Gone + A2Absent, "OpenSet es-b2"),
        ["no service, a new version has come"] = (Arrived, A2Gone + A2Absent, "Create es-a2"),
        ["no service, a new version, unread"] = (Newer, Unread + A2Absent, "Create es-a2"),
        ["starting, by this roll"] = (Next, A2Gone + A2New + A2Opened, "Wait Join es-a2"),
        ["starting, not by this roll"] = (Next, A2Gone + A2New, "Wait Join slot-not-up es-a2"),

        // Slots that do not come back.
        ["failed before this run"] = (Same, A2Failed + A2Opened, "Stop es-a2"),
        ["failed, on the way back"] = (Same, A2Failed + A2Opened + A2Tried + Back, "Halt rollback-failed es-a2"),
        ["failed, and is new"] = (Same, A2Failed + A2Opened + A2Tried + Record(r => r with { Previous = [] }),
            "Halt new-slot-failed es-a2"),
        ["failed, not touched by this roll"] = (Same, A2Failed + A2Tried, "Wait Join slot-not-up es-a2"),
        ["failed, Elasticsearch unread just now"] = (Same, A2Failed + A2Opened + Unread, "Wait Join elasticsearch-unreadable es-a2"),
        ["failed, Elasticsearch unread for long"] = (Same, A2Failed + A2Opened + UnreadForLong, "Stop es-a2"),
        ["failed, older than all others, on the way back"] = (Newer, OldAmongNew + Back, "Halt old-among-new es-a2"),
        ["failed, older than all others"] = (Newer, OldAmongNew, "Wait Join slot-not-up es-a2"),
        ["failed, of an unknown version, on the way back"] = (Newer, OldAmongNew + Back + Slot(A2, s => s with { Version = default }),
            "Wait Join slot-not-up es-a2"),
        ["failed, older than all others but one, on the way back"] = (Newer, OldAmongNew + Back + Cluster(c =>
            c with { Nodes = c.Nodes.SetItem(A1, c.Nodes[A1]! with { Version = new(8, 17, 2) }) }), "Wait Join slot-not-up es-a2"),
        ["failed, no instance"] = (Same, A2Failed + A2Opened + Slot(A2, s => s with { InstanceReady = false }),
            "Wait Join instance-lost es-a2"),

        ["failed with a version that is not the one before"] = (Newer,
            A2New + A2Failed + A2Opened + Memory(m => m with { Writes = [null, Ours] }),
            "Halt version-cannot-go-back es-a2"),
        // A registry was down, and each later run halted at once.
        ["given up by an earlier run, and started once more"] = (Next, A2New + A2Failed + A2Opened, "Stop es-a2"),
        ["given up by an earlier run, Elasticsearch unread just now"] = (Next, A2New + A2Failed + A2Opened + Unread,
            "Wait Join elasticsearch-unreadable es-a2"),
        // One of three voters was down with the broken revision, one was healthy, and the third was stopped.
        ["one comes back, one failed once, unread just now"] = (Next, Unread + OneComesBack, "Wait Join elasticsearch-unreadable es-c2"),
        ["one comes back, one failed once, unread for long"] = (Next, UnreadForLong + OneComesBack, "OpenSet es-a1, es-c2"),
        ["slots of two zones failed, unread for long"] = (Next, A2Failed + UnreadForLong
            + Slot(2, s => s with { FailedTasks = 2, Task = null, LiveTasks = 0 }), "OpenSet es-a2, es-b1"),
        // An old node is refused by new ones, and the open set waited for a green that needed it.
        ["a set recovers, an old one cannot come back"] = (Newer, Runs(A1, Newer) + Yellow + A2Failed + Record(r => r.Open(SlotSet.Of(A1))),
            "OpenSet es-a1, es-a2"),
        // Somebody's deployment was stopping it, and a voter of another zone was stopped beside it.
        ["others are stopping one"] = (Next, Slot(2, s => s with { Task = s.Task! with { Phase = TaskPhase.Stopping } }), "OpenSet es-b2"),
        // With room for two, the next task began before the old one was killed.
        ["the old task ended after the next began"] = (Same, Slot(A2, s => s with { LastStop = Ended(-23) }), "Complete"),

        // The open set, and the next one.
        ["slots to do"] = (Next, null, "OpenSet es-a2"),
        // The masters went singly once: with 3 x 2 slots that was as many sets as one slot at a time.
        ["slots to do after the canary"] = (Next, A2New + Done, "OpenSet es-b1, es-b2"),
        ["opened, not marked"] = (Next, A2Opened + Flushed, "Prepare es-a2"),
        ["opened, not flushed"] = (Next, A2Opened + Marked, "Prepare es-a2"),
        ["opened and ready"] = (Next, Ready, "Stop es-a2"),
        ["opened, cluster read too long ago"] = (Next, Ready + ReadLongAgo, "Wait Reading es-a2"),
        ["opened, ECS read too long ago"] = (Next, Ready + EcsReadLongAgo,
            "Wait Reading es-a2"),
        ["opened, out of the cluster"] = (Next, A2Opened + A2Failed, "Stop es-a2"),
        ["opened, out of it a while ago"] = (Next, A2Opened + A2Failed + ReadLongAgo, "Wait Reading es-a2"),
        ["opened, its only copy left"] = (Next, Ready + Cluster(c => c with
        {
            Shards = [new("logs", 1,
            [new(A2, true, CopyState.Started, true), new(-1, false, CopyState.Unassigned, false)])]
        }), "Wait Rule copy-outside-set es-a2"),
        ["opened, a snapshot runs"] = (Next, Ready + Snapshot, "Wait Rule no-snapshot-running es-a2"),
        ["opened, a snapshot runs for long"] = (Next, Ready + Snapshot + WaitingFor(WaitFor.Rule, "no-snapshot-running", 5),
            "ReleaseSet no-snapshot-running es-a2"),
        ["opened, an earlier stop was no good"] = (Next, Ready + Slot(A2, s =>
            s with { LastStop = new StopView("t", "", StopView.Killed, Make.Now, null, "") }), "Halt graceful-stop es-a2"),
        ["back, still marked"] = (Same, A2Opened + Marked, "Unsuppress es-a2"),
        ["back, copies recover"] = (Same, A2Opened + Yellow, "Wait Recovery green es-a2"),
        ["back, copies recover, and slots are to do"] = (Next, A2New + A2Opened + Yellow, "Wait Recovery green es-a2"),
        ["back, and the next set is out of the balancer [balancer]"] = (Next,
            A2New + A2Opened + Yellow + DrainedEarly(2, 3), "Wait Recovery green es-a2"),
        ["another set than the next is out of the balancer [balancer]"] = (Next, DrainedEarly(2, 3), "PutBack es-b1, es-b2"),
        ["back and recovered"] = (Same, A2Opened, "CloseSet es-a2"),
        ["next is blocked"] = (Next, Snapshot, "Wait Rule no-snapshot-running es-a2, es-b2, es-c2"),

        ["on the way back, the last set first"] = (WayBack, WentThere, "OpenSet es-b1, es-b2"),
        ["on the way back, then the one before"] = (WayBack, WentThere + Runs(2, Same) + Runs(3, Same), "OpenSet es-a2"),
        ["set by others"] = (Next, Slot(A2, s => s with { TaskDefinition = "other:9" }), "Superseded other-revision es-a2"),
        ["no image is named"] = (Same, Slot(A2, s => s with { Task = s.Task! with { Digest = Make.Digest(2) } }), "Complete"),
        ["up, and its last stop was long ago"] = (Same, Slot(A2, s => s with { LastStop = Ended(-48) }), "Complete"),
        ["the stopped process is still listed"] = (Same, Slot(A2, s => s with { LastStop = Ended(-1) }) + Restarted,
            "Wait Join slot-not-up es-a2"),
        ["the failed process is still listed"] = (Same, Slot(A2, s => s with { LastFailure = Ended(-1) }) + Restarted,
            "Wait Join slot-not-up es-a2"),
        ["two tasks run"] = (Same, Slot(A2, s => s with { LiveTasks = 2 }), "Wait Join slot-not-up es-a2"),
        ["its deployment failed"] = (Same, A2Gone + A2Opened + A2Tried + Slot(A2, s => s with { Rollout = RolloutState.Failed }),
            "TurnBack slot-failed es-a2"),
        ["not back for 9 minutes"] = (Same, A2Gone + A2Opened + StartedBefore(9), "Wait Join es-a2"),
        ["not back for 11 minutes"] = (Same, A2Gone + A2Opened + StartedBefore(11), "Stop es-a2"),
        ["not back, just begun anew"] = (Same, A2Gone + A2Opened + StartedBefore(11) + A2Tried, "Wait Join es-a2"),

        // Instances of an earlier launch template.
        ["behind"] = (Refresh, null, "OpenSet es-a2"),
        ["one is behind"] = (Refresh, Instances((was, slot) => slot == 3 ? was : New), "OpenSet es-b2"),
        ["nobody knows what they are of"] = (Refresh, Instances((_, _) => new InstanceView("i", null)), "Complete"),
        ["behind and stopping"] = (Refresh, A2Opened + A2Stopping, "Wait TaskStopped es-a2"),
        ["behind, stopped by this roll"] = (Refresh, A2Down + A2Opened, "Replace es-a2"),
        ["behind, stopped by others"] = (Refresh, A2Down, "Start es-a2"),
        ["behind, stopped by others, cannot start"] = (Refresh, A2Down + Unusable, "OpenSet es-a2"),
        ["behind, stopped by this roll, cannot start"] = (Refresh, A2Down + Unusable + A2Opened, "Replace es-a2"),
        ["behind and stopped, read too long ago"] = (Refresh, A2Down + A2Opened + EcsReadLongAgo,
            "Wait Reading es-a2"),
        ["ended, still listed"] = (Refresh, A2Down + EndedAgo(3), "Wait Settling es-a2"),
        ["ended, still listed after a minute"] = (Refresh, A2Down + EndedAgo(60), "Replace es-a2"),
        ["ended, none runs yet"] = (Refresh, A2Down + EndedAgo(60) + Unusable + A2On(), "Wait Instance instance-late es-a2"),
        ["ended, none runs for 11 minutes"] = (Refresh, A2Down + EndedAgo(660) + StartedBefore(20) + Unusable + A2On(),
            "Start instance-late es-a2"),
        ["ended, none runs, resumed since"] = (Refresh, A2Down + EndedAgo(660) + StartedBefore(2) + Unusable + A2On(),
            "Wait Instance instance-late es-a2"),
        ["ended, two run"] = (Refresh, A2Down + EndedAgo(60) + Registered + A2On(New, New with { Id = "i-2" }),
            "Wait Instance instance-late es-a2"),
        ["ended, the next is not registered"] = (Refresh, A2Down + EndedAgo(60) + A2On(New), "Wait Instance instance-late es-a2"),
        ["ended, the next is registered"] = (Refresh, A2Down + EndedAgo(60) + Registered + A2On(New), "Start es-a2"),
        ["behind, not formed"] = (Refresh, Unformed, "Halt not-deployed"),
        ["behind, not deployed"] = (Refresh, A2Absent, "Halt not-deployed es-a2"),
        ["instances unread"] = (Refresh, Unlisted, "Wait Reading instances-unreadable"),
        ["instances unread for long"] = (Refresh, Unlisted + WaitingFor(WaitFor.Reading, "instances-unreadable", 11),
            "Halt instances-unreadable"),

        // The end.
        ["nothing to do"] = (Same, null, "Complete"),
        ["nothing to do, yellow"] = (Same, Yellow, "Complete"),
        ["done"] = (Same, Done, "Complete es-a2"),
        ["done, on the way back"] = (Same, Done + Back, "RolledBack es-a2"),
        ["done, yellow"] = (Same, Done + Yellow, "Wait Recovery green"),
        ["done, a voter is missing"] = (Same, Done + Cluster(c => c with { Voters = SlotSet.Of(0, 2) }), "Wait Voters voters-missing"),
        ["another image than the goal's"] = (new("q", Same.Slots.Select(slot => slot with { Digest = Make.Digest(1) })),
            Slot(A2, s => s with { Task = s.Task! with { Digest = Make.Digest(2) } }), "Halt wrong-digest es-a2"),

        // The same, and the one thing that makes it another decision.
        ["first: a slot was stopped, another goal"] = (Next, Unformed + Yellow + A2Down, "Start es-a2"),
        ["first: formed unnoted, another goal, no master"] = (Next, Unformed + Yellow + NoMaster, "Wait Formation not-formed"),
        ["first: nothing answers yet, another goal"] = (Next, Unformed + Unread, $"Wait Formation not-formed {All}"),
        ["first: all fail, another goal"] = (Next, Unformed + Unread + All6(s => s with { FailedTasks = 1 }), $"Stop {All}"),
        ["first: yellow for hours"] = (Same, Unformed + Yellow + NoAction, "Halt not-formed"),
        ["stopping, another is down"] = (Refresh, A2Opened + A2Stopping + B1Down, "Wait TaskStopped es-a2"),
        ["stopping for 6 minutes, another is down"] = (Refresh, A2Opened + Stopping(6) + B1Down, "Start es-b1"),
        ["told to stop 8 minutes ago"] = (Next, A2Opened + A2Stopping + Slot(A2, s => s with { Task = s.Task! with { StoppingAt = null } })
            + Wrote(Same.Slots[A2].Target, 0, "d0", 480) + StartedBefore(8), "Halt stop-stuck es-a2"),
        ["not back for 11 minutes, healthy"] = (Same, A2Gone + A2Opened + StartedBefore(11) + Healthy, "Stop es-a2"),
        ["failed, unhealthy, Elasticsearch unread for long"] = (Same, UnreadForLong + A2Opened + Slot(A2, s =>
            s with { FailedTasks = 2, Task = s.Task! with { Health = TaskHealth.Unhealthy } }), "Stop es-a2"),
        ["failed, healthy, Elasticsearch unread for long"] = (Same, UnreadForLong + A2Opened + Slot(A2, s =>
            s with { FailedTasks = 2, Task = s.Task! with { Health = TaskHealth.Healthy } }), "TurnBack slot-failed es-a2"),
        ["failed, older than all others, on the way back, unread"] = (Newer, OldAmongNew + Back + UnreadForLong,
            "Wait Join slot-not-up es-a2"),
        ["failed, Elasticsearch unread just now [ECS alone]"] = (Same, A2Failed + A2Opened + Unread, "Stop es-a2"),
        ["failed, no version is known"] = (new("q", Same.Slots.Select(slot => slot with { Version = default })),
            A2Failed + A2Opened + A2Tried + Record(r => r with { Previous = [.. r.Previous.Select(p => p! with { Version = default })] }),
            "Halt version-cannot-go-back es-a2"),
        ["failed, and was an older version"] = (Older, A2Failed, "Halt upgrade-path es-a2"),
        ["failed, and was an older version [downgrade allowed]"] = (Older, A2Failed, "OpenSet es-a2"),
        ["starting, its instance was late"] = (Next, A2Gone + A2New + A2Opened + Overdue, "Wait Join es-a2"),
        ["its task has not begun"] = (Same, Slot(A2, s => s with { Task = s.Task! with { Phase = TaskPhase.Starting } }),
            "Wait Join slot-not-up es-a2"),
        ["its task is another revision's"] = (Same, Slot(A2, s => s with { Task = s.Task! with { TaskDefinition = "x:1" } }),
            "Wait Join slot-not-up es-a2"),
        ["after the canary, which began just now"] = (Next, A2New + Done + Young, "Wait Soak es-a2"),
        ["after the canary, which began just now [no canary]"] = (Next, A2New + Done + Young, "OpenSet es-b1, es-b2"),
        ["after the canary, which began just now [balancer]"] = (Next, A2New + Done + Young, "OpenSet es-b1, es-b2"),
        // A task that never ran was stopped later, and hid that the one before was killed.
        ["the canary was killed at its stop"] = (Next, A2New + Done + Slot(A2, s => s with
        {
            LastKilled = new StopView("t1", "", StopView.Killed, Make.Now, null, ""),
            LastStop = new StopView("t2", "", null, Make.Now, null, ""),
        }), "Halt graceful-stop es-a1, es-b1, es-b2, es-c1, es-c2"),
        ["after two sets"] = (Next, A2New + Done + Young + Record(r => r with { SetsDone = 2 }), "OpenSet es-b1, es-b2"),
        ["after a first set of an old process and a young one"] = (Next,
            Runs(A1, Next) + A2New + Record(r => r.Open(SlotSet.Of(A1, A2)).CloseSet(Make.Now)) + Young, "Wait Soak es-a1, es-a2"),
        ["on the way back, after a set"] = (WayBack, WentThere + SetDone + Young, "OpenSet es-b1, es-b2"),
        ["slots to do [no canary]"] = (Newer, null, "OpenSet es-b2"),
        ["slots to do, one beside its data"] = (Next, Beside, "OpenSet es-b2"),
        ["slots to do, begun yesterday"] = (Next, StartedBefore(1500), "OpenSet es-a2"),
        ["slots to do, begun weeks ago"] = (Next, StartedBefore(15 * 24 * 60), "Halt roll-budget"),
        ["next is blocked, no action for hours"] = (Next, Snapshot + NoAction, "Halt no-snapshot-running es-a2, es-b2, es-c2"),
        ["slots to do, no action for hours"] = (Next, NoAction, "OpenSet es-a2"),
        ["slots to do, somebody restricts allocation"] = (Next, Cluster(c => c with { Settings = Make.Allocation("primaries") }),
            "Halt no-leftovers es-a2, es-b2, es-c2"),
        ["slots to do, another cluster answers [same-cluster skipped]"] = (Next, Cluster(c => c with { ClusterUuid = "other" }),
            "Halt same-cluster es-a2, es-b2, es-c2"),
        ["slots to do, mixed versions, a copy is missing"] = (Next, MixedVersions + Unassigned, "Wait Rule green es-a2, es-b2, es-c2"),
        ["slots to do, a misplaced shard"] = (Next, A2New + Done + Cluster(c => c with { Shards = [Make.Shard("odd", 0, 2, 3)] }),
            "OpenSet es-b1"),
        ["slots to do after the canary [one at a time]"] = (Next, A2New + Done, "OpenSet es-b1"),
        ["opened, another is out of the cluster"] = (Next, A2Opened + Flushed + B1Gone, "Wait Rule one-zone es-a2"),
        ["two are out of the cluster"] = (Next, A2Gone + B1Gone, "OpenSet es-a2, es-b1"),
        ["two are out of the cluster [ECS alone]"] = (Next, A2Gone + B1Gone, "OpenSet es-a2, es-b1"),
        ["opened and ready [allocation setting]"] = (Next, Ready, "Prepare es-a2"),
        ["opened and ready, records unusable"] = (Next, Ready + Cluster(c => c with { ShutdownRecordsUsable = false }), "Prepare es-a2"),
        ["opened and ready [balancer]"] = (Next, Ready, "Prepare es-a2"),
        ["opened and held [balancer, allocation setting]"] = (Next, A2Opened + Flushed + Held, "Stop es-a2"),
        ["a master opened and ready [balancer]"] = (Dedicated, Record(r => r.Open(SlotSet.Of(A1))) + MarkedA1 + Flushed, "Stop es-a1"),
        ["opened and ready, the first slot"] = (Next, Record(r => r.Open(SlotSet.Of(A1))) + MarkedA1 + Flushed, "Stop es-a1"),
        ["opened, a snapshot runs for a minute"] = (Next, Ready + Snapshot + WaitingFor(WaitFor.Rule, "no-snapshot-running", 1),
            "Wait Rule no-snapshot-running es-a2"),
        ["back, and another runs beside its data"] = (Next, A2New + A2Opened + Yellow + Beside, "CloseSet es-a2"),
        ["nothing to do, our mark on a node that is gone"] = (Same,
            Cluster(c => c with { ShutdownRecords = [new ShutdownRecord("x", -2, "RESTART", "quorum:x")] }), "Unsuppress"),
        ["nothing to do, begun long ago"] = (Same, StartedBefore(1500), "Complete"),
        ["nothing to do, its node is the one expected"] = (Same, Record(r => r with { Nodes = [null, "n", null, null, null, null] }),
            "Complete"),
        ["slots to do, Elasticsearch unread [ECS alone]"] = (Next, Unread + Healthy, "OpenSet es-a1, es-a2"),
        ["a zone starts, Elasticsearch unread [ECS alone]"] = (Next, Runs(A1, Next) + A2New + Unread
            + Record(r => r.Open(SlotSet.Of(A1, A2))) + Slot(A1, s => s with { Task = s.Task! with { Health = TaskHealth.Healthy } }),
            "Wait Join elasticsearch-unreadable es-a2"),
        ["nothing to do, Elasticsearch unread [ECS alone]"] = (Same, Unread + Healthy, "Complete"),
        ["done, Elasticsearch unread [ECS alone]"] = (Same, Unread + Healthy + Done, "Wait Reading elasticsearch-unreadable"),
        ["healthy, Elasticsearch unread"] = (Same, Unread + Healthy, $"Wait Join elasticsearch-unreadable {All}"),
        ["own write visible"] = (Same, Wrote(Same.Slots[A2].Target, 1, "d0", 0), "Complete"),
        ["own stop not visible yet"] = (Same, Wrote(Same.Slots[A2].Target, 0, "d0", 0), "Wait Settling es-a2"),
        ["own stop of a while ago undone"] = (Next, Wrote(Next.Slots[A2].Target, 0, "d9", 300), "OpenSet es-a2"),
        ["own write whose answer was lost"] = (Next, Wrote(Next.Slots[A2].Target, 1, null, 60), "OpenSet es-a2"),
        ["own write, deployed again by others"] = (Next, A2New + Wrote(Next.Slots[A2].Target, 1, "d9", 60), "OpenSet es-b2"),
        ["own write of another revision"] = (Next, Wrote("x:1", 1, "d7", 60), "OpenSet es-a2"),
        ["own write, and ECS names no deployment"] = (Next, A2New + Wrote(Next.Slots[A2].Target, 1, "d9", 0)
            + Slot(A2, s => s with { Deployment = null }), "OpenSet es-b2"),
        ["the image that is wanted"] = (new("q", Same.Slots.Select(slot => slot with { Digest = Make.Digest(1) })),
            Slot(A2, s => s with { Task = s.Task! with { Digest = Make.Digest(1) } }), "Complete"),
        ["found unfinished, and its revision is not proven"] = (Next, Slot(A2, s => s with { TaskDefinition = "x:1" })
            + Record(r => r with { Previous = r.Previous.SetItem(A2, r.Previous[A2]! with { Found = "x:1" }) }), "OpenSet es-a2"),
        ["ended, none runs for 11 minutes, but written to since"] = (Refresh, A2Down + EndedAgo(660) + StartedBefore(20) + Unusable + A2On()
            + Wrote(Same.Slots[A2].Target, 0, "d0", 60), "Wait Instance instance-late es-a2"),
        ["behind, stopped by others, registered as another"] = (Refresh, A2Down + Registered, "Start es-a2"),
        ["behind, stopped by others, cannot start, another is opened"] = (Refresh,
            A2Down + Unusable + Record(r => r.Open(SlotSet.Of(2, 3))),
            "OpenSet es-a2, es-b1, es-b2"),
        ["behind, stopped by others, cannot start, another is down"] = (Refresh,
            A2Down + Unusable + B1Down + Record(r => r.Open(SlotSet.Of(2))),
            "Replace es-b1"),
        ["ended, the next is behind and one more came"] = (Refresh,
            A2Down + EndedAgo(60) + A2On(New, new InstanceView("i-9", new("lt", 1))),
            "Start es-a2"),
        ["behind and failed"] = (Refresh, A2Failed, "OpenSet es-a2"),
        ["behind and failed, though in the cluster"] = (Refresh, Slot(A2, s => s with { FailedTasks = 2, LiveTasks = 2 }),
            "Wait Join slot-not-up es-a2"),
        ["behind, stopped by others, cannot start, another is stopping"] = (Refresh,
            A2Down + Unusable + Slot(2, s => s with { Desired = 0 }) + Record(r => r.Open(SlotSet.Of(2))), "Wait TaskStopped es-b1"),
        ["first: one master formed it alone, another goal"] = (Next, Unformed + Yellow + Runs(A1, Next) + Alone + A2Gone
            + All6(s => s.TaskDefinition == Next.Slots[A1].Target ? s : s with { Task = null, LiveTasks = 0 }),
            "Wait Formation not-formed es-a2, es-b1, es-b2, es-c1, es-c2"),
        ["first: nothing ran for 11 minutes"] = (Same, Unformed + Unread + Dead + StartedBefore(11), $"Wait Formation not-formed {All}"),
        ["a new version, only old nodes are free for the first slot's copy"] = (Newer, Cluster(c => c with
        {
            Health = HealthStatus.Yellow,
            Nodes = c.Nodes.SetItem(A1, c.Nodes[A1]! with { Version = new(8, 18, 1) }),
            Shards = [new("logs", 1, [new(A1, true, CopyState.Started, true), new(-1, false, CopyState.Unassigned, false)])],
        }), "OpenSet es-a2"),
        ["only the elected master is left"] = (new("q", Same.Slots.SetItem(A1, Next.Slots[A1])), null, "OpenSet es-a1"),
        // Warm nodes were all new, and hot replicas waited for ever: a warm node counted as one that could take them.
        ["a new version, a newer node of another tier is free"] = (Warm, Cluster(c => c with
        {
            Nodes = [.. c.Nodes.Select((node, slot) => slot is A2 or 3 ? node! with { Version = new(8, 18, 1) } : node)],
        }) + Unassigned, "OpenSet es-b2"),
        ["a new version, a node that serves every tier is free"] = (Tiered, Cluster(c => c with
        {
            Nodes = [.. c.Nodes.Select((node, slot) => slot is A2 or 3 ? node! with { Version = new(8, 18, 1) } : node)],
        }) + Unassigned, "Wait Rule green es-a2, es-c2"),
        ["slots to do, one beside its data, yellow"] = (Next, Beside + Yellow, "OpenSet es-b2"),
        ["slots to do, newer nodes"] = (Next,
            Cluster(c => c with { Nodes = [.. c.Nodes.Select(node => node! with { Version = new(8, 18, 1) })] }),
            "Halt upgrade-path es-a2, es-b2, es-c2"),
        ["slots to do, healthy, one failed once, unread for long"] = (Next,
            UnreadForLong + Healthy + Slot(A2, s => s with { FailedTasks = 1 }),
            "Wait Reading elasticsearch-unreadable"),
        ["slots to do, a voter is missing"] = (Next, Cluster(c => c with { Voters = SlotSet.Of(0, 2) }), "OpenSet es-a2"),
        ["a new version, a copy is missing, only one zone is there"] = (Newer, Unassigned + Alone
            + All6(s => s with { DeploymentStarted = Make.Now, Task = s.Task! with { StartedAt = Make.Now } }),
            "Wait Rule green es-a2, es-b2, es-c2"),
        ["the last stop took just as long as it may"] = (Next, A2New + Done + Slot(A2, s =>
            s with { LastStop = new StopView("t", "", 143, Make.Now, Make.Quick.StopTimeout, "") }), "OpenSet es-b1, es-b2"),
        ["nobody knows when its process began"] = (Same,
            Cluster(c => c with { Nodes = c.Nodes.SetItem(A2, c.Nodes[A2]! with { StartedAt = null }) })
                + Slot(A2, s => s with { LastStop = Ended(-1) }), "Complete"),
        ["the failed process is still listed [ECS alone]"] = (Same, Slot(A2, s => s with { LastFailure = Ended(-1) }) + Restarted + Healthy,
            "Wait Join slot-not-up es-a2"),
        ["behind, whatever revision others gave it"] = (Refresh, Slot(A2, s => s with { TaskDefinition = "x:9" }),
            "Wait Join slot-not-up es-a2"),
        ["behind, and its task is starting"] = (Refresh, A2Gone + Slot(A2, s =>
            s with { Task = s.Task! with { Phase = TaskPhase.Starting }, DeploymentStarted = Make.Now }), "Wait Join slot-not-up es-a2"),
        ["behind and failed, while another comes back"] = (Refresh, A2Failed + Unusable + B1Gone + Record(r => r.Open(SlotSet.Of(2)))
            + Slot(2, s => s with { Task = s.Task! with { Phase = TaskPhase.Starting }, DeploymentStarted = Make.Now }),
            "Wait Join slot-not-up es-a2"),
        ["its next instance is behind too"] = (Refresh, EndedAgo(600) + A2On(New with { From = new("lt", 1) }),
            "Halt instance-came-behind es-a2"),
        ["failed on its next instance"] = (Refresh, A2Failed + EndedAgo(600) + A2Tried + Registered + A2On(New),
            "Halt new-instance-failed es-a2"),
        ["behind, its deployment failed just now"] = (Refresh, A2Gone + Restarted + Slot(A2, s => s with { Rollout = RolloutState.Failed }),
            "Stop es-a2"),
    };

    /// <summary>An exclamation mark stands for a step that a rule blocks now.</summary>
    private static readonly Dictionary<string, (Goal Goal, Change? Seen, string Plan)> Plans = new()
    {
        ["no work"] = (Same, null, ""),
        ["only a restart record is left"] = (Same, Marked, "tidy es-a2"),
        ["first deployment"] = (Same, Unformed + A2Absent, "create es-a2"),
        ["first deployment, under way"] = (Same, Unformed + A2Down, ""),
        ["a new revision"] = (Next, null, "canary es-a2; restart es-b1 es-b2; restart es-c1 es-c2; restart es-a1; about 12 min"),
        ["a new version"] = (Newer, null,
            "canary es-a2; restart es-b2; restart es-c2; restart es-b1; restart es-c1; restart es-a1; about 18 min"),
        ["a slot is being stopped"] = (Same, A2Stopping, "start es-a2"),
        ["ECS has not started a slot yet"] = (Same, A2Gone + Slot(A2, s => s with { LiveTasks = 0, Task = null }), "await es-a2"),
        ["a new revision and a new slot"] = (Next, A2Gone + A2Absent,
            "create es-a2; canary es-b2; restart es-b1; restart es-c1 es-c2; restart es-a1; about 12 min"),
        ["a new version and a new slot"] = (Newer, A2Gone + A2Absent,
            "canary es-b2; restart es-c2; restart es-b1; restart es-c1; restart es-a1; create es-a2; about 15 min"),
        ["a new slot alone"] = (Arrived, A2Gone + A2Absent, "create es-a2"),
        ["a slot is out of the cluster"] = (Next, A2Failed,
            "repair es-a2; restart es-a1; restart es-b1 es-b2!; restart es-c1 es-c2!; about 12 min"),
        ["an old slot did not join, others failed"] = (Next, A2Gone + Restarted + Slot(A2, s => s with { FailedTasks = 1 }),
            "repair es-a2; restart es-a1; restart es-b1 es-b2!; restart es-c1 es-c2!; about 12 min"),
        ["an old slot did not join for long"] = (Next, A2Gone,
            "repair es-a2; restart es-a1; restart es-b1 es-b2!; restart es-c1 es-c2!; about 12 min"),
        ["an old slot is just starting"] = (Next, A2Gone + Restarted,
            "canary es-a2; restart es-a1; restart es-b1 es-b2!; restart es-c1 es-c2!; about 12 min"),
        ["a slot was stopped"] = (Next, A2Down, "start es-a2; restart es-a1; restart es-b1 es-b2!; restart es-c1 es-c2!; about 9 min"),
        ["after the canary"] = (Next, Runs(A2, Next) + Done, "restart es-b1 es-b2; restart es-c1 es-c2; restart es-a1; about 9 min"),
        ["one slot is left"] = (new("q", Same.Slots.SetItem(A2, Next.Slots[A2])), null, "restart es-a2; about 3 min"),
        ["Elasticsearch unread"] = (Next, Unread,
            "canary es-a2!; restart es-a1!; restart es-b1 es-b2!; restart es-c1 es-c2!; about 12 min"),
        ["a snapshot runs"] = (Next, Snapshot, "canary es-a2!; restart es-b1 es-b2!; restart es-c1 es-c2!; restart es-a1!; about 12 min"),
        ["the way back"] = (WayBack, WentThere, "restart es-b1 es-b2; restart es-a2; about 6 min"),
        ["the way back, asked with the goal it comes from"] = (Next, WentThere, "restart es-b1 es-b2; restart es-a2; about 6 min"),
        ["a new revision, nobody knows its version"] = (new("q", Next.Slots.Select(slot => slot with { Version = default })), null,
            "canary es-a2; restart es-b1 es-b2; restart es-c1 es-c2; restart es-a1; about 12 min"),
        ["a new revision, nobody knows what ran"] = (Next,
            Record(r => r with { Previous = [.. r.Previous.Select(p => p! with { Version = default })] }),
            "canary es-a2; restart es-b1 es-b2; restart es-c1 es-c2; restart es-a1; about 12 min"),
        ["a new version [no canary]"] = (Newer, null,
            "restart es-b2; restart es-c2; restart es-a2; restart es-b1; restart es-c1; restart es-a1; about 18 min"),
        ["stopped by this roll, its instance is behind"] = (Refresh, A2Down + A2Opened,
            "replace es-a2; restart es-a1; restart es-b1 es-b2!; restart es-c1 es-c2!; about 9 min"),
        ["Elasticsearch unread, nothing to do"] = (Same, Unread, ""),
        ["formed unnoted, another goal"] = (Next, Unformed + Yellow, ""),
        ["first deployment of another version"] = (Newer, Unformed + A2Gone + A2Absent, "create es-a2"),
        ["a slot was opened a minute ago"] = (Next, A2Opened + Recently,
            "canary es-a2; restart es-b1 es-b2; restart es-c1 es-c2; restart es-a1; about 12 min"),
        ["a slot is down for a minute"] = (Same, A2Opened + A2Failed + Recently, "await es-a2; about 2 min"),
        ["a master is down for a minute"] = (Dedicated, B1Down + Record(r => r.Open(SlotSet.Of(2))) + Recently,
            "start es-b1; restart es-b2; restart es-c1 es-c2!; restart es-a1 es-a2!; about 9 min"),
        ["a set was opened a minute ago, and is closed"] = (Next, Recently,
            "canary es-a2; restart es-b1 es-b2; restart es-c1 es-c2; restart es-a1; about 12 min"),
        ["a slot is down, nobody knows since when"] = (Same, A2Opened + A2Failed, "await es-a2"),
        ["an old slot is just starting [ECS alone]"] = (Next, A2Gone + Restarted,
            "canary es-a2; restart es-a1; restart es-b1 es-b2!; restart es-c1 es-c2!; about 12 min"),
        ["an old slot's task has not begun"] = (Next, A2Gone + Slot(A2, s => s with
        {
            DeploymentStarted = Make.Now,
            Task = s.Task! with { Phase = TaskPhase.Starting, StartedAt = null },
        }), "repair es-a2; restart es-a1; restart es-b1 es-b2!; restart es-c1 es-c2!; about 12 min"),
        ["behind and failed, in the open set"] = (Refresh, A2Failed + A2Opened,
            "repair es-a2; restart es-a1; restart es-b1 es-b2!; restart es-c1 es-c2!; about 12 min"),
        ["another cluster answers"] = (Next, Cluster(c => c with { ClusterUuid = "other" }),
            "canary es-a2!; restart es-a1!; restart es-b1!; restart es-b2!; restart es-c1!; restart es-c2!; about 18 min"),
        ["a master's copy is missing, no primary"] = (Newer, Cluster(c => c with
        {
            Health = HealthStatus.Yellow,
            Shards = [new("logs", 1, [new(-1, true, CopyState.Unassigned, false), new(-1, false, CopyState.Unassigned, false)])],
        }), "canary es-a2!; restart es-b2!; restart es-c2!; restart es-b1!; restart es-c1!; restart es-a1!; about 18 min"),
        ["two tasks of a slot run [one at a time]"] = (WayBack, WentThere + Slot(A2, s => s with { LiveTasks = 2 }),
            "canary es-b1!; restart es-b2!; restart es-a2; about 9 min"),
    };

    private static Change FailedOn(int slot) =>
        Cluster(c => c with
        {
            Health = HealthStatus.Yellow,
            Shards =
            [
                new("logs", 1, [new(5, true, CopyState.Started, true), new(-1, false, CopyState.Unassigned, false)])
                {
                    Failure = new(SlotSet.Of(slot), "no such file"),
                },
            ],
        });

    private static Change Retried(int secondsAgo) => Memory(m => m with { RetriedAt = Make.Now.AddSeconds(-secondsAgo) });

    private static Change Moved(int secondsAgo) => Memory(m => m with { StuckSince = Make.Now.AddSeconds(-secondsAgo) });

    private static Change Box(string value) => Cluster(c => c with
    {
        Nodes = c.Nodes.SetItem(A2, c.Nodes[A2]! with { Attributes = new Dictionary<string, string> { ["box"] = value } }),
    });

    /// <summary>es-a2 was chosen while it held a shard that requires its attribute.</summary>
    private static Change HeldInOldBox => Box("old")
        + Cluster(c => c with
        {
            Shards = [Make.Shard("logs", 0, A2, 3) with { Filter = AllocationFilter.Of(["index.routing.allocation.require.box=old"]) }],
        })
        + A2Opened
        + (o => o with { Record = o.Record.Holding(SlotSet.Of(A2), o.Cluster) });

    private static Goal Planned(string? box) => new("q", Next.Slots.Select(slot =>
        slot with { Attributes = new(new PlannedAttributes(new Dictionary<string, string?> { ["box"] = box }, IsComplete: true)) }));

    private static Change Runs(int slot, Goal goal) => Slot(slot, s =>
        s with { TaskDefinition = goal.Slots[slot].Target, Task = s.Task! with { TaskDefinition = goal.Slots[slot].Target! } });

    /// <summary>es-a2 failed with the version before, and all others run the next one. This roll did not touch it.</summary>
    private static Change OldAmongNew => A2New + A2Failed + Memory(m => m with { Writes = [null, Ours] })
        + Cluster(c => c with { Nodes = [.. c.Nodes.Select(n => n is null ? null : n with { Version = new(8, 18, 1) })] });

    private static Change Done => A2Opened + Record(r => r.CloseSet(Make.Now));

    /// <summary>es-c2 is starting with the new revision; a task of es-a1 failed, and the next one runs.</summary>
    private static Change OneComesBack => Runs(5, Next) + Record(r => r.Open(SlotSet.Of(5))) + Slot(A1, s => s with { FailedTasks = 1 });

    private static Change MarkedA1 => Cluster(c => c with { ShutdownRecords = [new ShutdownRecord("n0", A1, "RESTART", "quorum:x")] });

    private static Change Held =>
        Cluster(c => c with { Settings = Make.Allocation("primaries") }) + Record(r => r with { AllocationSet = true });

    private static Change DrainedEarly(params int[] slots) =>
        Memory(m => m with { DrainedEarly = SlotSet.Of(slots), HasDrainedEarly = true, PreparedAt = Make.Now })
        + (Change)(o => o with { Cluster = o.Cluster with { ShutdownRecords = [.. slots.Select(slot => RestartRecordOf(o, slot))] } });

    private static ShutdownRecord RestartRecordOf(Observation seen, int slot) => new($"n{slot}", slot, "RESTART", seen.Record.Reason);

    private static Change Snapshot => Cluster(c => c with { SnapshotsInFlight = 1 });

    private static Change Stopping(int minutes) =>
        A2Stopping + Slot(A2, s => s with { Task = s.Task! with { StoppingAt = Make.Now.AddMinutes(-minutes) } });

    private static Change Instances(Func<InstanceView, int, InstanceView> now) =>
        o => o with { Instances = new(o.At, [.. o.Instances!.Slots.Select((all, slot) => all.SetItem(0, now(all[0], slot)))]) };

    private static Change A2On(params InstanceView[] instances) =>
        o => o with { Instances = o.Instances! with { Slots = o.Instances.Slots.SetItem(A2, [.. instances]) } };

    private static Change EndedAgo(int seconds) =>
        A2Opened + Record(r => r.Replace(A2, "es-a2-0", 6)) + Memory(m => m with { ReplacedAt = Make.Now.AddSeconds(-seconds) });

    private static Change Unusable => Slot(A2, s => s with { InstanceReady = false, ReadyInstance = null });

    private static Change Registered => Slot(A2, s => s with { ReadyInstance = New.Id });

    private static Change Unlisted => o => o with { Instances = o.Instances! with { Unread = "not authorized" } };

    private static InstanceView New => new("i-new", new LaunchVersion("lt", 2));

    private static StopView Ended(int hours) => new("t", "", 143, Make.Now.AddHours(hours), null, "");

    private static Change Restarted => Slot(A2, s => s with { Task = s.Task! with { StartedAt = Make.Now } });

    private static Change StartedBefore(int minutes) => Memory(m => m with { StartedAt = Make.Now.AddMinutes(-minutes) });

    private static Observation Seen(Goal goal, Change? changes)
    {
        var seen = goal.Refreshes ? Make.Behind(goal) : Make.Calm(goal);
        foreach (var change in Delegate.EnumerateInvocationList(changes)) seen = change(seen);
        return seen;
    }

    public static TheoryData<string, string> PlanRows => [.. Plans.Select(each => (each.Key, each.Value.Plan))];

    [Theory]
    [MemberData(nameof(PlanRows))]
    public void Plan_InASituation_TellsTheStepsInOrder(string situation, string plan)
    {
        var (goal, changes, _) = Plans[situation];
        var planned = Planner.PlanRoll(Seen(goal, changes), goal, PolicyOf(situation));
        var told = planned.Steps.Select(step => $"{step.What} {string.Join(' ', step.Slots)}{(step.Blocked is null ? "" : "!")}");
        Assert.Equal(plan, string.Join("; ", [.. told, .. planned.Forecast is { } forecast ? [forecast.Short] : Array.Empty<string>()]));
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decide_InASituation_DoesWhatHelps(string situation, string decided)
    {
        var (goal, changes, _) = Situations[situation];
        var decision = Decider.Decide(Seen(goal, changes), goal, PolicyOf(situation));
        var waits = decision.For == WaitFor.Nothing ? "" : $"{decision.For}";
        string[] said = [$"{decision.Kind}", waits, decision.Why?.Name ?? "", goal.Names(decision.Slots)];
        Assert.Equal(decided, string.Join(' ', said.Where(word => word.Length > 0)));
    }
}
