using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ec2;

/// <summary>
/// What Auto Scaling groups of one instance do: when it ends they start another. A slot's instance also registers with ECS.
/// </summary>
internal static class GroupInstances
{
    private static readonly TimeSpan ReplacementDelay = TimeSpan.FromSeconds(3);

    /// <summary>How long both instances exist while a group changes its purchase option.</summary>
    private static readonly TimeSpan OverlapDuration = TimeSpan.FromMinutes(2);

    /// <summary>After a start of this process, or when a zone opens again: replaces instances that ended and have no successor.</summary>
    public static void ResumeReplacements(World world, Inventory inventory)
    {
        foreach (var groupInstances in inventory.Instances.GroupBy(instance => instance.Group))
            if (!groupInstances.Any(instance => instance.Runs)) ReplaceLater(world, inventory, groupInstances.Last());
        foreach (var instance in inventory.Instances.FindAll(each => each.Runs)) MatchPurchaseOption(world, inventory, instance);
    }

    /// <summary>
    /// Replaces an instance whose purchase option is no longer its group's. Auto Scaling launches the successor first, and then
    /// terminates the instance, whatever runs on it. The successor stays pending until then, because it cannot get the volume.
    /// </summary>
    public static void MatchPurchaseOption(World world, Inventory inventory, InventoryInstance instance)
    {
        if (!inventory.Groups.TryGetValue(instance.Group, out var group) || group.LaunchesSpot == instance.IsSpot) return;

        if (FindPending(inventory, instance.Group) is null)
        {
            if (SuccessorOf(world, inventory, group, instance) is not { } successor) return;

            inventory.Instances.Add(successor);
            inventory.MarkChanged();
        }

        world.Queue.After(OverlapDuration, () =>
        {
            if (inventory.Instances.Find(each => each.Id == instance.Id) is { } former) Terminate(world, inventory, former);
        });
    }

    /// <summary>The instance ends at once, and its group replaces it. A slot's next instance gets the slot's volume.</summary>
    public static void Terminate(World world, Inventory inventory, InventoryInstance instance)
    {
        if (instance.State == InventoryInstance.Terminated) return;
        inventory.Instances[inventory.Instances.IndexOf(instance)] = instance with { State = InventoryInstance.Terminated };
        inventory.MarkChanged();
        TerminateInEcs(world, instance);
        ReplaceLater(world, inventory, instance);
    }

    /// <summary>In a zone that AWS lost, or that has no capacity left, nothing new starts. What runs there goes on.</summary>
    public static void CloseZone(World world, Inventory inventory, string zone, bool closed)
    {
        _ = closed ? inventory.ClosedZones.Add(zone) : inventory.ClosedZones.Remove(zone);
        inventory.MarkChanged();
        ResumeReplacements(world, inventory);
    }

    /// <summary>
    /// The group replaces an instance that ended, unless the group was removed meanwhile. The new one comes from the group's template
    /// version; when the zone is closed, it starts in another one of the group's, which a slot's group does not have.
    /// </summary>
    private static void ReplaceLater(World world, Inventory inventory, InventoryInstance ended) => world.Queue.After(ReplacementDelay, () =>
    {
        if (!inventory.Groups.TryGetValue(ended.Group, out var group) || inventory.InstanceOf(ended.Group) is not null) return;
        var cluster = world.Get<EcsModel>().FindCluster(ended.Cluster);
        if (cluster is null && ended.Slot.Length > 0) return;
        if ((FindPending(inventory, ended.Group) ?? SuccessorOf(world, inventory, group, ended)) is not { } pending) return;

        var next = pending with { State = InventoryInstance.Running };
        inventory.Instances.Remove(pending);
        inventory.Instances.Add(next);
        inventory.MarkChanged();
        if (next.Slot.Length > 0) Register(world, inventory, cluster!, next);
        MatchPurchaseOption(world, inventory, next);
    });

    private static InventoryInstance? FindPending(Inventory inventory, string group) =>
        inventory.Instances.Find(instance => instance.Group == group && instance.State == InventoryInstance.Pending);

    /// <returns>Null when the group cannot launch an instance now.</returns>
    private static InventoryInstance? SuccessorOf(World world, Inventory inventory, GroupTemplate group, InventoryInstance ended)
    {
        var (subnet, zone) = inventory.ClosedZones.Contains(ended.Zone)
            ? group.Subnets.FirstOrDefault(each => !inventory.ClosedZones.Contains(each.Value))
            : new(ended.SubnetId, ended.Zone);
        if (subnet is null) return null;
        var version = inventory.Templates.Find(template => template.Id == group.TemplateId)!.Versions.Find(v => v.Number == group.Version)!;
        var next = ended with
        {
            Id = inventory.NewId("i"),
            LaunchedAt = world.UtcNow,
            State = InventoryInstance.Pending,
            IsSpot = group.LaunchesSpot,
            SubnetId = subnet,
            Zone = zone,
        };
        return AvailableTypeFor(world, group, version, zone) is { } type
            ? next.WithTemplate(group.TemplateId, version) with { Type = type }
            : null;
    }

    public static bool CanLaunch(World world, Inventory inventory, GroupTemplate group) =>
        inventory.Templates.Find(template => template.Id == group.TemplateId)?.Latest is { } version
        && group.Subnets.Values.Except(inventory.ClosedZones).Any(zone => AvailableTypeFor(world, group, version, zone) is not null);

    /// <returns>The first of the group's types for which the zone has capacity. It is null when the group starts nothing there.</returns>
    public static string? AvailableTypeFor(World world, GroupTemplate group, TemplateVersion version, string zone)
    {
        IEnumerable<string> types = group.IsEmpty || group.LacksTargetGroup ? [] : group.Types ?? [version.Type];
        return types.FirstOrDefault(type => !world.Get<InjectedEc2Faults>().CapacityShortages.Contains((zone, type)));
    }

    /// <summary>The machine under the container instance is gone.</summary>
    public static void TerminateInEcs(World world, InventoryInstance instance)
    {
        if (Registered(world, instance) is { } registered) world.Get<EcsModel>().TerminateInstance(registered);
    }

    public static EcsInstance? Registered(World world, InventoryInstance instance) =>
        world.Get<EcsModel>().FindCluster(instance.Cluster) is { } cluster ? EcsModel.FindInstance(cluster, instance.Id) : null;

    /// <summary>The agent joins the cluster with the role of the instance's profile, if that may.</summary>
    public static void Register(World world, Inventory inventory, EcsCluster cluster, InventoryInstance instance)
    {
        Directory.CreateDirectory(inventory.VolumeFolder(instance.Group));
        var hasBooted = Registered(world, instance) is not null;
        if (!hasBooted && !world.Get<SlotBoot>().TryBoot(instance, () => Register(world, inventory, cluster, instance))) return;

        const string action = "ecs:RegisterContainerInstance";
        if (world.Get<RoleStore>().OfProfile(instance.Profile) is { } role
            && role.May(action, cluster.Arn, new Dictionary<string, string>()) != Ruling.Allowed)
        {
            world.Log.Write($"{instance.Slot}: the ECS agent cannot join cluster {cluster.Name}: role {role.Name} lacks {action}");
            return;
        }
        var version = inventory.Templates.Find(template => template.Id == instance.TemplateId)?.Versions
            .Find(each => each.Number == instance.TemplateVersion);
        var capabilities = (version?.Capabilities ?? []).ToDictionary(name => name, _ => "");
        var capacity = InstanceCapacity.Of(instance.Type)!;
        world.Get<EcsModel>().RegisterInstance(cluster, new EcsInstanceSpec
        {
            Ec2InstanceId = instance.Id,
            Cpu = capacity.Cpu,
            Memory = capacity.MemoryMiB,
            Address = instance.Address,
            VolumeId = inventory.Volumes.Find(v => v.Group == instance.Group)?.Id ?? "",
            VolumePath = inventory.VolumeFolder(instance.Group),
            Attributes = new SortedDictionary<string, string>(capabilities, StringComparer.Ordinal)
            {
                [EcsInstance.SlotAttribute] = instance.Slot,
                [EcsInstance.ZoneAttribute] = instance.Zone,
                [EcsInstance.ArchitectureAttribute] = capacity.Arm ? "arm64" : "x86_64",
                ["ecs.instance-type"] = instance.Type,
                ["ecs.os-type"] = "linux",
                ["ecs.ami-id"] = instance.ImageId,
                ["ecs.subnet-id"] = instance.SubnetId,
            },
        });
    }
}
