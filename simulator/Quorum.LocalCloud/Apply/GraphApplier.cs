using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Balancer;
using Quorum.LocalCloud.CloudWatch;
using Quorum.LocalCloud.Containers;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Logs;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Sns;
using Quorum.LocalCloud.Ssm;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// Applies a resource graph: slots become instances with volumes, the cluster becomes an ECS cluster, and so on. Idempotent. Resources that
/// mean nothing here, as routes, are counted and reported. A volume is deleted only when the graph asks for that.
/// </summary>
internal sealed partial class GraphApplier(World world, Inventory inventory, Graph graph)
{
    private const string
        ClusterType = "aws:ecs/cluster:Cluster", GroupType = "aws:autoscaling/group:Group",
        TemplateType = "aws:ec2/launchTemplate:LaunchTemplate", VolumeType = "aws:ebs/volume:Volume", SubnetType = "aws:ec2/subnet:Subnet",
        ParameterType = "aws:ssm/parameter:Parameter",
        TargetsType = "aws:lb/targetGroup:TargetGroup", ListenerType = "aws:lb/listener:Listener",
        BalancerType = "aws:lb/loadBalancer:LoadBalancer",
        LogGroupType = "aws:cloudwatch/logGroup:LogGroup", ZoneType = "aws:route53/zone:Zone";

    private readonly EcsModel _ecs = world.Get<EcsModel>();
    private readonly List<GraphResource> _groups = [.. graph.OfType(GroupType)];
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly ApplyReport _report = new();

    /// <summary>Under the world's lock.</summary>
    /// <exception cref="FormatException">The graph asks for something that cannot be; nothing was changed.</exception>
    public ApplyReport Apply()
    {
        var region = graph.Region ?? throw new FormatException("the graph's config has no aws:region");
        var leaving = LeavingClusters();
        Check(region, leaving);
        world.SettleRegion(region);
        _ecs.Region = region;
        Each(ClusterType, cluster => _ecs.CreateCluster(cluster.AwsName));
        Each(LogGroupType, group => world.Get<LogStore>().CreateGroup(group.AwsName));
        Each(ParameterType, PutParameter);
        Each(ZoneType, zone => inventory.PrivateZone = zone.AwsName);
        world.Get<RoleStore>().Replace(GraphRoles.Read(graph));
        world.Get<CommandDocuments>().Replace(
            graph.OfType(CommandDocuments.Type).Select(each => (each.AwsName, each.Text("content") ?? "")));
        world.Get<TopicStore>().Replace(GraphTopics.Topics(graph), GraphTopics.Subscriptions(graph));
        Each(GraphTopics.TopicType, static _ => { });
        Each(GraphTopics.SubscriptionType, static _ => { });
        world.Get<AlarmStore>().Replace(graph.OfType(AlarmStore.Type).Select(alarm => (alarm.AwsName, alarm.Inputs)));
        inventory.Balancer = Balancer();
        foreach (var type in GraphRoles.Types.Concat(
            [CommandDocuments.Type, AlarmStore.Type, SubnetType, BalancerType, TargetsType, ListenerType])) Each(type, static _ => { });
        Each(Inventory.ElasticIpType, static _ => { });
        Each(VolumeType, Volume);
        Each(TemplateType, Template);
        Each(GroupType, GroupInstance);
        foreach (var other in graph.Resources.Where(r => r.Custom && !_seen.Contains(r.Urn)))
            _report.NoMeaning[other.Type] = _report.NoMeaning.GetValueOrDefault(other.Type) + 1;
        Remove();
        // The provider tries again until ECS has noticed that the instances are gone.
        foreach (var cluster in leaving)
        {
            foreach (var instance in cluster.Instances.ToArray()) _ecs.DeregisterInstance(instance);
            _ecs.DeleteCluster(cluster);
        }
        inventory.Changed();
        world.Get<NetworkBalancer>().Arrange();
        return _report;
    }

    private void Check(string region, EcsCluster[] leaving)
    {
        var problems = ServiceRules.Problems(graph).ToList();
        // Slots name folders of this machine, and both names go into the configuration of the bastion's curl.
        var names = _groups.Concat(graph.OfType(VolumeType)).Select(each => each.Slot)
            .Concat(graph.OfType(ZoneType).Select(zone => zone.AwsName)).Where(name => name.Length > 0);
        foreach (var name in names.Distinct().Where(name => !HostName.IsMatch(name)))
            problems.Add($"'{name}' is no host name, which the name of a slot or private zone must be");
        foreach (var group in _groups)
        {
            var who = group.Slot.Length > 0 ? $"slot {group.Slot}" : $"group {group.Name}";
            if (TemplateOf(group)?.Text("instanceType") is not { } type)
                problems.Add($"{who}: its launch template is not in the graph or names no instanceType");
            else if (group.Slot.Length > 0 && InstanceCapacity.Of(type) is null)
                problems.Add($"{who}: instance type {type} is not in the embedded AWS's table");
            var zones = SubnetsOf(group).Select(subnet => subnet?.Text("availabilityZone")).ToList();
            if (zones.Count == 0 || zones.Contains(null))
                problems.Add($"{who}: its subnet is not in the graph or names no availabilityZone");
            foreach (var zone in zones.OfType<string>().Where(zone => !zone.StartsWith(region, StringComparison.Ordinal)))
                problems.Add($"{who}: zone {zone} is not in region {region}");
        }
        if (!inventory.HasAddressesFor(_groups.Select(group => group.Slot).Where(slot => slot.Length > 0)))
            problems.Add("no addresses are left, because removed slots keep theirs; use the names of earlier groups, or another profile");
        foreach (var twice in _groups.GroupBy(GroupOf).Where(group => group.Count() > 1))
            problems.Add($"slot {twice.Key}: {twice.Count()} auto scaling groups have it");
        foreach (var volume in graph.OfType(VolumeType))
            if (inventory.Volumes.Find(known => known.Slot == volume.Slot)?.SizeGiB is { } size && volume.Number("size") < size)
                problems.Add($"InvalidParameterValue: {volume.Name}: New size cannot be smaller than existing size ({size} GiB)");
        foreach (var targets in graph.OfType(TargetsType)) problems.AddRange(WrongHealthCheck(targets));
        foreach (var cluster in leaving.Where(cluster => cluster.Services.Exists(service => service.Status != EcsServiceStatus.Inactive)))
            problems.Add($"ClusterContainsServicesException: {cluster.Name} cannot be deleted while services are active");
        foreach (var cluster in leaving.Where(cluster => cluster.Instances.Exists(instance => instance.AgentLost)))
            problems.Add($"ClusterContainsContainerInstancesException: {cluster.Name} cannot be deleted while instances are registered");
        if (problems.Count > 0) throw new FormatException(string.Join("; ", problems));
    }

    /// <summary>Clusters that an earlier graph had and this one has not.</summary>
    private EcsCluster[] LeavingClusters() =>
        graph.OfType(ClusterType).Any() || !inventory.Applied.Keys.Any(urn => urn.Contains(ClusterType + "::", StringComparison.Ordinal))
            ? []
            : [.. _ecs.Clusters];

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9.-]*\z")]
    private static partial Regex HostName { get; }

    private void Each(string type, Action<GraphResource> apply)
    {
        foreach (var resource in graph.OfType(type)) Track(resource, apply);
    }

    private void Track(GraphResource resource, Action<GraphResource> apply)
    {
        _seen.Add(resource.Urn);
        var hash = resource.InputHash();
        var isKnown = inventory.Applied.GetValueOrDefault(resource.Urn) == hash;
        // also when nothing changed: a terminated instance or a deleted parameter comes back
        apply(resource);
        inventory.Applied[resource.Urn] = hash;
        (isKnown ? _report.Unchanged : _report.Applied).Add($"{resource.Type} {resource.Name}");
    }

    /// <summary>Null unless there is the whole of it: balancer, listener, target group.</summary>
    private InventoryBalancer? Balancer()
    {
        const int usualSeconds = 30, usualThreshold = 3;
        if (!graph.OfType(BalancerType).Any()) return null;
        if (graph.OfType(ListenerType).FirstOrDefault() is not { } listener) return null;
        if (graph.OfType(TargetsType).FirstOrDefault() is not { } targets) return null;
        var port = targets.Number("port")!.Value;
        return new(
            listener.Number("port")!.Value, port, HealthCheck(targets, "port") ?? port,
            HealthCheck(targets, "interval") ?? usualSeconds, HealthCheck(targets, "unhealthyThreshold") ?? usualThreshold,
            [.. _groups.Where(group => group.Inputs["targetGroupArns"] is JsonArray { Count: > 0 }).Select(group => group.Slot)]);
    }

    /// <summary>As CreateTargetGroup refuses it.</summary>
    private static IEnumerable<string> WrongHealthCheck(GraphResource targets)
    {
        const int usualSeconds = 30, usualTimeout = 10;
        var (seconds, timeout) = (HealthCheck(targets, "interval") ?? usualSeconds, HealthCheck(targets, "timeout") ?? usualTimeout);
        if (seconds is < 5 or > 300) yield return $"ValidationError: Health check interval '{seconds}' must be between 5 and 300 inclusive";
        if (timeout > seconds) yield return $"ValidationError: Health check timeout '{timeout}' must not exceed the interval";
    }

    private static int? HealthCheck(GraphResource targets, string name) =>
        int.TryParse($"{targets.Inputs["healthCheck"]?[name]}", out var number) ? number : null;

    private void PutParameter(GraphResource resource)
    {
        var store = world.Get<ParameterStore>();
        var value = resource.Text("value") ?? resource.Text("insecureValue");
        if (string.IsNullOrEmpty(value) || store.Value(resource.AwsName) == value) return;
        store.Put(new()
        {
            Name = resource.AwsName,
            Type = resource.Text("type") ?? "String",
            Kept = value,
            Tier = resource.Text("tier") ?? "Standard",
            Description = resource.Text("description"),
            KeyId = resource.Text("keyId"),
        });
    }

    private void Volume(GraphResource resource)
    {
        const int defaultGiB = 8;
        var slot = resource.Slot;
        if (slot.Length == 0) return;
        var known = inventory.Volumes.Find(v => v.Slot == slot);
        if (known is not null) inventory.Volumes.Remove(known);
        inventory.Volumes.Add(new(
            known?.Id ?? inventory.NewId("vol"), slot, resource.Text("availabilityZone") ?? "", resource.Number("size") ?? defaultGiB,
            resource.Text("type") ?? "gp3", (bool?)resource.Inputs["encrypted"] == true, resource.Tags(), known?.CreatedAt ?? world.UtcNow,
            InGraph: true));
        Directory.CreateDirectory(inventory.VolumeFolder(slot));
    }

    /// <summary>As EC2 keeps them: a change makes another version, and what runs stays on the one it was started from.</summary>
    private void Template(GraphResource resource)
    {
        var id = inventory.IdFor("lt", resource.Id);
        var content = resource.InputHash(without: "tags");
        var known = inventory.Templates.Find(template => template.Id == id);
        if (known is not null) inventory.Templates.Remove(known);
        var versions = known?.Versions ?? [];
        if (versions.Count == 0 || versions[^1].Content != content)
        {
            // The profile by ARN, as the infrastructure program names it, or by name.
            var named = resource.Inputs["iamInstanceProfile"] is { } given ? $"{given["arn"] ?? given["name"]}" : "";
            versions.Add(new(
                versions.Count + 1, content, resource.Text("instanceType") ?? "", resource.Text("imageId") ?? "",
                named[(named.LastIndexOf('/') + 1)..], AgentCapabilities.Of(resource.Text("userData")),
                Convert.FromBase64String(resource.Text("userData") ?? "").AsSpan().IndexOf("put DiskUsedBytes"u8) >= 0));
        }
        inventory.Templates.Add(new(id, resource.AwsName, resource.Tags(), known?.CreatedAt ?? world.UtcNow, versions));
    }

    private void GroupInstance(GraphResource group)
    {
        const string notReachable = "10.0.0.4";
        var (slot, key, template) = (group.Slot, GroupOf(group), Started(group));
        var clusterName = graph.OfType(ClusterType).ToList() is [var only]
            ? only.AwsName
            : group.Tags().GetValueOrDefault(GraphResource.ClusterTag, "default");
        inventory.Groups[key] = new(template.Id, template.Latest.Number)
        {
            Name = group.AwsName,
            Subnets = new(SubnetsOf(group).ToDictionary(
                subnet => inventory.IdFor("subnet", subnet!.Id), subnet => subnet!.Text("availabilityZone")!)),
        };
        var instance = inventory.InstanceOf(key);
        if (instance is null)
        {
            var subnet = SubnetsOf(group).FirstOrDefault(subnet => !inventory.ClosedZones.Contains(subnet!.Text("availabilityZone")!));
            if (subnet is null) return;
            inventory.Instances.RemoveAll(i => i.Group == key);
            instance = slot.Length > 0
                ? Instance(group, subnet, slot, clusterName, inventory.AddressOf(slot), template)
                : Instance(group, subnet, "", "", notReachable, template);
            inventory.Instances.Add(instance);
        }
        // a changed template does not affect running instances: the group uses it for the next one
        if (slot.Length > 0) GroupInstances.Register(world, inventory, _ecs.CreateCluster(clusterName), instance);
    }

    private InventoryInstance Instance(
        GraphResource group, GraphResource subnet, string slot, string cluster, string address, InventoryTemplate template) =>
        new InventoryInstance(
            inventory.NewId("i"), NameOf(group), slot, cluster, subnet.Text("availabilityZone")!, inventory.IdFor("subnet", subnet.Id),
            address, world.UtcNow, group.Tags())
            .From(template.Id, template.Latest);

    private void Remove()
    {
        foreach (var urn in inventory.Applied.Keys.Except(_seen).ToList())
        {
            inventory.Applied.Remove(urn);
            _report.Removed.Add(urn);
        }
        var groups = _groups.Select(GroupOf).ToHashSet();
        foreach (var gone in inventory.Instances.Where(i => !groups.Contains(i.Group)).ToList())
        {
            GroupInstances.End(world, gone);
            inventory.Instances.Remove(gone);
        }
        var templates = graph.OfType(TemplateType).Select(r => inventory.IdFor("lt", r.Id)).ToHashSet();
        inventory.Templates.RemoveAll(template => !templates.Contains(template.Id));
        foreach (var group in inventory.Groups.Keys.Except(groups).ToList()) inventory.Groups.Remove(group);
        var volumes = graph.OfType(VolumeType).Select(volume => volume.Slot).ToHashSet();
        foreach (var volume in inventory.Volumes.Where(volume => !volumes.Contains(volume.Slot)).ToList())
        {
            inventory.Volumes.Remove(volume);
            if (graph.DeletesVolumes && volume.InGraph)
            {
                SlotVolume.Delete(inventory.VolumeFolder(volume.Slot));
                continue;
            }
            inventory.Volumes.Add(volume with { InGraph = false });
            _report.KeptVolumes.Add(volume.Slot);
        }
    }

    private GraphResource? TemplateOf(GraphResource resource) =>
        graph.ById(TemplateType, resource.Inputs["launchTemplate"]?["id"]);

    private InventoryTemplate Started(GraphResource resource) =>
        inventory.Templates.Find(template => template.Id == inventory.IdFor("lt", TemplateOf(resource)!.Id))!;

    private IEnumerable<GraphResource?> SubnetsOf(GraphResource group) =>
        (group.Inputs["vpcZoneIdentifiers"] as JsonArray ?? []).Select(id => graph.ById(SubnetType, id));

    /// <summary>As <see cref="InventoryInstance.Group"/>.</summary>
    private static string GroupOf(GraphResource group) => group.Slot.Length > 0 ? group.Slot : NameOf(group);

    private static string NameOf(GraphResource group) => group.Tags().GetValueOrDefault("Name", group.Name);
}
