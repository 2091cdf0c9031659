using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout;

/// <summary>What is known of a slot that does not come back, in words.</summary>
internal static partial class SlotFailure
{
    /// <summary>After a colon, to follow what failed; empty when nothing is known.</summary>
    public static string Why(RollView view, int slot)
    {
        if (slot >= view.Ecs.Slots.Length) return "";
        var service = view.Ecs.Slots[slot];
        if (service.Unplaced is { } unplaced) return $": ECS cannot place its task: {unplaced}";
        // The end of an earlier deployment's task, perhaps of an instance that was lost last week, is not why this one failed.
        if (service.LastFailure is not { } failure || failure.StoppedAt < service.DeploymentStarted)
        {
            return service.Task?.Phase switch
            {
                TaskPhase.Running or TaskPhase.Starting when view.Now - service.DeploymentStarted <= view.Policy.JoinBudget =>
                    ": it is still starting",
                TaskPhase.Running => ": its task runs, but its node did not join the cluster in time",
                TaskPhase.Starting => ": its task did not reach RUNNING in time",
                _ => "",
            };
        }
        return $": {(Cause(failure.Reason) is { Length: > 0 } cause ? cause : ExitCode(failure.ExitCode))}";
    }

    /// <summary>ECS has this word for a container that the kernel has killed, and Java for a full heap.</summary>
    internal static bool IsOutOfMemory(SlotService service) =>
        service.LastFailure?.Reason.Contains("OutOfMemory", StringComparison.Ordinal) == true;

    /// <summary>Returns the advice for a task that could not get its parameters from SSM, or null for any other failure.</summary>
    internal static string? ForMissingParameter(RollView view, int slot) =>
        slot < view.Ecs.Slots.Length && view.Ecs.Slots[slot].LastFailure is { } failure && UnreadSecrets().IsMatch(failure.Reason)
            ? $"the slot's task cannot read a parameter in SSM (the slot's data is not the cause); "
                + $"to see how to restore a missing parameter, run {Advice.Status}"
            : null;

    [GeneratedRegex("secret(s| data) from ssm", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex UnreadSecrets();

    /// <summary>What Elasticsearch or ECS said, without what only programs need: times, class names, ECS's general remark.</summary>
    internal static string Cause(string reason) => Noise().Replace(reason, "").Trim(' ', ';', ':', ',', '.');

    [GeneratedRegex(
        """
        Essential\ container\ in\ task\ exited
        | \[\d{4}-\d\d-\d\dT[^\]]*\] (\s*\[[^\]]*\])*                        # the log's own columns
        | fatal\ exception\ while\ booting\ Elasticsearch                    # the exception may follow without a space
        | (\b|(?<=Elasticsearch)) ([a-z]\w*\.)+\w+(Exception|Error):\        # java.lang.IllegalArgumentException:
        | \ please\ check\ that\ any\ required\ plugins\ are\ installed.*
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Noise();

    /// <summary>What an exit code of the Elasticsearch container means, when nothing else is known.</summary>
    internal static string ExitCode(int? code) => code switch
    {
        null => "its container never ran",
        0 or 143 => $"it exited by itself (exit code {code})",
        1 => "Elasticsearch refused to start (exit code 1) because of an invalid setting, unusable data, or a locked data directory",
        78 => "a bootstrap check failed (exit code 78): check vm.max_map_count, ulimits and memory lock",
        StopView.Killed => "it was killed (exit code 137): out of memory, or the stop timeout was too short",
        _ => $"exit code {code}",
    };

    /// <summary>What the slot has instead of the instance that it waits for.</summary>
    public static string InstanceNow(RollView view, int slot)
    {
        if (view.Observation.Instances is not { } seen || slot >= seen.Slots.Length || seen.Slots[slot].IsEmpty)
            return "no instance is starting or running";
        if (seen.OnlyOf(slot) is not { } only)
            return $"the slot has several instances ({string.Join(", ", seen.Slots[slot].Select(each => each.Id))}), "
                + "but only one can attach its volume";
        var ready = view.Ecs.Slots[slot].ReadyInstance;
        return ready is null || ready == only.Id
            ? $"{only.Id} is running, but is not registered with ECS as ACTIVE with a connected agent"
            : $"the new instance {only.Id} is running, but ECS still lists {ready} as the slot's instance";
    }

    /// <summary>For a slot whose data path a newer version may have opened.</summary>
    public static string WaysOut(RollView view, int slot)
    {
        if (ForMissingParameter(view, slot) is { } advice) return advice;

        const string second = "restored";
        var name = view.NameOf(slot);
        var lost = view.Cluster.Shards.FirstOrDefault(shard => !shard.IsMounted && !shard.HasStartedOutside(SlotSet.Of(slot)));
        var onlyThere = !view.ClusterRead ? $"Quorum cannot read the cluster, so {name} may hold the only copy of a shard"
            : lost is null ? null : $"shard {lost} has no started copy outside {name}";
        var wipe = onlyThere is not null
            ? $"(3) wiping the slot's volume is NOT safe now: {onlyThere}"
            : $"(3) or wipe and rebuild the slot, since every shard has a started copy outside {name}: "
                + Advice.To("WipeSlot").With("--slot-to-wipe", name);
        var lacksMemory = slot < view.Ecs.Slots.Length && IsOutOfMemory(view.Ecs.Slots[slot]);
        return string.Join(
            Environment.NewLine,
            $"(1) either fix forward: correct images/elasticsearch for {view.Goal.Slots[slot].Version}, then run {Advice.Deploy}; "
                + $"{name} is restarted first, and no other slot is touched until it has rejoined",
            "(2) or try to roll back: configure the earlier version again, then run "
                + $"{Advice.Rollback.With("--allow-versions", "downgrade")}; "
                + $"if the new version has already opened the data, the earlier version refuses to start",
            lacksMemory ? "(3) wiping the slot's volume does not help, because the node has run out of memory" : wipe,
            "(4) or restore the snapshot taken before the roll, which lacks all later writes: "
                + "deploy the earlier version as a second cluster "
                + $"from a new profile named {second}, then run "
                + Advice.To("RestoreData").With("--profile", second).With("--restore-from", view.Goal.ClusterName)
                    .With("--restore-snapshot", $"quorum-before-{view.Goal.Slots[slot].Version}"));
    }
}
