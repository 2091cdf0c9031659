using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

/// <summary>What a roll does, call by call, on a cluster that obeys at once: on a good day, and on bad ones.</summary>
public sealed class RollDriverTests
{
    private const int B1 = 1;

    /// <summary>Three slots, of which es-b1 is to get a new revision, or a new instance.</summary>
    private static readonly Goal Next = Make.Goal(3, 1), Same = Make.Goal(3, 1, revision: 1), One = Change(Same, B1, Next),
        Two = Make.Goal(3, 2),
        Refresh = Change(Change(Make.Refresh(3, 1), 0, Same), 2, Same);

    private static readonly Policy Calm = Make.Quick, Balanced = Calm with { BalancerDrain = TimeSpan.FromSeconds(25) },
        Impatient = Calm with
        {
            BackgroundWorkBudget = TimeSpan.FromSeconds(8),
            RecheckBudget = TimeSpan.FromSeconds(2),
            ShortBudget = TimeSpan.FromSeconds(3),
            MaxErrorsInARow = 2,
        },
        ShortLock = Calm with { Lock = new LockPolicy { Expiry = TimeSpan.FromSeconds(30) } };

    /// <summary>The usual way from the choice on.</summary>
    private const string
        Restarted = "stop es-b1; start es-b1; unmark n1; note 1 done in 0 s; note Completed 1 done in 0 s; unlock => Completed",
        Rolled = $"ready; note es-b1; flush; mark n1; beat; {Restarted}";

    private delegate void Hook(ObedientCluster cluster, string call);

    private static readonly Dictionary<string, (Goal Goal, Policy Policy, Hook? Before, string Told)> Rolls = new()
    {
        ["one slot"] = (One, Calm, null, $"lock; {Rolled}"),
        ["nothing to do"] = (Same, Calm, null, "lock; unlock => Completed"),
        ["first deployment"] = (Same, Calm, At("read the record", Undeployed),
            "lock; note; create es-a1; create es-b1; formed uuid-1; note Completed; unlock => Completed"),
        ["an instance"] = (Refresh, Calm, null,
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; beat; note es-b1; end es-b1-0; start es-b1; unmark n1; "
                + "note 1 done in 0 s; note Completed 1 done in 0 s; unlock => Completed"),
        ["several slots"] = (Next, Calm, null,
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note 1 done in 0 s; note es-c1 1 "
                + "done in 0 s; mark n2; beat; stop es-c1; start es-c1; unmark n2; note 2 done in 0 s; note es-a1 2 done in 0 s; mark "
                + "n0; beat; stop es-a1; start es-a1; unmark n0; note 3 done in 0 s; note Completed 3 done in 0 s; unlock => Completed"),
        ["behind a load balancer"] = (One, Balanced, null,
            "lock; ready; note es-b1; flush; mark n1; wait 10 s 2 times; beat; wait 5 s; beat; stop es-b1; start es-b1; unmark n1; "
                + "note 1 done in 25 s; note Completed 1 done in 25 s; unlock => Completed"),
        ["by the allocation setting"] = (One, Calm with { Suppression = SuppressionMode.AllocationSetting }, null,
            "lock; ready; note es-b1; flush; note es-b1 allocation; allocate primaries; beat; stop es-b1; start es-b1; allocate "
                + "all; note 1 done in 0 s; note Completed 1 done in 0 s; unlock => Completed"),
        ["resumed"] = (One, Calm, At("read the record", Begun(RollEnd.Running)),
            "lock; wait 10 s; wait 5 s; ready; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note 1 done; note "
                + "Completed 1 done; unlock => Completed"),
        ["run again after a halt"] = (One, Calm, At("read the record", Begun(RollEnd.Halted)),
            "lock; ready; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note 1 done; note Completed 1 done; unlock => "
                + "Completed"),
        ["a snapshot runs"] = (One, Impatient, At("lock", Snapshot(1)),
            "lock; wait 0.5 s 6 times; wait 0.6 s; wait 0.72 s; wait 0.86 s; wait 1 s 3 times; unlock => Halted no-snapshot-running"),
        ["a snapshot begins after the choice"] = (One, Impatient,
            Once("decide OpenSet", Snapshot(1)) + At("decide ReleaseSet", Snapshot(0)),
            $"lock; ready; note es-b1; flush; mark n1; wait 0.5 s 5 times; unmark n1; note; note es-b1; mark n1; beat; {Restarted}"),
        ["somebody else marks a node"] = (One, Calm, At("stop", MarkedByOthers), $"lock; {Rolled}"),
        ["it does not start"] = (One, Calm, At("read ECS", DoesNotStart),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; beat; note back; note back es-b1; beat; stop "
                + "es-b1; start es-b1; unmark n1; note back 1 done in 0 s; note RolledBack back 1 done in 0 s es-b1 did not start with "
                + "the new revision; unlock => RolledBack"),
        ["it does not start, and has no way back"] = (One, Calm with { AutomaticRollback = false }, At("read ECS", DoesNotStart),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note Halted es-b1 es-b1 did not "
                + "start with the new revision; unlock => Halted slot-failed"),
        ["too many actions"] = (One, Calm with { MaxActions = 2 }, null,
            "lock; ready; note es-b1; flush; mark n1; beat; unmark n1; note Halted es-b1 the roll has not finished after 2 actions, "
                + "which is its limit; unlock => Halted too-many-actions"),
        ["marks that do not appear"] = (One, Impatient, At("read Elasticsearch", Unmarked),
            "lock; ready; note es-b1; flush; mark n1; wait 0.5 s; mark n1; wait 0.5 s; mark n1; wait 0.5 s; mark n1; wait 0.5 s; "
                + "mark n1; wait 0.5 s; mark n1; wait 0.5 s; mark n1; wait 0.6 s; mark n1; note Halted es-b1 "
                + "Quorum's step 'keep the shard copies on es-b1 from being rebuilt elsewhere during the restart "
                + "(using the node shutdown API)' had no effect after 3 s of retries; unlock => Halted no-effect"),
        ["the machine stood still"] = (One, Calm, Once("decide Stop", c => c.Now += TimeSpan.FromSeconds(31)),
            "lock; ready; note es-b1; flush; mark n1; beat; trouble: "
                + "the cluster was last checked 31 s ago, so the roll checks it again before making a change; "
                + "wait 0.5 s; beat; stop es-b1; start es-b1; unmark n1; note 1 done in 32 s; note Completed 1 done in 32 s; unlock => "
                + "Completed"),
        ["lock held by somebody alive"] = (One, Calm, At("lock", LostLock),
            "lock; wait 5 s; lock; unlock => other is changing q: that run's last heartbeat was 0 s ago"),
        ["lock held by somebody dead"] = (One, Calm,
            Once("lock", c => c.Holder = new(false, "other", c.Now)) + At("wait", c => c.Holder = null), $"lock; wait 5 s; lock; {Rolled}"),
        ["lock lost before the stop"] = (One, Calm, At("flush", LostLock),
            "lock; ready; note es-b1; flush; mark n1; beat; unlock => Superseded lock-lost"),
        ["lock lost in a wait"] = (One, Balanced, At("flush", LostLock),
            "lock; ready; note es-b1; flush; mark n1; wait 10 s 2 times; beat; unlock => Superseded lock-lost"),
        ["lock not to be had"] = (One, Impatient, At("lock", Throttled),
            "lock; trouble: throttled; wait 5 s; lock; trouble: throttled; wait 5 s; lock; trouble: throttled; unlock => the "
                + "cluster's lock cannot be taken: throttled"),
        ["lock refused"] = (One, Calm, At("lock", Refused), "lock; unlock => the cluster's lock cannot be taken: no right"),
        ["lock not freed"] = (One, Calm, At("unlock", Refused),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note 1 done in 0 s; note Completed "
                + "1 done in 0 s; unlock; trouble: no right => Completed"),
        ["record unread"] = (One, Impatient, At("read the record", Throttled),
            "lock; trouble: throttled; wait 0.5 s; trouble: throttled; wait 0.5 s; "
                + "unlock => the roll's saved progress cannot be read from SSM: "
                + "throttled"),
        ["record unread once"] = (One, Impatient, Once("read the record", Throttled), $"lock; trouble: throttled; wait 0.5 s; {Rolled}"),
        ["record refused"] = (One, Calm, At("note", Refused), "lock; ready; note es-b1; unlock => Halted call-refused"),
        ["end not noted"] = (One, Calm, At("note Completed", Throttled),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note 1 done in 0 s; note Completed "
                + "1 done in 0 s; trouble: throttled; unlock => Completed"),
        ["ECS unread once"] = (One, Calm, Once("read ECS", Throttled), $"lock; wait 0.5 s; {Rolled}"),
        ["ECS unread"] = (One, Impatient, At("read ECS", Refused), "lock; wait 0.5 s 6 times; wait 0.6 s; unlock => Halted ecs-unreadable"),
        ["instances unread"] = (Refresh, Impatient, At("read instances", Refused),
            "lock; wait 0.5 s 6 times; wait 0.6 s; unlock => Halted instances-unreadable"),
        ["instances unread once"] = (Refresh, Calm, Once("read instances", Throttled),
            "lock; wait 0.5 s; ready; note es-b1; flush; mark n1; beat; stop es-b1; beat; note es-b1; end es-b1-0; start es-b1; "
                + "unmark n1; note 1 done in 0 s; note Completed 1 done in 0 s; unlock => Completed"),
        ["lock asked for too long"] = (One, Calm, Once("beat", c => c.Now += TimeSpan.FromSeconds(50)),
            "lock; ready; note es-b1; flush; mark n1; beat 2 times; trouble: "
                + "the cluster was last checked 50 s ago, so the roll checks it again before making a change; "
                + "wait 0.5 s; beat; stop es-b1; start es-b1; unmark n1; note 1 done in 51 s; note Completed 1 done in 51 "
                + "s; unlock => Completed"),
        ["mark throttled once"] = (One, Calm, Once("mark", Throttled),
            "lock; ready; note es-b1; flush; mark n1; trouble: throttled; wait 0.5 s; flush; mark n1; beat; stop es-b1; start "
                + "es-b1; unmark n1; note 1 done in 1 s; note Completed 1 done in 1 s; unlock => Completed"),
        ["stop throttled once"] = (One, Calm, Once("stop", Throttled),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; trouble: throttled; wait 0.5 s; beat; stop es-b1; start "
                + "es-b1; unmark n1; note 1 done in 1 s; note Completed 1 done in 1 s; unlock => Completed"),
        ["stop throttled"] = (One, Impatient, At("stop", Throttled),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; trouble: throttled; wait 0.5 s; beat; stop es-b1; trouble: "
                + "throttled; wait 1 s; beat; stop es-b1; trouble: throttled; unmark n1; note Halted es-b1 throttled; unlock => Halted "
                + "call-refused"),
        ["stop refused"] = (One, Calm, At("stop", Refused),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; unmark n1; note Halted es-b1 no right; unlock => Halted "
                + "call-refused"),
        ["stop refused, clean-up throttled"] = (One, Calm, At("stop", Refused) + At("unmark", Throttled),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; unmark n1; trouble: throttled; wait 0.5 s; unmark n1; "
                + "trouble: throttled; wait 0.5 s; unmark n1; trouble: throttled; wait 0.5 s; unmark n1; trouble: throttled; wait 0.5 s; "
                + "unmark n1; trouble: throttled; wait 0.5 s; unmark n1; trouble: throttled; wait 0.5 s; unmark n1; trouble: throttled; "
                + "wait 0.5 s; unmark n1; trouble: throttled; wait 0.5 s; unmark n1; trouble: throttled; wait 0.5 s; unmark n1; trouble: "
                + "throttled; wait 0.5 s; note Halted es-b1 no right; unlock => Halted call-refused"),
        ["stop and clean-up refused"] = (One, Calm, At("stop", Refused) + At("unmark", Refused),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; unmark n1; trouble: no right; note Halted es-b1 no right; "
                + "unlock => Halted call-refused"),
        ["getting ready throttled once"] = (One, Calm, Once("ready", Throttled), $"lock; ready; trouble: throttled; wait 0.5 s; {Rolled}"),
        ["getting ready refused"] = (One, Calm, At("ready", Refused), "lock; ready; unlock => Halted call-refused"),
        ["a slot of the set is away"] = (Two, Calm, At("read the record", OneOfZoneBAway),
            "lock; beat; stop es-b2; start es-b2; ready; flush; mark n2; beat; stop es-b1; start es-b1; unmark n2; note 1 done; "
                + "wait 10 s 2 times; beat; wait 10 s; note es-c1, es-c2 1 done; mark n4; mark n5; beat; stop es-c1; stop es-c2; start "
                + "es-c1; start es-c2; unmark n4; unmark n5; note 2 done in 0 s; note es-a1, es-a2 2 done in 0 s; mark n0; mark n1; "
                + "beat; stop es-a1; stop es-a2; start es-a1; start es-a2; unmark n0; unmark n1; note 3 done in 0 s; note Completed 3 "
                + "done in 0 s; unlock => Completed"),
        ["several slots behind a load balancer"] = (Next, Balanced, null,
            "lock; ready; note es-b1; flush; mark n1; wait 10 s 2 times; beat; wait 5 s; beat; stop es-b1; start es-b1; unmark n1; "
                + "note 1 done in 25 s; note es-c1 1 done in 25 s; mark n2; wait 10 s 2 times; beat; wait 5 s; beat; stop es-c1; start "
                + "es-c1; unmark n2; note 2 done in 50 s; note es-a1 2 done in 50 s; mark n0; wait 10 s 2 times; beat; wait 5 s; beat; "
                + "stop es-a1; start es-a1; unmark n0; note 3 done in 75 s; note Completed 3 done in 75 s; unlock => Completed"),
        ["no instance comes"] = (Refresh, Calm with { InstanceBudget = TimeSpan.FromSeconds(2) },
            After("end", At("read ECS", WithoutInstance)),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; beat; note es-b1; end es-b1-0; wait 0.5 s 5 times; start "
                + "es-b1; unmark n1; note Halted es-b1 es-b1 is still waiting for a new instance to replace es-b1-0: no instance is "
                + "starting or running (Auto Scaling is given 2 s to launch one from version 2 of launch template lt); "
                + "unlock => Halted instance-late"),
        ["too old to come back"] = (One, Calm, At("read the record", A1TurnedBack) + At("read ECS", OldAmongNew),
            "lock; wait 10 s; wait 5 s; beat; stop es-b1; start es-b1; note Halted es-b1 would join with Elasticsearch 8.17.2, but "
                + "every node of the cluster runs a newer version and refuses older nodes: the rollback cannot finish; "
            + "unlock => Halted old-among-new"),
        ["record read refused"] = (One, Calm, At("read the record", Refused),
            "lock; unlock => the roll's saved progress cannot be read from SSM: no right"),
        ["ECS unread once, and it does not start"] = (One, Calm, Once("read ECS", Throttled) + At("read ECS", DoesNotStart),
            "lock; wait 0.5 s; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; beat; note back; note back es-b1; "
                + "beat; stop es-b1; start es-b1; unmark n1; note back 1 done in 0 s; note RolledBack back 1 done in 0 s es-b1 did not "
                + "start with the new revision; unlock => RolledBack"),
        ["lock not freed in time"] = (One, Calm, At("unlock", Throttled),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note 1 done in 0 s; note Completed "
                + "1 done in 0 s; unlock; trouble: throttled => Completed"),
        ["lock asked for too long, and lost"] = (One, Calm, Once("beat", c => { c.Now += TimeSpan.FromSeconds(50); LostLock(c); }),
            "lock; ready; note es-b1; flush; mark n1; beat; unlock => Superseded lock-lost"),
        ["its instance is lost after the start"] = (One, Calm with { JoinBudget = TimeSpan.FromSeconds(1) },
            After("start", At("read ECS", LostInstance)),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; wait 0.5 s 3 times; unmark n1; note Halted "
                + "es-b1 es-b1 cannot start: ECS has no ACTIVE container instance for this slot; "
                + "unlock => Halted instance-lost"),
        ["ECS unread after the choice"] = (One, Impatient, After("note", At("read ECS", Refused)),
            "lock; ready; note es-b1; flush; mark n1; wait 0.5 s 6 times; wait 0.6 s; unmark n1; note Halted es-b1 ECS cannot be "
                + "read: no right; unlock => Halted ecs-unreadable"),
        ["stop refused, by the allocation setting"] = (One, Calm with { Suppression = SuppressionMode.AllocationSetting },
            At("stop", Refused),
            "lock; ready; note es-b1; flush; note es-b1 allocation; allocate primaries; beat; stop es-b1; allocate all; note "
                + "Halted es-b1 no right; unlock => Halted call-refused"),
        ["somebody else marks another node"] = (One, Calm, At("stop", C1MarkedByOthers) + At("start", Refused),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note Halted es-b1 no right; unlock "
                + "=> Halted call-refused"),
        ["a slot of the set has not joined yet"] = (Two, Impatient, At("read the record", OneOfZoneBJoins),
            "lock; ready; flush; mark n2; wait 0.5 s 6 times; wait 0.6 s; unmark n2; note Halted es-b1, es-b2 of unknown nodes "
                + "Quorum's step 'keep the shard copies on es-b1, es-b2 from being rebuilt elsewhere during the restart "
                + "(using the node shutdown API)' had no effect after 3 s of retries; "
                + "unlock => Halted no-effect"),
        ["instance not ended once"] = (Refresh, Calm, Once("end", Throttled),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; beat; note es-b1; end es-b1-0; trouble: throttled; wait "
                + "0.5 s; beat; note es-b1; end es-b1-0; start es-b1; unmark n1; note 1 done in 1 s; note Completed 1 done in 1 s; "
                + "unlock => Completed"),
        ["three calls throttled, but not in a row"] = (One, Impatient,
            Once("mark", Throttled) + Once("stop", Throttled) + Once("start", Throttled),
            "lock; ready; note es-b1; flush; mark n1; trouble: throttled; wait 0.5 s; flush; mark n1; beat; stop es-b1; trouble: "
                + "throttled; wait 0.5 s; beat; stop es-b1; start es-b1; trouble: throttled; wait 0.5 s; start es-b1; unmark n1; note 1 "
                + "done in 2 s; note Completed 1 done in 2 s; unlock => Completed"),
        ["end refused"] = (One, Calm, At("note Completed", Refused),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note 1 done in 0 s; note Completed "
                + "1 done in 0 s; trouble: no right; unlock => Completed"),
        ["ECS unread once after the stop"] = (One, Calm, After("stop", Once("read ECS", Throttled)),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; wait 0.5 s; start es-b1; unmark n1; note 1 done in 1 s; "
                + "note Completed 1 done in 1 s; unlock => Completed"),
        ["instances unread once after the stop"] = (Refresh, Calm, After("stop", Once("read instances", Throttled)),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; wait 0.5 s; beat; note es-b1; end es-b1-0; start es-b1; "
                + "unmark n1; note 1 done in 1 s; note Completed 1 done in 1 s; unlock => Completed"),
        ["ended instance still listed"] = (Refresh, Calm, At("lock", c => c.ListsEnded = true),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; beat; note es-b1; end es-b1-0; wait 0.5 s; start es-b1; "
                + "unmark n1; note 1 done in 1 s; note Completed 1 done in 1 s; unlock => Completed"),
        ["the machine stood still before the instance ended"] = (Refresh, Calm,
            Once("decide Replace", c => c.Now += TimeSpan.FromSeconds(31)),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; beat; note es-b1; trouble: "
                + "the cluster was last checked 31 s ago, so the roll checks it again before making a change; "
                + "wait 0.5 s; beat; note es-b1; end es-b1-0; start es-b1; unmark n1; note 1 done "
                + "in 32 s; note Completed 1 done in 32 s; unlock => Completed"),
        ["the machine stood still for half the life of a lock"] = (One, ShortLock,
            Once("decide Stop", c => c.Now += TimeSpan.FromSeconds(16)),
            "lock; ready; note es-b1; flush; mark n1; beat; trouble: "
                + "the cluster was last checked 16 s ago, so the roll checks it again before making a change; "
                + "wait 0.5 s; beat; stop es-b1; start es-b1; unmark n1; note 1 done in 17 s; note Completed 1 done in 17 s; unlock => "
                + "Completed"),
        ["a snapshot begins while it gets ready"] = (One, Impatient, At("ready", Snapshot(1)),
            "lock; ready; wait 0.5 s 6 times; wait 0.6 s; wait 0.72 s; wait 0.86 s; wait 1 s 3 times; unlock => Halted "
                + "no-snapshot-running"),
        ["a snapshot ends the choice, and does not end"] = (One, Impatient, Once("decide OpenSet", Snapshot(1)),
            "lock; ready; note es-b1; flush; mark n1; wait 0.5 s 5 times; unmark n1; note; wait 0.5 s 6 times; wait 0.6 s; wait "
                + "0.72 s; wait 0.86 s; wait 1 s 3 times; note Halted 1 snapshot running; unlock => Halted no-snapshot-running"),
        ["marked by somebody else, whom nobody minds"] = (One, Calm with { SkipRules = ["no-leftovers"] }, At("lock", MarkedByOthers),
            $"lock; {Rolled}"),
        ["setting throttled once"] = (One, Calm with { Suppression = SuppressionMode.AllocationSetting },
            Once("allocate primaries", Throttled),
            "lock; ready; note es-b1; flush; note es-b1 allocation; allocate primaries; trouble: throttled; wait 0.5 s; flush; "
                + "allocate primaries; beat; stop es-b1; start es-b1; allocate all; note 1 done in 1 s; note Completed 1 done in 1 s; "
                + "unlock => Completed"),
        ["flushed again while the balancer drains"] = (One, Balanced with { FlushLife = TimeSpan.FromSeconds(12) }, null,
            "lock; ready; note es-b1; flush; mark n1; wait 10 s 2 times; beat; wait 1 s; flush; wait 4 s; beat; stop es-b1; start "
                + "es-b1; unmark n1; note 1 done in 25 s; note Completed 1 done in 25 s; unlock => Completed"),
        ["marks that do not appear, flushed again"] = (One, Impatient with { FlushLife = TimeSpan.FromSeconds(2) },
            At("read Elasticsearch", Unmarked),
            "lock; ready; note es-b1; flush; mark n1; wait 0.5 s; mark n1; wait 0.5 s; mark n1; wait 0.5 s; mark n1; wait 0.5 s; "
                + "mark n1; wait 0.5 s; flush; mark n1; wait 0.5 s; mark n1; wait 0.6 s; mark n1; note Halted es-b1 "
                + "Quorum's step 'keep the shard copies on es-b1 from being rebuilt elsewhere during the restart "
                + "(using the node shutdown API)' had no effect after 3 s of retries; unlock => Halted no-effect"),
        ["marks that do not appear after a wait"] = (One, Impatient,
            Once("lock", Snapshot(1)) + At("wait 0.86 s", Snapshot(0)) + At("read Elasticsearch", Unmarked),
            "lock; wait 0.5 s 6 times; wait 0.6 s; wait 0.72 s; wait 0.86 s; ready; note es-b1; flush; mark n1; wait 0.5 s; mark "
                + "n1; wait 0.5 s; mark n1; wait 0.5 s; mark n1; wait 0.5 s; mark n1; wait 0.5 s; mark n1; wait 0.5 s; mark n1; wait 0.6 "
                + "s; mark n1; note Halted es-b1 "
                + "Quorum's step 'keep the shard copies on es-b1 from being rebuilt elsewhere during the restart "
                + "(using the node shutdown API)' had no effect after 3 s of retries; unlock => Halted no-effect"),
        ["somebody else deploys"] = (One, Calm,
            At("start", c => c.Seen = c.Seen with { Ecs = c.Seen.Ecs.With(0, s => s with { TaskDefinition = "x:9" }) }),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note Superseded somebody else set "
                + "es-a1 to task definition x:9, but this roll deploys q-es-a1:1; unlock => Superseded other-revision"),
        ["somebody else stops another slot"] = (Next, Calm, At("start es-b1", c => Away(c, 2, s => s with { Desired = 0 })),
            "lock; ready; note es-b1; flush; mark n1; beat; stop es-b1; start es-b1; note es-b1, es-c1; start es-c1; unmark n1; "
                + "note 1 done in 0 s; note es-a1 1 done in 0 s; mark n0; beat; stop es-a1; start es-a1; unmark n0; note 2 done in 0 s; "
                + "note Completed 2 done in 0 s; unlock => Completed"),
        ["resumed on the way back"] = (One, Calm, At("read the record", TurnedBack),
            "lock; wait 10 s; wait 5 s; ready; note back es-b1; flush; mark n1; beat; stop es-b1; start es-b1; unmark n1; note "
                + "back 1 done in 0 s; note RolledBack back 1 done in 0 s why; unlock => RolledBack"),
        ["run again, and nothing is left"] = (Same, Calm, At("read the record", c => c.Record = c.Seen.Record),
            "lock; wait 10 s; wait 5 s; note Completed; unlock => Completed"),
        ["Elasticsearch unread, and the slot failed"] = (One, Calm with { UnreadPatience = TimeSpan.FromSeconds(2) },
            At("lock", FailedAndUnread) + At("stop", c => c.Change(_ => Make.Calm(One).Cluster)),
            "lock; wait 0.5 s 4 times; beat; stop es-b1; note es-b1 of unknown nodes; start es-b1; note 1 done in 0 s; note "
                + "Completed 1 done in 0 s; unlock => Completed"),
    };

    public static TheoryData<string> Names => [.. Rolls.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Roll_OnAnyDay_MakesTheseCalls(string day)
    {
        var (goal, policy, before, told) = Rolls[day];
        var cluster = new ObedientCluster(goal);
        cluster.Before = call => before?.Invoke(cluster, call);
        string end;
        try
        {
            var result = cluster.Roll(policy);
            end = $"{result.End} {result.Decision.Why?.Name}".TrimEnd();
        }
        catch (StageException refused)
        {
            end = refused.Message;
        }
        Assert.Equal(told, $"{string.Join("; ", Short(cluster.Told))} => {end}");
    }

    /// <summary>The write proof, say, which may take a while: others must see that somebody is at work.</summary>
    [Fact]
    public void Roll_GettingReadyTakesTime_KeepsTheLockAndBeginsAfterIt()
    {
        var (ready, waits) = (new TaskCompletionSource(), 0);
        var cluster = new ObedientCluster(One) { Ready = ready.Task };
        cluster.Before = call =>
        {
            if (call == "wait 20 s" && ++waits == 3) ready.SetResult();
            if (call == "beat" && waits == 1) throw new TransientPortException("throttled");
            if (call == "beat" && waits == 2) throw new RefusedPortException("no right");
        };
        var result = cluster.Roll(Calm);
        Assert.Equal((RollEnd.Completed, RollEnd.Completed), (result.End, result.Record.End));
        Assert.Equal(
            [
                "lock", "ready", "wait 20 s", "beat", "trouble: throttled", "wait 20 s", "beat", "trouble: no right", "wait 20 s", "beat",
                "note es-b1",
            ],
            cluster.Told.Take(11));
        var refused = new ObedientCluster(One) { Ready = Task.FromException(new RefusedPortException("no right")) }.Roll(Calm);
        Assert.Equal(RollEnd.Halted, refused.End);
    }

    [Fact]
    public void Roll_Waiting_TellsEachDecisionOnceAndLooksAtRandomTimes()
    {
        var cluster = new ObedientCluster(One);
        var decided = new List<string>();
        cluster.Before = call =>
        {
            if (call == "lock") Snapshot(1)(cluster);
            if (call.StartsWith("d", StringComparison.Ordinal)) decided.Add(call);
        };
        cluster.Roll(Impatient, chance: 1);
        Assert.Equal(["decide Wait", "decide Halt"], decided);
        Assert.Equal(["wait 0.6 s", "wait 0.6 s"], cluster.Told.Skip(1).Take(2));

        decided.Clear();
        cluster.Before = decided.Add;
        Snapshot(0)(cluster);
        cluster.Roll(Calm);
        Assert.Equal(["decide OpenSet", "done OpenSet", "decide Prepare"], decided.Where(call => call[0] == 'd').Take(3));
        // Only what may have changed is read again.
        Assert.Equal((7, 6), (decided.Count(call => call == "read ECS"), decided.Count(call => call == "read Elasticsearch")));
    }

    [Fact]
    public void Roll_FlushIsNotAnswered_GoesOnWithoutIt()
    {
        var cluster = new ObedientCluster(One);
        cluster.Before = call => At("flush", Throttled)(cluster, call);
        Assert.Equal(RollEnd.Completed, cluster.Roll(Calm).End);
        Assert.Equal(
            ["flush", "trouble: the indices could not be flushed; continuing without a flush: throttled"],
            cluster.Told.Where(call => call.Contains("flush")));
    }

    [Theory]
    [InlineData(RollEnd.Running, RollEnd.Completed)]
    [InlineData(RollEnd.Halted, RollEnd.Completed)]
    [InlineData(RollEnd.RolledBack, RollEnd.RolledBack)]
    internal void Roll_NothingToDoAfterTheChangeWasTakenBack_FinishesTheLastRecord(RollEnd before, RollEnd after)
    {
        var cluster = new ObedientCluster(Same) { Record = Make.Calm(One).Record.Open(SlotSet.Of(B1)) with { End = before } };
        Assert.True(cluster.Roll(Calm).ChangedNothing);
        Assert.Equal((after, before == after), (cluster.Record!.End, cluster.Record.TouchedSlots.Contains(B1)));
    }

    /// <summary>A rollback does not wait for copies that are stuck, but these were only held back by its own setting.</summary>
    [Fact]
    public void Rollback_YellowWhileItHoldsCopiesBack_LetsThemMoveBeforeItStopsASlot()
    {
        var cluster = new ObedientCluster(One);
        cluster.Record = cluster.Seen.Record.Open(SlotSet.Of(B1)) with { AllocationSet = true };
        cluster.Change(seen => seen with { Health = HealthStatus.Yellow, Settings = Make.Allocation("primaries") });
        cluster.Before = call => At("start", c => c.Change(seen => seen with { Health = HealthStatus.Green }))(cluster, call);

        var result = cluster.Roll(Calm with { TakesBack = true, Suppression = SuppressionMode.AllocationSetting });

        Assert.Equal(RollEnd.Completed, result.End);
        Assert.Equal(
            ["allocate all", "allocate primaries", "stop es-b1", "allocate all"],
            cluster.Told.Where(call => call.Split(' ')[0] is "allocate" or "stop"));
    }

    [Fact]
    public void Roll_Cancelled_SaysWhereItStands()
    {
        var cluster = new ObedientCluster(One);
        using var cancel = new CancellationTokenSource();
        cluster.Before = call =>
        {
            if (call == "stop es-b1") cancel.Cancel();
        };
        var cancelled = Assert.Throws<RollCancelledException>(() => cluster.Roll(Calm, cancellation: cancel.Token));
        Assert.Equal(
            "cancelled between two steps: es-b1 is down; "
                + "es-b1 is still registered with Elasticsearch's node shutdown API (the next run clears that)",
            cancelled.Message);
        Assert.Equal(["stop es-b1", "unlock"], cluster.Told.TakeLast(2));
        cancelled = Assert.Throws<RollCancelledException>(() => new ObedientCluster(One).Roll(Calm, cancellation: cancel.Token));
        Assert.Equal("cancelled before anything was done", cancelled.Message);
    }

    private static Goal Change(Goal goal, int slot, Goal other) => new("q", goal.Slots.SetItem(slot, other.Slots[slot] with
    {
        Target = goal.Refreshes ? null : other.Slots[slot].Target,
    }));

    /// <summary>Calls that follow themselves are written once.</summary>
    private static IEnumerable<string> Short(List<string> told)
    {
        for (var (from, to) = (0, 0); from < told.Count; from = to)
        {
            while (to < told.Count && told[to] == told[from]) to++;
            yield return to - from == 1 ? told[from] : $"{told[from]} {to - from} times";
        }
    }

    /// <summary>From a call on.</summary>
    private static Hook After(string first, Hook then) => (cluster, call) =>
    {
        if (cluster.Told.Exists(each => each.StartsWith(first, StringComparison.Ordinal))) then(cluster, call);
    };

    private static Hook At(string call, Action<ObedientCluster> what) => (cluster, told) =>
    {
        if (told.StartsWith(call, StringComparison.Ordinal)) what(cluster);
    };

    private static Hook Once(string call, Action<ObedientCluster> what) => At(call, cluster =>
    {
        if (cluster.Hit.Add(call)) what(cluster);
    });

    private static void Throttled(ObedientCluster cluster) => throw new TransientPortException("throttled");

    private static void Refused(ObedientCluster cluster) => throw new RefusedPortException("no right");

    private static void LostLock(ObedientCluster cluster) => cluster.Holder = new(false, "other", cluster.Now);

    private static Action<ObedientCluster> Snapshot(int running) => c => c.Change(cluster => cluster with { SnapshotsInFlight = running });

    private static Action<ObedientCluster> Begun(RollEnd end) =>
        cluster => cluster.Record = cluster.Seen.Record.Open(SlotSet.Of(B1)) with { End = end };

    private static void Unmarked(ObedientCluster cluster) => cluster.Change(seen => seen with { ShutdownRecords = [] });

    private static void MarkedByOthers(ObedientCluster cluster) =>
        cluster.Change(seen => seen with { ShutdownRecords = seen.ShutdownRecords.Add(new("n1", B1, "RESTART", "theirs")) });

    private static void C1MarkedByOthers(ObedientCluster cluster) =>
        cluster.Change(seen => seen with { ShutdownRecords = seen.ShutdownRecords.Add(new("n2", 2, "RESTART", "theirs")) });

    private static void Undeployed(ObedientCluster cluster) => cluster.Seen = cluster.Seen with
    {
        Bootstrapped = null,
        Ecs = cluster.Seen.Ecs.With(0, _ => SlotService.Absent).With(B1, _ => SlotService.Absent),
    };

    /// <summary>The new revision ends as soon as it has begun.</summary>
    private static void DoesNotStart(ObedientCluster cluster)
    {
        if (cluster.Seen.Ecs.Slots[B1] is not { Desired: 1 } service || service.TaskDefinition != One.Slots[B1].Target) return;
        Away(cluster, B1, s => s with { FailedTasks = 2 });
    }

    private static void Away(ObedientCluster cluster, int slot, Func<SlotService, SlotService> change)
    {
        var ecs = cluster.Seen.Ecs.With(slot, service => change(service) with { Task = null, LiveTasks = 0 });
        cluster.Seen = cluster.Seen with { Ecs = ecs };
        cluster.Change(seen => seen with { Joined = seen.Joined - SlotSet.Of(slot), Nodes = seen.Nodes.SetItem(slot, null) });
    }

    private static void OneOfZoneBAway(ObedientCluster cluster)
    {
        cluster.Record = cluster.Seen.Record.Open(SlotSet.Of(2, 3)) with { End = RollEnd.Halted };
        Away(cluster, 3, s => s with { DeploymentStarted = cluster.Now });
    }

    private static void LostInstance(ObedientCluster cluster) => Away(cluster, B1, s => s with { InstanceReady = false, FailedTasks = 2 });

    private static void OneOfZoneBJoins(ObedientCluster cluster)
    {
        var running = cluster.Seen.Ecs.Slots[3].Task! with { StartedAt = cluster.Now };
        OneOfZoneBAway(cluster);
        cluster.Seen = cluster.Seen with { Ecs = cluster.Seen.Ecs.With(3, s => s with { Task = running, LiveTasks = 1 }) };
    }

    private static void WithoutInstance(ObedientCluster cluster) => cluster.Seen = cluster.Seen with
    {
        Instances = cluster.Seen.Instances! with { Slots = cluster.Seen.Instances.Slots.SetItem(B1, []) },
        Ecs = cluster.Seen.Ecs.With(B1, s => s with { InstanceReady = false, ReadyInstance = null }),
    };

    private static void A1TurnedBack(ObedientCluster cluster) =>
        cluster.Record = cluster.Seen.Record.Open(SlotSet.Of(0)).TurnBack("why");

    /// <summary>es-b1 fails whatever is done, and all others run a newer version.</summary>
    private static void OldAmongNew(ObedientCluster cluster)
    {
        if (cluster.Seen.Ecs.Slots[B1].Desired == 1) Away(cluster, B1, s => s with { FailedTasks = 2 });
        cluster.Change(seen => seen with
        {
            Nodes = [.. seen.Nodes.Select(node => node is null ? null : node with { Version = new(8, 18, 1) })],
        });
    }

    private static void FailedAndUnread(ObedientCluster cluster)
    {
        Away(cluster, B1, s => s with { FailedTasks = 2, TaskDefinition = One.Slots[B1].Target });
        cluster.Change(seen => ClusterSnapshot.Unreachable(seen.At, "no master", 3));
    }

    private static void TurnedBack(ObedientCluster cluster)
    {
        cluster.Record = cluster.Seen.Record.Open(SlotSet.Of(B1)).TurnBack("why");
        cluster.Seen = cluster.Seen with { Ecs = cluster.Seen.Ecs.With(B1, s => s with { TaskDefinition = One.Slots[B1].Target }) };
    }
}
