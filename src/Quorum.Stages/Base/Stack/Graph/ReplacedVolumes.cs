using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using static Quorum.Base.Clients.Aws.TaggedInstances;

namespace Quorum.Base.Stack.Graph;

/// <summary>
/// Takes a volume out of use by replacing its slot tag with <see cref="Tag"/>. The volume is never deleted. The next stack update removes
/// it from the state and creates a new volume for the slot.
/// </summary>
internal sealed class ReplacedVolumes(Func<IAmazonEC2> ec2, QuorumSettings settings)
{
    /// <summary>The tag that marks a volume that its slot must no longer use. Its value is the slot name.</summary>
    public const string Tag = "quorum:former-slot";

    private const string Permission = "ec2:DescribeVolumes";

    /// <summary>
    /// Tags a volume as no longer used by its slot. The new tag is added before the slot tag is removed, so the volume always has at least
    /// one of the two tags.
    /// </summary>
    public async Task MarkAsync(string volume, string slot, CancellationToken cancellation)
    {
        var addRequest = new CreateTagsRequest { Resources = [volume], Tags = [new(Tag, slot)] };
        await AwsFailures.Classify($"ec2:CreateTags {volume}", () => ec2().CreateTagsAsync(addRequest, cancellation), cancellation);

        var removeRequest = new DeleteTagsRequest { Resources = [volume], Tags = [new(SlotTag)] };
        await AwsFailures.Classify($"ec2:DeleteTags {volume}", () => ec2().DeleteTagsAsync(removeRequest, cancellation), cancellation);
    }

    /// <summary>
    /// Returns the volumes that Quorum has taken out of use, but that are still in the Pulumi state. The caller must remove them from the
    /// state, or the next update would assign them to their slots again.
    /// </summary>
    public async Task<IReadOnlyList<GraphResource>> FindInAsync(ResourceGraph stack, CancellationToken cancellation)
    {
        if (!stack.OfType(AwsTypes.Volume).Any()) return [];

        var slots = await AwsFailures.Explain(
            "The slots' volumes could not be read", Permission, () => SlotsToReleaseAsync(stack, cancellation));
        return [.. slots.Select(slot => stack.Named(DriftGuard.VolumeOf(slot))).OfType<GraphResource>()];
    }

    /// <summary>
    /// Returns the slots whose volume in the stack is tagged as no longer used. Such a slot has no volume yet, or an administrator has
    /// given it back an earlier one, which the stack then adopts.
    /// </summary>
    private async Task<List<string>> SlotsToReleaseAsync(ResourceGraph stack, CancellationToken cancellation)
    {
        var request = new DescribeVolumesRequest { Filters = [new($"tag:{ClusterTag}", [settings.ClusterName]), new("tag-key", [Tag])] };
        var response = await AwsFailures.Classify(Permission, () => ec2().DescribeVolumesAsync(request, cancellation), cancellation);
        if (response.Volumes is not [_, ..] replaced) return [];

        var inUse = await ec2().SlotVolumesAsync(settings.ClusterName, cancellation);
        var withoutVolume = replaced.Select(volume => volume.Tags.Value(Tag)!).Except(inUse.Select(volume => volume.Tags.Value(SlotTag)!));
        var withAnotherVolume =
            from volume in replaced
            let slot = volume.Tags.Value(Tag)!
            where volume.Tags.Value(SlotTag) is null && stack.Named(DriftGuard.VolumeOf(slot))?.Id == volume.VolumeId
            select slot;
        return [.. withoutVolume.Union(withAnotherVolume)];
    }
}
