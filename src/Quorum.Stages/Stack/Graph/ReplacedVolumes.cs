using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Clients.Aws;
using Quorum.Provisioning;
using Quorum.Settings;
using static Quorum.Clients.Aws.TaggedInstances;

namespace Quorum.Stack.Graph;

/// <summary>
/// A slot gives its volume up by tags alone: the volume loses the slot's tag and gets <see cref="Tag"/>. It is never deleted.
/// The next update of the stack forgets it, and so makes a new one.
/// </summary>
internal sealed class ReplacedVolumes(Func<IAmazonEC2> ec2, QuorumSettings settings)
{
    /// <summary>Its value is the name of the slot.</summary>
    public const string Tag = "quorum:former-slot";

    private const string Right = "ec2:DescribeVolumes";

    /// <summary>The new tag comes first, so that a volume is never without both.</summary>
    public async Task MarkAsync(string volume, string slot, CancellationToken cancellation)
    {
        var add = new CreateTagsRequest { Resources = [volume], Tags = [new(Tag, slot)] };
        await AwsFailures.Classify($"ec2:CreateTags {volume}", () => ec2().CreateTagsAsync(add, cancellation), cancellation);

        var remove = new DeleteTagsRequest { Resources = [volume], Tags = [new(SlotTag)] };
        await AwsFailures.Classify($"ec2:DeleteTags {volume}", () => ec2().DeleteTagsAsync(remove, cancellation), cancellation);
    }

    /// <summary>Returns the stack's volumes that their slots have given up. An update would give them their tag back.</summary>
    public async Task<IReadOnlyList<GraphResource>> InAsync(ResourceGraph stack, CancellationToken cancellation)
    {
        if (!stack.OfType(AwsTypes.Volume).Any()) return [];

        var slots = await AwsFailures.Explain("The slots' volumes could not be read", Right, () => SlotsWithoutAsync(cancellation));
        return [.. slots.Select(slot => stack.Named(DriftGuard.VolumeOf(slot))).OfType<GraphResource>()];
    }

    /// <summary>Returns the slots that have given a volume up, and have no other yet.</summary>
    private async Task<List<string>> SlotsWithoutAsync(CancellationToken cancellation)
    {
        var request = new DescribeVolumesRequest { Filters = [new($"tag:{ClusterTag}", [settings.ClusterName]), new("tag-key", [Tag])] };
        var answer = await AwsFailures.Classify(Right, () => ec2().DescribeVolumesAsync(request, cancellation), cancellation);
        if (answer.Volumes is not [_, ..] replaced) return [];

        var inUse = await ec2().SlotVolumesAsync(settings.ClusterName, cancellation);
        return [.. replaced.Select(volume => volume.Tags.Value(Tag)!).Except(inUse.Select(volume => volume.Tags.Value(SlotTag)!))];
    }
}
