using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using static Quorum.Base.Clients.Aws.TaggedInstances;

namespace Quorum.Base.Stack;

/// <summary>
/// Finds slots whose tags are on more than one volume. A running instance keeps its volume, but a new instance cannot determine which
/// volume to attach.
/// </summary>
internal sealed class DuplicateVolumes(IAmazonEC2 ec2, QuorumSettings settings, CancellationToken cancellation)
{
    private const string ReadFailedMessage = "The slots' volumes could not be read",
        Permissions = "ec2:DescribeInstances, ec2:DescribeVolumes";

    public static ShellCommand UntagCommand(IEnumerable<string> volumes, string? region) =>
        ShellCommand.Of($"aws ec2 delete-tags --tags Key={SlotTag} --resources").With(volumes).With("--region", region ?? "REGION");

    /// <summary>
    /// Warns about each slot whose tags are on several volumes. The deployment continues even if the duplicate tags keep the slot from
    /// starting, because the deployment may be urgent, for example to revoke a login.
    /// </summary>
    /// <returns>A warning for each slot that has several volumes. The list is empty if the role cannot read the volumes.</returns>
    /// <exception cref="StageException">A duplicate volume is attached instead of the stack's volume.</exception>
    public async Task<IEnumerable<string>> CheckAsync(ResourceGraph stack)
    {
        var found = await AwsFailures.OrElse(_ => [], () => FindAsync(stack));
        var wronglyAttached = found.FindAll(each => each.IsWrongVolumeAttached && stack.Named(DriftGuard.GroupOf(each.Slot)) is not null);
        if (wronglyAttached.Count > 0)
            throw Refusal("The stack update was refused. A slot is not using the volume that the stack manages", wronglyAttached);

        return found.Select(each => $"{each.Problem}. To fix that, {RemedyFor(each)}");
    }

    /// <exception cref="StageException">The roll would replace the instance of a slot that has several volumes.</exception>
    public async Task RequireNoneAsync(Goal goal, IInstancePort instances)
    {
        if (!goal.Refreshes) return;

        var running = await AwsFailures.Explain(ReadFailedMessage, Permissions, () => instances.ReadAsync(goal, cancellation).AsTask());
        await RequireNoneAsync([.. goal.Slots.Where((_, index) => running.BehindOf(index, goal) is not null).Select(slot => slot.Name)]);
    }

    /// <param name="slots">The slots whose instances are about to be terminated.</param>
    public async Task RequireNoneAsync(IReadOnlyList<string> slots)
    {
        if (await RefusalAsync(slots) is { } refusal) throw refusal;
    }

    public async Task<StageException?> RefusalAsync(IReadOnlyList<string> slots)
    {
        if (slots.Count == 0) return null;

        var found = await AwsFailures.Explain(ReadFailedMessage, Permissions, () => FindAsync(stack: null));
        var affected = found.FindAll(each => slots.Contains(each.Slot));
        return affected is [] ? null : Refusal("No instance was replaced, because a slot would be unable to start again", affected);
    }

    private async Task<List<Conflict>> FindAsync(ResourceGraph? stack) =>
    [
        .. from volume in await ec2.SlotVolumesAsync(settings.ClusterName, cancellation)
           where volume.State?.Value is not ("deleting" or "deleted")
           let slot = volume.Tags.Value(SlotTag)!
           let managedId = stack?.Named(DriftGuard.VolumeOf(slot))?.Id
           orderby volume.VolumeId == managedId descending, volume.IsAttached() descending, volume.CreateTime
           group volume by (slot, managedId) into volumes
           where volumes.Count() > 1
           select new Conflict(volumes.Key.slot, volumes.First(), [.. volumes.Skip(1)], volumes.Key.managedId),
    ];

    private StageException Refusal(string summary, List<Conflict> conflicts) => new(
        $"{summary}:{string.Concat(conflicts.Select(each => $"{Environment.NewLine}  {each.Problem}"))}",
        $"{string.Join('\n', conflicts.Select(RemedyFor))}\nthen {Advice.Rerun}");

    // Never advise untagging the volume in use: it has the newest data, and the next boot would no longer attach it.
    private string RemedyFor(Conflict conflict) => conflict switch
    {
        { IsWrongVolumeAttached: true } =>
            $"the stack's volume {conflict.SlotVolume.VolumeId} is detached, so check in EC2 which instance has {conflict.OtherIds}: "
            + $"if {conflict.Slot} runs on {conflict.OtherIds}, take an EBS snapshot of {conflict.SlotVolume.VolumeId} "
            + $"and then delete that unused volume; "
            + $"otherwise untag the duplicate volume: {UntagCommand(conflict.Duplicates, settings.Region)}",
        { IsSlotVolumeAGuess: true } =>
            $"first check which volume has the slot's latest data, and untag all others. "
            + $"If that is {conflict.SlotVolume.VolumeId} (the oldest), "
            + $"run {UntagCommand(conflict.Duplicates, settings.Region)}",
        { EarlierVolume: { } earlier } =>
            $"first decide which volume the slot needs: {earlier.VolumeId} is its earlier volume, and may hold the only copy of a shard; "
            + $"see {Advice.Docs("red")}",
        _ => $"untag the duplicate volume: {UntagCommand(conflict.Duplicates, settings.Region)}",
    };

    private sealed record Conflict(string Slot, Volume SlotVolume, List<Volume> Others, string? ManagedId)
    {
        public bool IsSlotVolumeAGuess => SlotVolume.VolumeId != ManagedId && !SlotVolume.IsAttached();

        public bool IsWrongVolumeAttached => !SlotVolume.IsAttached() && Others.Exists(other => other.IsAttached());

        /// <summary>A volume that the slot had before, unlike a copy that somebody made of its present volume.</summary>
        public Volume? EarlierVolume =>
            Others.Find(other => other.Tags.Value(ReplacedVolumes.Tag) is not null || other.CreateTime < SlotVolume.CreateTime);

        public IEnumerable<string> Duplicates => Others.Select(volume => volume.VolumeId);

        public string OtherIds => string.Join(' ', Duplicates);

        public string Problem =>
            $"the tags of slot {Slot} are on {OtherIds} as well as on {SlotVolume.VolumeId}, "
                + "so a new instance could not determine which volume to attach";
    }
}
