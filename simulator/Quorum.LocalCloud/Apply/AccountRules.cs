using System.Net;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Ecs;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Apply;

/// <summary>Lists the reasons why AWS would reject a change to a resource, given the other resources in the account.</summary>
internal sealed partial class AccountRules(World world, Graph graph)
{
    private readonly Inventory _inventory = world.Get<Inventory>();

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9.-]*\z")]
    private static partial Regex HostNamePattern { get; }

    public IEnumerable<string> CreationProblems(GraphResource resource) => ServiceRules.Problems(resource).Concat(resource.Type switch
    {
        ResourceTypes.Group => CheckHostName(resource.Slot).Concat(CheckGroup(resource)),
        ResourceTypes.LaunchTemplate => graph.GroupsOf(resource).SelectMany(group => CheckInstanceType(group, resource)),
        ResourceTypes.Volume => CheckHostName(resource.Slot).Concat(CheckVolume(resource)),
        ResourceTypes.Subnet => CheckSubnet(resource),
        ResourceTypes.HostedZone => CheckHostName(resource.AwsName),
        ResourceTypes.TargetGroup => CheckHealthCheck(resource),
        _ => [],
    });

    public IEnumerable<string> DeletionProblems(GraphResource resource)
    {
        if (NetworkInterfaces.FindInterfaceUsing(resource, graph) is { } interfaceId)
            yield return $"DependencyViolation: {interfaceId} still uses it";
        if (resource.Type == GraphRoles.PolicyType && UserOf(resource, "permissionsBoundary", "policyArn") is { } policyUser)
            yield return $"DeleteConflict: {policyUser.Name} still uses the policy";
        if (resource.Type == ResourceTypes.Vpc && PartOf(resource) is { } part)
            yield return $"DependencyViolation: the VPC still has {part.Name}";
        if (resource.Type == ResourceTypes.Subnet && FargateServiceUsing(resource) is { } fargateService)
            yield return $"DependencyViolation: a task of the service {fargateService.Name} still uses it";
        if (resource.Type == ResourceTypes.Bucket && BucketArea.KeysOf(world, resource.Text("bucket") ?? resource.Name).Any())
            yield return "BucketNotEmpty: the bucket still has objects";
        if (resource.Type == ResourceTypes.Volume && _inventory.InstanceOf(KeyOf(resource)) is { } attachedInstance
            && IsInTheGraph(attachedInstance))
            yield return $"VolumeInUse: it is attached to {attachedInstance.Id}";
        if (resource.Type == ResourceTypes.TargetGroup && world.Get<IServiceBalancers>().IsInUse(resource.AwsName))
            yield return "deleting a service's target group is not modelled by the embedded AWS: on AWS, its next deployment never ends";

        if (resource.Type != ResourceTypes.Cluster || world.Get<EcsModel>().FindCluster(resource.AwsName) is not { } cluster) yield break;
        if (cluster.Services.Exists(service => service.Status != EcsServiceStatus.Inactive))
            yield return $"ClusterContainsServicesException: {cluster.Name} cannot be deleted while services are active";
        if (cluster.Instances.Exists(instance => instance.AgentLost))
            yield return $"ClusterContainsContainerInstancesException: {cluster.Name} cannot be deleted while instances are registered";
    }

    /// <summary>Returns an error if the resource's name must be unique in the account and another stack already uses it.</summary>
    public IEnumerable<string> NameConflicts(GraphResource resource)
    {
        if (!ResourceTypes.UniqueNameInputs.TryGetValue(resource.Type, out var input) || resource.Text(input) is not { } name) yield break;
        if (graph.OfType(resource.Type).Any(other => other.Text(input) == name && other.Stack != resource.Stack))
            yield return $"AlreadyExists: {name} already exists";
    }

    /// <summary>Returns a resource that has the policy's ARN in one of these inputs.</summary>
    private GraphResource? UserOf(GraphResource policy, params string[] inputs) => graph.Resources.FirstOrDefault(user =>
        inputs.Any(input => user.Text(input)?.EndsWith($"/{policy.AwsName}", StringComparison.Ordinal) == true));

    /// <summary>Returns a resource that must be deleted before its VPC. All VPCs have one ID, so only the VPC's stack counts.</summary>
    private GraphResource? PartOf(GraphResource vpc) => graph.StackContaining(vpc).Resources
        .FirstOrDefault(part => ResourceTypes.PartsOfAVpc.Contains(part.Type) && part.Text("vpcId") == vpc.Id);

    /// <summary>Returns a Fargate service that may have a task in the subnet. Fargate can choose any subnet of a service.</summary>
    private EcsService? FargateServiceUsing(GraphResource subnet)
    {
        if (!subnet.Tags().TryGetValue(GraphResource.ClusterTag, out var cluster)) return null;

        return world.Get<EcsModel>().FindCluster(cluster)?.Services.Find(service =>
            service.Spec.OnFargate
            && service.Tasks.Any(task => task.Live)
            && service.Spec.Document!.Contains($"\"{subnet.Id}\"", StringComparison.Ordinal));
    }

    private string KeyOf(GraphResource slotResource) => _inventory.SiteOf(slotResource.Stack).Key(slotResource.Slot);

    private bool IsInTheGraph(InventoryInstance instance) => graph.OfType(ResourceTypes.Group).Any(group => KeyOf(group) == instance.Group);

    // Slot names are used as local folder names. Slot and zone names are also written into the bastion's curl configuration.
    private static IEnumerable<string> CheckHostName(string name) => name.Length == 0 || HostNamePattern.IsMatch(name)
        ? []
        : [$"'{name}' is not a valid host name, so it cannot be the name of a slot or private zone"];

    private IEnumerable<string> CheckGroup(GraphResource group)
    {
        foreach (var problem in CheckInstanceType(group, graph.TemplateOf(group))) yield return problem;

        var zones = graph.SubnetsOf(group).Select(subnet => subnet?.Text("availabilityZone")).ToList();
        if (zones.Count == 0 || zones.Contains(null))
            yield return $"{DescribeGroup(group)}: its subnet is not in the graph or has no availabilityZone";
        foreach (var zone in zones.OfType<string>().Where(zone => !zone.StartsWith(graph.Region!, StringComparison.Ordinal)))
            yield return $"{DescribeGroup(group)}: zone {zone} is not in region {graph.Region}";

        var groups = graph.StackContaining(group).OfType(ResourceTypes.Group).Append(group).DistinctBy(each => each.Urn).ToList();
        if (!_inventory.HasAddressesFor(groups.Where(each => each.Slot.Length > 0).Select(KeyOf)))
            yield return "no IP addresses are left, because removed slots keep their addresses; "
                + "reuse the names of earlier node groups, or use another profile";
        if (groups.Count(each => each.GroupName == group.GroupName) is > 1 and var count)
            yield return $"slot {group.GroupName}: {count} Auto Scaling groups use this slot name";
    }

    private static IEnumerable<string> CheckInstanceType(GraphResource group, GraphResource? template)
    {
        if (template?.Text("instanceType") is not { } type)
            yield return $"{DescribeGroup(group)}: its launch template is not in the graph or has no instanceType";
        else if (group.Slot.Length > 0 && InstanceCapacity.Of(type) is null)
            yield return $"{DescribeGroup(group)}: instance type {type} is not in the embedded AWS's table";
    }

    private IEnumerable<string> CheckSubnet(GraphResource subnet)
    {
        if (!IPNetwork.TryParse(subnet.Text("cidrBlock"), out var block)) yield break;

        var others = graph.StackContaining(subnet).OfType(ResourceTypes.Subnet).Where(other => other.Urn != subnet.Urn);
        if (others.Any(other => IPNetwork.TryParse(other.Text("cidrBlock"), out var otherCidr) && Overlap(block, otherCidr)))
            yield return $"InvalidSubnet.Conflict: The CIDR '{block}' conflicts with another subnet";

        static bool Overlap(IPNetwork one, IPNetwork other) => one.Contains(other.BaseAddress) || other.Contains(one.BaseAddress);
    }

    private IEnumerable<string> CheckVolume(GraphResource volume)
    {
        var existing = _inventory.Volumes.Find(known => known.Group == KeyOf(volume) && known.Tags.ContainsKey(GraphResource.SlotTag));
        var size = existing?.SizeGiB;
        if (volume.Number("size") > size && world.Get<InjectedEc2Faults>().ModifyingVolumes.Contains(existing!.Id))
            yield return $"IncorrectModificationState: Volume {existing.Id} cannot be modified in modification state OPTIMIZING";
        if (volume.Number("size") < size)
            yield return $"InvalidParameterValue: {volume.Name}: New size cannot be smaller than existing size ({size} GiB)";
    }

    /// <summary>Returns the errors that CreateTargetGroup reports for invalid health check settings.</summary>
    private static IEnumerable<string> CheckHealthCheck(GraphResource targetGroup)
    {
        const int defaultInterval = 30, defaultTimeout = 10;
        var (seconds, timeout) =
            (targetGroup.HealthCheckNumber("interval") ?? defaultInterval, targetGroup.HealthCheckNumber("timeout") ?? defaultTimeout);
        if (seconds is < 5 or > 300) yield return $"ValidationError: Health check interval '{seconds}' must be between 5 and 300 inclusive";
        if (timeout > seconds) yield return $"ValidationError: Health check timeout '{timeout}' must not exceed the interval";
    }

    private static string DescribeGroup(GraphResource group) => group.Slot.Length > 0 ? $"slot {group.Slot}" : $"group {group.Name}";
}
