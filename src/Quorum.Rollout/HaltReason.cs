using Quorum.Foundation;

namespace Quorum.Rollout;

/// <summary>Why a roll waits or ends, other than by a rule.</summary>
public static class HaltReason
{
    /// <summary>Names that others than people look at.</summary>
    public const string LockLostName = "lock-lost", OldAmongNewName = "old-among-new";

    /// <summary>With these, a slot's machine holds the roll up, and nothing speaks against what is being deployed.</summary>
    internal static readonly string[] OfAMachine = ["slot-not-up", "instance-lost", "instance-late", "capacity", "stop-stuck"];

    // No revision brings an AMI back: the launch template does.
    private static readonly string FormerAmi =
        "If the new AMI, instance type or user data is the cause: pin the former one in the profile (an AMI: amiId in InfraOptions), "
        + $"{Advice.ProvisionInfra}, then {Advice.RefreshInstances}";

    private static string LogsOf(RollView view, int slot) => $"its log: {Advice.Logs.With("--logs-of", view.NameOf(slot))}";

    // ---- what cannot be read or called -------------------------------------------------------------------------------------------------

    public static Finding EcsUnreadable(string why) => new(
        "ecs-unreadable",
        $"ECS cannot be read: {why}",
        "check the credentials' rights (ecs:Describe*, ecs:List*) and the network; run again");

    public static Finding ClusterUnreadable(string why) => new(
        "elasticsearch-unreadable",
        $"Elasticsearch cannot be read: {why}",
        "when only the way to it is broken: check how this machine reaches the cluster (--cluster-access direct or ssm) and run again. "
            + $"When the cluster itself is down since a roll: {Advice.Rollback.With("--ecs-alone")}, which does not ask Elasticsearch");

    public static Finding InstancesUnreadable(string why) => new(
        "instances-unreadable",
        $"the slots' instances cannot be read: {why}",
        "check the credentials' rights (ec2:DescribeInstances) and the network; run again");

    public static Finding Refused(string refusal) => new(
        "call-refused", refusal, $"{Advice.Verify} says which right or quota is missing; then run again: the roll continues from there");

    // ---- others -------------------------------------------------------------------------------------------------------------------------

    public static Finding LockLost(string holder) => new(
        LockLostName, $"another deployer took the roll's lock: {holder}", "let that one finish; run again afterwards");

    public static Finding OtherRevision(RollView view, int slot) => new(
        "other-revision",
        $"somebody else set {view.NameOf(slot)} to {RevisionName(view.Ecs.Slots[slot].TaskDefinition)}, "
            + $"this roll wants {RevisionName(view.Goal.Slots[slot].Target)}",
        "find out who deployed; run again to start a roll from the present state");

    public static Finding WrongDigest(RollView view, int slot) => new(
        "wrong-digest",
        $"{view.NameOf(slot)} runs {view.Ecs.Slots[slot].Task?.Digest} though its revision names {view.Goal.Slots[slot].Digest}",
        "the instance took an image from elsewhere: compare DescribeImages with the instance's docker images, then run again");

    // ---- slots that do not come back ----------------------------------------------------------------------------------------------------

    public static Finding StopStuck(RollView view, int slot) => new(
        "stop-stuck",
        $"the task of {view.NameOf(slot)} is not STOPPED {Words.Span(view.Policy.StopTimeout + view.Policy.StopGrace)} after "
            + $"it was told to",
        $"{Advice.Status} says whether its ECS agent is connected; when the task has stopped, run again: {view.NameOf(slot)} starts first"
            + $"\nsee {Advice.Docs("stuck-roll")}");

    public static Finding SlotNotUp(RollView view, int slot) => new(
        "slot-not-up",
        $"{view.NameOf(slot)} is not in the cluster{SlotFailure.Why(view, slot)}. This roll did not touch it",
        $"bring {view.NameOf(slot)} back, then run again; {LogsOf(view, slot)}\nsee {Advice.Docs("slot-will-not-start")}");

    /// <summary>
    /// On the way back: a slot that this roll did not touch is too old for what the others run by now. Only the way forward makes it newer.
    /// </summary>
    public static Finding OldAmongNew(RollView view, int slot) => new(
        OldAmongNewName,
        $"{view.NameOf(slot)} would join with Elasticsearch {view.Ecs.Slots[slot].Version}, "
            + "but every node of the cluster runs a newer version and refuses it: the rollback cannot finish",
        $"{Advice.Deploy} again: it goes forward from here and starts with {view.NameOf(slot)}");

    /// <param name="slot">The first slot that is not in the cluster; -1 when all are.</param>
    public static Finding NotFormed(RollView view, int slot)
    {
        var missing = slot >= 0 ? $": {view.NameOf(slot)} is not in it{SlotFailure.Why(view, slot)}" : "";
        return new(
            "not-formed",
            $"the first deployment has not formed a cluster{missing}{(view.Cluster.Unread is { } why ? $" ({why})" : "")}",
            $"correct the cause and run again: there is no data yet, all slots start afresh; {Advice.Logs} says more"
                + $"\nsee {Advice.Docs("slot-will-not-start")}");
    }

    public static Finding SlotFailed(RollView view, int slot) =>
        view.Policy.TakesBack ? EarlierRevisionFailed(view, slot) : NewRevisionFailed(view, slot);

    private static Finding EarlierRevisionFailed(RollView view, int slot) => new(
        "slot-failed",
        $"{view.NameOf(slot)} did not start with the earlier revision{SlotFailure.Why(view, slot)}",
        $"{Advice.Deploy} goes forward again; or correct the cause, then {Advice.Rollback}\n{LogsOf(view, slot)}"
            + $"\nsee {Advice.Docs("slot-will-not-start")}");

    private static Finding NewRevisionFailed(RollView view, int slot) => new(
        "slot-failed",
        $"{view.NameOf(slot)} did not start with the new revision{SlotFailure.Why(view, slot)}",
        $"{Advice.Rollback}, or correct images/elasticsearch and run again; {LogsOf(view, slot)}"
            + $"\nsee {Advice.Docs("slot-will-not-start")}");

    public static Finding NewSlotFailed(RollView view, int slot) => new(
        "new-slot-failed",
        $"{view.NameOf(slot)} is new and did not start{SlotFailure.Why(view, slot)}. It has no earlier revision to go back to",
        $"correct the cause and run again, or take the slot out again; {LogsOf(view, slot)}\nsee {Advice.Docs("slot-will-not-start")}");

    public static Finding BackFailed(RollView view, int slot) => new(
        "rollback-failed",
        $"{view.NameOf(slot)} did not start with the earlier revision either{SlotFailure.Why(view, slot)}",
        $"{SlotFailure.ForMissingParameter(view, slot) ?? OfTheMachine(view, slot)}\nsee {Advice.Docs("slot-will-not-start")}");

    private static string OfTheMachine(RollView view, int slot) =>
        $"the cause is not the new revision but the slot's instance or volume: {LogsOf(view, slot)}\n{BeyondTheRevision(view, slot)}";

    private static string BeyondTheRevision(RollView view, int slot) => SlotFailure.IsOutOfMemory(view.Ecs.Slots[slot])
        ? $"choose an instance type with more memory, then {Advice.Deploy}"
        : $"if its data is too new or damaged: {Advice.To("WipeSlot").With("--slot-to-wipe", view.NameOf(slot))}";

    /// <summary>The newer version has opened the data path.</summary>
    public static Finding VersionCannotGoBack(RollView view, int slot) => new(
        "version-cannot-go-back",
        $"{view.NameOf(slot)} did not start with Elasticsearch {view.Goal.Slots[slot].Version}{SlotFailure.Why(view, slot)}. "
            + $"It may have opened the data, and {view.Record.PreviousOf(slot)?.Version.ToString() ?? "the older version"} "
            + "refuses such data",
        $"{SlotFailure.WaysOut(view, slot)}\nsee {Advice.Docs("failed-upgrade")}");

    public static Finding VotersMissing(int voters, int whole) => new(
        "voters-missing",
        $"the voting configuration has {voters} of {whole} slots",
        "see GET /_cluster/state?filter_path=metadata.cluster_coordination; run again");

    // ---- instances ----------------------------------------------------------------------------------------------------------------------

    public static Finding NotDeployed(string missing) => new(
        "not-deployed", missing, $"{Advice.Deploy}; it starts on instances of the present launch template");

    public static Finding InstanceLost(RollView view, int slot) => new(
        "instance-lost",
        $"{view.NameOf(slot)} cannot start: no ACTIVE container instance carries its attribute",
        $"{Advice.Status} says why; run again when the slot has an instance");

    /// <summary>Only a person can find out why none comes: quota, capacity of the zone, the AMI, user data.</summary>
    public static Finding InstanceLate(RollView view, int slot)
    {
        var place = view.Record.ReplacedOf(slot) is { } ended ? $" in the place of {ended}" : "";
        return new(
            "instance-late",
            $"{view.NameOf(slot)} has no instance of {view.Goal.Slots[slot].Launch} yet{place}: {SlotFailure.InstanceNow(view, slot)} "
                + $"(limit {Words.Span(view.Policy.InstanceBudget)})",
            "the activity of its Auto Scaling group and the instance's console output say why; "
                + $"{view.NameOf(slot)} starts by itself when one is registered, then run again. {FormerAmi}");
    }

    public static Finding InstanceCameBehind(RollView view, int slot)
    {
        var came = view.Observation.Instances?.BehindOf(slot, view.Goal);
        return new(
            "instance-came-behind",
            $"{view.NameOf(slot)} got {came?.Id} of {came?.From} in the place of {view.Record.ReplacedOf(slot)}, "
                + $"and {view.Goal.Slots[slot].Launch} is wanted: its Auto Scaling group does not use it",
            $"{Advice.ProvisionInfra} brings the group to its launch template's version; then {Advice.RefreshInstances}");
    }

    /// <summary>No revision changed, so there is nothing that a way back could put right.</summary>
    public static Finding NewInstanceFailed(RollView view, int slot) => new(
        "new-instance-failed",
        $"{view.NameOf(slot)} did not come back on its new instance {view.Ecs.Slots[slot].ReadyInstance}{SlotFailure.Why(view, slot)}",
        $"{Advice.Logs} says what its node does; run again when it is fixed. {FormerAmi}");

    // ---- limits -------------------------------------------------------------------------------------------------------------------------

    public static Finding NoProgress(RollView view, Decision wait) => new(
        "no-progress",
        $"nothing could be done for {Words.Span(view.Policy.NoProgressBudget)} (waiting for {wait.For.ToString().ToLowerInvariant()}"
            + $"{(wait.Slots.IsEmpty ? "" : $" of {view.NameOf(wait.Slots.First)}")})",
        $"{Advice.Status} shows where it stands; run again to continue\nsee {Advice.Docs("stuck-roll")}");

    public static Finding RollBudget(TimeSpan limit) => new(
        "roll-budget", $"the roll took longer than {Words.Span(limit)}", "run again to continue from there");

    public static Finding TooManyActions(int actions) => new(
        "too-many-actions",
        $"{actions} actions did not reach the goal",
        "this is a fault of the pipeline: keep artifacts/roll.json and report it");

    public static Finding NoEffect(string action, TimeSpan tried) => new(
        "no-effect",
        $"this step had no effect after {Words.Span(tried)} of retries: {action}",
        "look at the service's events and at Elasticsearch's log; run again to continue");

    /// <summary><c>family:revision</c> of a task definition ARN.</summary>
    internal static string RevisionName(string? arn) => arn is null ? "(nothing)" : arn[(arn.LastIndexOf('/') + 1)..];
}
