using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ec2;

/// <summary>Handles the EC2 calls that report a volume's status, and that tag, detach or delete a volume.</summary>
internal sealed class VolumeCalls(World world, Inventory inventory)
{
    private InjectedEc2Faults Faults => world.Get<InjectedEc2Faults>();

    public void Map(AwsOperations operations)
    {
        operations.Add(AwsXml.Ec2, "DescribeVolumeStatus", DescribeStatus);
        operations.Add(AwsXml.Ec2, "CreateTags", request => Retag(request, (tags, key, value) => tags[key] = value));
        operations.Add(AwsXml.Ec2, "DeleteTags", request => Retag(request, (tags, key, _) => tags.Remove(key)));
        operations.Add(AwsXml.Ec2, "DetachVolume", Detach);
        operations.Add(AwsXml.Ec2, "DeleteVolume", Delete);
    }

    /// <summary>Returns the IAM permission needed to change a volume, with the volume's tags as condition keys.</summary>
    public Right PermissionFor(string id, AwsRequest request)
    {
        var tags = inventory.Volumes.Find(volume => volume.Id == id)?.Tags ?? [];
        return new(
            $"ec2:{request.Operation}",
            $"arn:aws:ec2:{request.Region}:{World.Account}:volume/{id}",
            tags.ToDictionary(tag => $"aws:ResourceTag/{tag.Key}", tag => tag.Value));
    }

    /// <returns>The id of the instance that has the volume attached, or null.</returns>
    public string? HolderOf(InventoryVolume volume)
    {
        if (Faults.StuckAttachments.TryGetValue(volume.Id, out var attachment)) return attachment.Instance;

        return volume.Slot.Length > 0 && volume.Tags.ContainsKey(GraphResource.SlotTag) ? inventory.InstanceOf(volume.Group)?.Id : null;
    }

    private object DescribeStatus(AwsRequest request) => new
    {
        volumeStatusSet = request.Texts("VolumeId").Select(Find).Select(volume => new
        {
            volumeId = volume.Id,
            availabilityZone = volume.Zone,
            volumeStatus = new { status = Faults.ImpairedResources.Contains(volume.Id) ? "impaired" : "ok" },
        }).ToList(),
    };

    private object Retag(AwsRequest request, Action<SortedDictionary<string, string>, string, string> change)
    {
        var ids = request.Texts("ResourceId");
        if (ids.Any(id => !id.StartsWith("vol-", StringComparison.Ordinal)))
            throw AwsException.NotModelled("Tagging anything but a volume", "InvalidID");

        foreach (var volume in ids.Select(Find).ToList())
            foreach (var tag in request.Items("Tag")) change(volume.Tags, $"{tag!["Key"]}", $"{tag["Value"]}");

        inventory.MarkChanged();
        return new { @return = true };
    }

    private object Detach(AwsRequest request)
    {
        var id = Find(request.Required("VolumeId", "MissingParameter")).Id;
        if (!Faults.StuckAttachments.TryGetValue(id, out var attachment))
            throw AwsException.NotModelled("Detaching a volume from an instance that works", "IncorrectState");

        if (attachment.YieldsToForce && request.Text("Force") == "true") Faults.StuckAttachments.Remove(id);
        return new { volumeId = id, instanceId = attachment.Instance, status = "detaching" };
    }

    private object Delete(AwsRequest request)
    {
        var volume = Find(request.Required("VolumeId", "MissingParameter"));
        if (HolderOf(volume) is { } holder) throw new AwsException("VolumeInUse", $"The volume {volume.Id} is attached to {holder}.");
        if (volume.Slot.Length > 0) throw AwsException.NotModelled("Deleting a stack's volume by hand", "IncorrectState");

        var folder = inventory.VolumeFolder(volume.Id);
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        inventory.Volumes.Remove(volume);
        inventory.MarkChanged();
        return new { @return = true };
    }

    private InventoryVolume Find(string id) => inventory.Volumes.Find(volume => volume.Id == id)
        ?? throw new AwsException("InvalidVolume.NotFound", $"The volume '{id}' does not exist.");
}
