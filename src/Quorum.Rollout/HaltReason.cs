using Quorum.Foundation;
using Quorum.Rollout.Planning;

namespace Quorum.Rollout;

/// <summary>Why a roll waits or ends, other than by a rule.</summary>
internal static class HaltReason
{
    /// <summary>Names that others than people look at.</summary>
    public const string LockLostName = "lock-lost", OldAmongNewName = "old-among-new";

    /// <summary>With these, a slot's machine holds the roll up, and nothing speaks against what is being deployed.</summary>
    internal static readonly string[] OfAMachine = ["slot-not-up", "instance-lost", "instance-late", "capacity", "stop-stuck"];

    // No revision brings an AMI back: the launch template does.
    private static string FormerAmi =>
        $"If the new AMI, instance type or user data is the cause, set its previous value in the profile "
        + $"(for an AMI, set \"amiId\" in InfraOptions), run {Advice.ProvisionInfra}, then run {Advice.RefreshInstances}";

    private static string LogsOf(RollView view, int slot) =>
        $"to read the slot's log, run {Advice.Logs.With("--logs-of", view.NameOf(slot))}";

    // ---- what cannot be read or called -------------------------------------------------------------------------------------------------

    public static Finding EcsUnreadable(string why) => new(
        "ecs-unreadable",
        $"ECS cannot be read: {why}",
        "check your permissions (ecs:Describe*, ecs:List*) and the network, then run again");

    public static Finding ClusterUnreadable(string why) => new(
        "elasticsearch-unreadable",
        $"Elasticsearch cannot be read: {why}",
        $"if only the connection is broken, check how this machine reaches the cluster (--cluster-access direct or ssm) and run again. "
            + $"If the cluster itself went down in a roll, roll back without querying Elasticsearch: "
            + $"{Advice.Rollback.With("--ecs-alone")}");

    public static Finding InstancesUnreadable(string why) => new(
        "instances-unreadable",
        $"the slots' instances cannot be read: {why}",
        "check your permissions (ec2:DescribeInstances) and the network, then run again");

    public static Finding Refused(string refusal) => new(
        "call-refused",
        refusal,
        $"if the error is about a permission or quota, run {Advice.Verify}; when the cause is fixed, run again to resume");

    // ---- others -------------------------------------------------------------------------------------------------------------------------

    public static Finding LockLost(string holder) => new(
        LockLostName, $"another deployer took the roll's lock: {holder}", "let the other run finish, then run again");

    public static Finding OtherRevision(RollView view, int slot) => new(
        "other-revision",
        $"somebody else set {view.NameOf(slot)} to task definition {RevisionName(view.Ecs.Slots[slot].TaskDefinition)}, "
            + $"but this roll deploys {RevisionName(view.Goal.Slots[slot].Target)}",
        "find out who deployed, then run again to start a roll from the current state");

    public static Finding WrongDigest(RollView view, int slot) => new(
        "wrong-digest",
        $"{view.NameOf(slot)} runs image {view.Ecs.Slots[slot].Task?.Digest}, "
            + $"but its task definition specifies {view.Goal.Slots[slot].Digest}",
        "find out where the instance got its image: compare ECR's DescribeImages with `docker images` on the instance, then run again");

    // ---- slots that do not come back ----------------------------------------------------------------------------------------------------

    public static Finding StopStuck(RollView view, int slot) => new(
        "stop-stuck",
        $"ECS has still not stopped the task of {view.NameOf(slot)}, "
            + $"{Words.RoundedDuration(view.Policy.StopTimeout + view.Policy.StopGrace)} after the stop request",
        $"to check whether the slot's ECS agent is connected, run {Advice.Status}; "
            + $"when the task has stopped, run again, and the roll starts {view.NameOf(slot)} first"
            + $"\nsee {Advice.Docs("stuck-roll")}");

    public static Finding SlotNotUp(RollView view, int slot) => new(
        "slot-not-up",
        $"{view.NameOf(slot)} is not in the cluster{SlotFailure.Why(view, slot)}. This roll did not stop that slot, but needs it to rejoin",
        $"bring {view.NameOf(slot)} back, then run again; {LogsOf(view, slot)}\nsee {Advice.Docs("slot-will-not-start")}");

    /// <summary>
    /// On the way back: a slot that this roll did not touch is too old for what the others run by now. Only the way forward makes it newer.
    /// </summary>
    public static Finding OldAmongNew(RollView view, int slot) => new(
        OldAmongNewName,
        $"{view.NameOf(slot)} would join with Elasticsearch {view.Ecs.Slots[slot].Version}, "
            + "but every node of the cluster runs a newer version and refuses older nodes: the rollback cannot finish",
        $"upgrade {view.NameOf(slot)} too, so that it can rejoin: run {Advice.Deploy}");

    /// <param name="slot">The first slot that is not in the cluster; -1 when all are.</param>
    public static Finding NotFormed(RollView view, int slot)
    {
        var missing = slot >= 0 ? $": {view.NameOf(slot)} has not joined{SlotFailure.Why(view, slot)}" : "";
        return new(
            "not-formed",
            $"the first deployment has not formed a cluster{missing}{(view.Cluster.Unread is { } why ? $". Cluster status: {why}" : "")}",
            $"correct the cause and run again (there is no data yet, so all slots start afresh); to read the logs, run {Advice.Logs}"
                + $"\nsee {Advice.Docs("slot-will-not-start")}");
    }

    public static Finding SlotFailed(RollView view, int slot) =>
        view.Policy.TakesBack ? EarlierRevisionFailed(view, slot) : NewRevisionFailed(view, slot);

    private static Finding EarlierRevisionFailed(RollView view, int slot) => new(
        "slot-failed",
        $"{view.NameOf(slot)} did not start with the earlier revision{SlotFailure.Why(view, slot)}",
        $"to return to the new revision, run {Advice.Deploy}; or correct the cause, then run {Advice.Rollback}\n{LogsOf(view, slot)}"
            + $"\nsee {Advice.Docs("slot-will-not-start")}");

    private static Finding NewRevisionFailed(RollView view, int slot) => new(
        "slot-failed",
        $"{view.NameOf(slot)} did not start with the new revision{SlotFailure.Why(view, slot)}",
        $"run {Advice.Rollback}, or correct images/elasticsearch and run again; {LogsOf(view, slot)}"
            + $"\nsee {Advice.Docs("slot-will-not-start")}");

    public static Finding NewSlotFailed(RollView view, int slot) => new(
        "new-slot-failed",
        $"{view.NameOf(slot)} is new and did not start{SlotFailure.Why(view, slot)}. The slot has no earlier revision to roll back to",
        $"correct the cause and run again, or remove the new slot; {LogsOf(view, slot)}\nsee {Advice.Docs("slot-will-not-start")}");

    public static Finding BackFailed(RollView view, int slot) => new(
        "rollback-failed",
        $"{view.NameOf(slot)} was rolled back, but did not start with the earlier revision either{SlotFailure.Why(view, slot)}",
        $"{SlotFailure.ForMissingParameter(view, slot) ?? OfTheMachine(view, slot)}\nsee {Advice.Docs("slot-will-not-start")}");

    private static string OfTheMachine(RollView view, int slot) =>
        $"look for a cause outside your change, because the slot also fails without the change; {LogsOf(view, slot)}"
        + $"\n{BeyondTheRevision(view, slot)}";

    private static string BeyondTheRevision(RollView view, int slot) => SlotFailure.IsOutOfMemory(view.Ecs.Slots[slot])
        ? $"choose an instance type with more memory, then run {Advice.Deploy}"
        : $"if the slot's data is damaged or from a newer version, run {Advice.To("WipeSlot").With("--slot-to-wipe", view.NameOf(slot))}";

    /// <summary>The newer version has opened the data path.</summary>
    public static Finding VersionCannotGoBack(RollView view, int slot) => new(
        "version-cannot-go-back",
        $"{view.NameOf(slot)} did not start with Elasticsearch {view.Goal.Slots[slot].Version}{SlotFailure.Why(view, slot)}. "
            + "Quorum does not roll the slot back automatically, because the new version may have opened the data, "
            + $"and {view.Record.PreviousOf(slot)?.Version.ToString() ?? "the older version"} refuses such data",
        $"{SlotFailure.WaysOut(view, slot)}\nsee {Advice.Docs("failed-upgrade")}");

    public static Finding VotersMissing(int voters, int whole) => new(
        "voters-missing",
        $"Elasticsearch's voting configuration has only {voters} of the expected {whole} master-eligible nodes",
        "to see which nodes vote, check GET /_cluster/state?filter_path=metadata.cluster_coordination, then run again");

    // ---- instances ----------------------------------------------------------------------------------------------------------------------

    public static Finding NotDeployed(string missing) => new(
        "not-deployed", missing, $"run {Advice.Deploy}; the slots then start on instances from the current launch template");

    public static Finding InstanceLost(RollView view, int slot) => new(
        "instance-lost",
        $"{view.NameOf(slot)} cannot start: ECS has no ACTIVE container instance for this slot",
        $"to find the cause, run {Advice.Status}; run again when the slot has an instance");

    /// <summary>Only a person can find out why none comes: quota, capacity of the zone, the AMI, user data.</summary>
    public static Finding InstanceLate(RollView view, int slot)
    {
        var place = view.Record.ReplacedOf(slot) is { } ended ? $" to replace {ended}" : "";
        return new(
            "instance-late",
            $"{view.NameOf(slot)} is still waiting for a new instance{place}: {SlotFailure.InstanceNow(view, slot)} "
                + $"(Auto Scaling is given {Words.RoundedDuration(view.Policy.InstanceBudget)} to launch one "
                + $"from {view.Goal.Slots[slot].Launch?.InWords})",
            $"check the activity history of the slot's Auto Scaling group and the instance's console output; "
                + $"run again after an instance has registered with ECS (ECS then starts {view.NameOf(slot)} automatically). {FormerAmi}");
    }

    public static Finding InstanceCameBehind(RollView view, int slot)
    {
        var came = view.Observation.Instances?.BehindOf(slot, view.Goal);
        return new(
            "instance-came-behind",
            $"the Auto Scaling group of {view.NameOf(slot)} uses an outdated launch template: it replaced instance "
                + $"{view.Record.ReplacedOf(slot)} with {came?.Id}, which uses {came?.From?.InWords} "
                + $"instead of {view.Goal.Slots[slot].Launch?.InWords}",
            $"to update the group's launch template version, run {Advice.ProvisionInfra}; then run {Advice.RefreshInstances}");
    }

    /// <summary>No revision changed, so there is nothing that a way back could put right.</summary>
    public static Finding NewInstanceFailed(RollView view, int slot) => new(
        "new-instance-failed",
        $"{view.NameOf(slot)} did not come back on its new instance {view.Ecs.Slots[slot].ReadyInstance}{SlotFailure.Why(view, slot)}",
        $"to read the node's log, run {Advice.Logs}; run again when the cause is fixed. {FormerAmi}");

    // ---- limits -------------------------------------------------------------------------------------------------------------------------

    public static Finding NoProgress(RollView view, Decision wait) => new(
        "no-progress",
        $"the roll made no progress for {Words.RoundedDuration(view.Policy.NoProgressBudget)} "
            + $"while {DecisionText.Of(wait, view.Observation, view.Goal, view.Policy)}",
        $"to see the state of the roll, run {Advice.Status}; then run again to resume\nsee {Advice.Docs("stuck-roll")}");

    public static Finding RollBudget(TimeSpan limit) => new(
        "roll-budget", $"the roll took longer than {Words.RoundedDuration(limit)}", "run again to resume the roll");

    public static Finding TooManyActions(int actions) => new(
        "too-many-actions",
        $"the roll has not finished after {actions} actions, which is its limit",
        "keep artifacts/roll.json and report this as a bug in Quorum");

    public static Finding NoEffect(string action, TimeSpan tried) => new(
        "no-effect",
        $"Quorum's step '{action}' had no effect after {Words.RoundedDuration(tried)} of retries",
        "check the ECS service's events and Elasticsearch's log, then run again to resume");

    /// <summary><c>family:revision</c> of a task definition ARN.</summary>
    internal static string RevisionName(string? arn) => arn is null ? "(nothing)" : arn[(arn.LastIndexOf('/') + 1)..];
}
