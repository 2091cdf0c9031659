using System.IO.Enumeration;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ec2;

/// <summary>EC2: reads the resources of the applied graph, and terminates instances, which their group then replaces.</summary>
internal static class Ec2Area
{
    private const int ElasticIpQuota = 5;

    private static readonly object
        RunningState = new { code = 16, name = InventoryInstance.Running }, ShuttingDown = new { code = 32, name = "shutting-down" },
        PendingState = new { code = 0, name = InventoryInstance.Pending },
        TerminatedState = new { code = 48, name = InventoryInstance.Terminated };

    public static void Map(World world, AwsOperations operations)
    {
        var inventory = world.Get<Inventory>();
        var volumes = new VolumeCalls(world, inventory);
        volumes.Map(operations);
        // The calls that only describe have no resource level.
        operations.AddService(AwsXml.Ec2, "ec2", r => r.Operation switch
        {
            "TerminateInstances" => [.. r.Texts("InstanceId").Select(id => RightOn(id, r))],
            "GetConsoleOutput" => [RightOn(r.Text("InstanceId") ?? "", r)],
            "DeleteVolume" => [volumes.PermissionFor(r.Text("VolumeId") ?? "", r)],
            "CreateTags" or "DeleteTags" => [.. r.Texts("ResourceId").Select(id => volumes.PermissionFor(id, r))],
            "DetachVolume" => [volumes.PermissionFor(r.Text("VolumeId") ?? "", r)],
            _ => [new($"ec2:{r.Operation}", Right.Any)],
        });
        operations.Add(AwsXml.Ec2, "GetConsoleOutput", world.Get<SlotBoot>().GetConsoleOutput);
        operations.Add(AwsXml.Ec2, "DescribeInstances", r => new
        {
            reservationSet = Selected(r).Select(i => new
            {
                reservationId = "r" + i.Id[1..],
                ownerId = World.Account,
                instancesSet = new[] { Instance(inventory, i) },
            }),
        });
        operations.Add(AwsXml.Ec2, "DescribeVolumes", r => new
        {
            volumeSet = Filtered(r, inventory.Volumes, v => v.Tags).Select(v => Volume(v, volumes.HolderOf(v))),
        });
        operations.Add(AwsXml.Ec2, "DescribeSnapshots", r => new
        {
            snapshotSet = Filtered(r, inventory.Volumes.Select(v => v.Origin).OfType<EbsSnapshot>(), _ => [], ("snapshot-id", s => s.Id))
                .Distinct()
                .Select(snapshot => new { snapshotId = snapshot.Id, startTime = Iso(snapshot.StartedAt) }),
        });
        operations.Add(AwsXml.Ec2, "DescribeLaunchTemplates", r => new
        {
            launchTemplates = Filtered(r, inventory.Templates, t => t.Tags).Select(t => new
            {
                launchTemplateId = t.Id,
                launchTemplateName = t.Name,
                createTime = Iso(t.CreatedAt),
                defaultVersionNumber = t.Latest.Number,
                latestVersionNumber = t.Latest.Number,
                tagSet = Tags(t.Tags),
            }),
        });
        operations.Add(AwsXml.Ec2, "DescribeAccountAttributes", _ => new
        {
            accountAttributeSet = new[]
            {
                new { attributeName = "vpc-max-elastic-ips", attributeValueSet = new[] { new { attributeValue = ElasticIpQuota } } },
            },
        });
        operations.Add(AwsXml.Ec2, "GetEbsDefaultKmsKeyId", _ => new { kmsKeyId = "alias/aws/ebs" });
        operations.Add(AwsXml.Ec2, "TerminateInstances", r =>
        {
            var found = Selected(r).ToList();
            foreach (var instance in found) GroupInstances.Terminate(world, inventory, instance);
            return new
            {
                instancesSet = found.Select(i => new { instanceId = i.Id, currentState = ShuttingDown, previousState = RunningState }),
            };
        });

        Right RightOn(string instance, AwsRequest r) =>
            inventory.PermissionOn(instance, r.Region, $"ec2:{r.Operation}", "aws:ResourceTag/");

        IEnumerable<InventoryInstance> Selected(AwsRequest r)
        {
            var ids = r.Texts("InstanceId");
            if (ids.FirstOrDefault(id => !inventory.Instances.Exists(i => i.Id == id)) is { } unknown)
                throw new AwsException("InvalidInstanceID.NotFound", $"The instance ID '{unknown}' does not exist");
            return Filtered(r, inventory.Instances, i => i.AllTags(), ("instance-state-name", i => i.State))
                .Where(i => ids.Count == 0 || ids.Contains(i.Id));
        }
    }

    /// <summary>An unknown filter is refused by its name.</summary>
    public static IEnumerable<T> Filtered<T>(
        AwsRequest request,
        IEnumerable<T> all,
        Func<T, SortedDictionary<string, string>> tags,
        (string Name, Func<T, string> Value)? own = null)
    {
        foreach (var filter in request.Items("Filter"))
        {
            var name = $"{filter!["Name"]}";
            var wanted = AwsRequest.Items(filter["Value"]).Select(value => $"{value}").ToList();
            Func<T, IEnumerable<string>> found = name switch
            {
                "tag-key" => item => tags(item).Keys,
                _ when name == own?.Name => item => [own.Value.Value(item)],
                _ when name.StartsWith("tag:", StringComparison.Ordinal) =>
                    item => tags(item).TryGetValue(name[4..], out var tag) ? [tag] : [],
                _ => throw AwsException.NotModelled($"The filter '{name}'", "InvalidParameterValue"),
            };
            all = all.Where(item => found(item).Any(value =>
                wanted.Exists(pattern => FileSystemName.MatchesSimpleExpression(pattern, value, ignoreCase: false))));
        }
        return all;
    }

    private static object Instance(Inventory inventory, InventoryInstance i) => new
    {
        instanceId = i.Id,
        imageId = i.ImageId,
        instanceState = i.State switch
        {
            InventoryInstance.Pending => PendingState,
            InventoryInstance.Running => RunningState,
            _ => TerminatedState,
        },
        instanceLifecycle = i.IsSpot ? "spot" : null,
        privateDnsName = $"ip-{i.Address.Replace('.', '-')}.internal",
        instanceType = i.Type,
        cpuOptions = CpuOptions(i.Type),
        launchTime = Iso(i.LaunchedAt),
        placement = new { availabilityZone = i.Zone, tenancy = "default" },
        subnetId = i.SubnetId,
        privateIpAddress = i.Address,
        iamInstanceProfile = i.Profile.Length == 0
            ? null
            : new { arn = $"arn:aws:iam::{World.Account}:instance-profile/{i.Profile}", id = i.Profile },
        tagSet = Tags(i.AllTags()),
    };

    // A core of Graviton has one thread, and a core of the x86 types has two.
    private static object? CpuOptions(string type)
    {
        if (InstanceCapacity.Of(type) is not { } capacity) return null;

        var threadsPerCore = capacity.Arm ? 1 : 2;
        return new { coreCount = capacity.Cpu / InstanceCapacity.UnitsPerCpu / threadsPerCore, threadsPerCore };
    }

    private static object Volume(InventoryVolume v, string? holder)
    {
        return new
        {
            volumeId = v.Id,
            size = v.SizeGiB,
            snapshotId = v.Origin?.Id ?? "",
            availabilityZone = v.Zone,
            status = holder is null ? "available" : "in-use",
            createTime = Iso(v.CreatedAt),
            volumeType = v.Type,
            encrypted = v.Encrypted,
            attachmentSet = holder is null
                ? []
                : new[] { new { volumeId = v.Id, instanceId = holder, device = "/dev/sdf", status = "attached" } },
            tagSet = Tags(v.Tags),
        };
    }

    private static object Tags(SortedDictionary<string, string> tags) => tags.Select(tag => new { key = tag.Key, value = tag.Value });

    private static string Iso(DateTimeOffset time) => $"{time.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}";
}
