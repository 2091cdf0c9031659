using System.Text.Json;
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
/// Applies a resource change to the simulated services. For example, an Auto Scaling group launches an instance, and a volume gets a
/// folder.
/// </summary>
/// <param name="graph">The account's resources after the change.</param>
internal sealed class ResourceEffects(World world, Inventory inventory, Graph graph)
{
    private readonly EcsModel _ecs = world.Get<EcsModel>();

    private DirectResources Direct => world.Get<DirectResources>();

    public void Put(GraphResource resource)
    {
        switch (resource.Type)
        {
            case ResourceTypes.Cluster: _ecs.CreateCluster(resource.AwsName); break;
            case ResourceTypes.LogGroup: world.Get<LogStore>().CreateGroup(resource.AwsName); break;
            case ResourceTypes.Parameter: PutParameter(resource); break;
            case ResourceTypes.HostedZone: SiteOf(resource).PrivateZone = resource.AwsName; break;
            case ResourceTypes.Volume: PutVolume(resource); break;
            case ResourceTypes.LaunchTemplate: PutTemplate(resource); break;
            case ResourceTypes.Group: PutGroup(resource); break;
            case ResourceTypes.BucketBlock: Direct.SetPublicAccessBlock(BucketOf(resource), EnabledSettingsOf(resource)); break;
            case AlarmStore.Type: world.Get<AlarmStore>().Put(resource.AwsName, resource.Inputs); break;
        }
        RebuildDerivedState(resource);
    }

    public void Remove(GraphResource resource)
    {
        switch (resource.Type)
        {
            case ResourceTypes.Cluster: RemoveCluster(resource.AwsName); break;
            case ResourceTypes.Parameter: world.Get<ParameterStore>().Delete(resource.AwsName); break;
            case ResourceTypes.HostedZone: RemoveDnsRecords(SiteOf(resource)); break;
            case ResourceTypes.Volume when resource.Slot.Length > 0: RemoveVolume(KeyOf(resource)); break;
            case ResourceTypes.LaunchTemplate: inventory.Templates.RemoveAll(each => each.Id == IdOf("lt", resource)); break;
            case ResourceTypes.Group: RemoveGroup(KeyOf(resource)); break;
            case ResourceTypes.BucketBlock: Direct.SetPublicAccessBlock(BucketOf(resource), enabled: null); break;

            // The next bucket of this name is a new one, and so it is blocked.
            case ResourceTypes.Bucket: Direct.SetPublicAccessBlock(resource.Text("bucket") ?? "", DirectResources.BlockSettings); break;
            case AlarmStore.Type: world.Get<AlarmStore>().Remove(resource.AwsName); break;
        }
        RebuildDerivedState(resource);
    }

    /// <summary>Returns false if the simulated resource has drifted or no longer exists, for example after a manual API call.</summary>
    public bool IsIntact(GraphResource resource) => resource.Type switch
    {
        ResourceTypes.Cluster => _ecs.FindCluster(resource.AwsName) is not null,
        ResourceTypes.Parameter => (world.Get<ParameterStore>().Value(resource.AwsName) ?? "") == ValueOf(resource),
        ResourceTypes.Group => inventory.InstanceOf(KeyOf(resource)) is { } instance
            ? instance.Slot.Length == 0 || GroupInstances.Registered(world, instance) is not null || IsBootFailing(instance)
            : AvailableSubnetOf(resource) is null || CannotLaunch(resource),
        ResourceTypes.BucketBlock => Direct.PublicAccessBlockOf(BucketOf(resource))?.Length == EnabledSettingsOf(resource).Length,
        ResourceTypes.Volume => FindUntaggedVolume(resource) is null,
        GraphTopics.SubscriptionType => world.Get<TopicStore>().IsStillSubscribed(GraphTopics.RecipientOf(resource)),
        _ => true,
    };

    /// <summary>
    /// Releases a volume that no longer has the slot tag, so that the slot can get a new volume. The old volume's data moves to a folder
    /// named after the volume ID.
    /// </summary>
    /// <returns>False if the slot has no untagged volume.</returns>
    public bool ReleaseUntaggedVolume(GraphResource volume)
    {
        if (FindUntaggedVolume(volume) is not { } oldVolume) return false;

        SlotVolume.Move(inventory.VolumeFolder(oldVolume.Group), inventory.VolumeFolder(oldVolume.Id));
        inventory.Volumes[inventory.Volumes.IndexOf(oldVolume)] = oldVolume with { Slot = "" };
        return true;
    }

    private InventoryVolume? FindUntaggedVolume(GraphResource volume) => volume.Slot.Length == 0
        ? null
        : inventory.Volumes.Find(existing => existing.Group == KeyOf(volume) && !existing.Tags.ContainsKey(GraphResource.SlotTag));

    private string BucketOf(GraphResource block)
    {
        var id = block.Text("bucket") ?? "";
        var bucket = graph.OfType(ResourceTypes.Bucket).FirstOrDefault(each => each.Id == id && each.Stack == block.Stack);
        return bucket?.Text("bucket") ?? id;
    }

    private static string[] EnabledSettingsOf(GraphResource block) =>
        Array.FindAll(DirectResources.BlockSettings, name => block.Text(JsonNamingPolicy.CamelCase.ConvertName(name)) == "true");

    private bool IsBootFailing(InventoryInstance instance) => world.Get<SlotBoot>().IsFailing(instance);

    private bool CannotLaunch(GraphResource group) =>
        inventory.Groups.TryGetValue(KeyOf(group), out var existing) && !GroupInstances.CanLaunch(world, inventory, existing);

    private Site SiteOf(GraphResource resource) => inventory.SiteOf(resource.Stack);

    /// <summary>Returns the inventory key of an Auto Scaling group. For a volume, returns the key of the group that uses it.</summary>
    private string KeyOf(GraphResource resource) => SiteOf(resource).Key(resource.GroupName);

    private string IdOf(string prefix, GraphResource resource) => inventory.IdFor(prefix, SiteOf(resource).Key(resource.Id));

    /// <summary>Rebuilds the state that depends on several resources, such as IAM roles, SNS topics and the load balancer.</summary>
    private void RebuildDerivedState(GraphResource changed)
    {
        var type = changed.Type;
        switch (type.Split(':', '/').ElementAtOrDefault(1))
        {
            case "iam":
                world.Get<RoleStore>().Replace(GraphRoles.Read(graph));
                break;
            case "ssm":
                var documents = graph.OfType(CommandDocuments.Type);
                world.Get<CommandDocuments>().Replace(documents.Select(each => (each.AwsName, each.Text("content") ?? "")));
                break;
            case "sns" or "kms":
                world.Get<TopicStore>().Replace(GraphTopics.Topics(graph), GraphTopics.Subscriptions(graph));
                break;
            case "lb" or "autoscaling":
                SiteOf(changed).Balancer = NetworkBalancerOf(graph.StackContaining(changed));
                inventory.MarkChanged();
                world.Get<NetworkBalancers>().Reconcile();
                break;
        }
        if (type is ResourceTypes.TargetGroup) MarkMissingTargetGroups();
        if (type is ResourceTypes.HostedZone or ResourceTypes.Volume or ResourceTypes.LaunchTemplate) inventory.MarkChanged();
    }

    private void MarkMissingTargetGroups()
    {
        foreach (var group in graph.OfType(ResourceTypes.Group))
            if (inventory.Groups.TryGetValue(KeyOf(group), out var existing))
                inventory.Groups[KeyOf(group)] = existing with { LacksTargetGroup = LacksTargetGroup(group) };
    }

    private bool LacksTargetGroup(GraphResource group) =>
        !group.TargetGroups.All(arn => graph.Resources.Any(resource => resource.IsTargetGroup(arn)));

    /// <summary>Returns the stack's network load balancer, or null if the balancer, listener or target group is missing.</summary>
    private InventoryBalancer? NetworkBalancerOf(Graph stack)
    {
        const int defaultInterval = 30, defaultThreshold = 3;
        if (!stack.OfType(ResourceTypes.Balancer).Any(each => each.Text("loadBalancerType") != "application")) return null;
        if (stack.OfType(ResourceTypes.Listener).FirstOrDefault(IsLayer4) is not { } listener) return null;
        if (stack.OfType(ResourceTypes.TargetGroup).FirstOrDefault(IsLayer4) is not { } targetGroup) return null;
        var groups = stack.OfType(ResourceTypes.Group);
        var port = targetGroup.Number("port")!.Value;
        return new(
            listener.Number("port")!.Value, port, targetGroup.HealthCheckNumber("port") ?? port,
            targetGroup.HealthCheckNumber("interval") ?? defaultInterval,
            targetGroup.HealthCheckNumber("unhealthyThreshold") ?? defaultThreshold,
            [.. groups.Where(group => group.TargetGroups.Any(targetGroup.IsTargetGroup)).Select(KeyOf)]);

        static bool IsLayer4(GraphResource part) => part.Text("protocol") is not ("HTTP" or "HTTPS");
    }

    private void PutParameter(GraphResource resource)
    {
        var store = world.Get<ParameterStore>();
        var value = ValueOf(resource);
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

    private void PutVolume(GraphResource resource)
    {
        const int defaultGiB = 8;
        var slot = resource.Slot;
        if (slot.Length == 0) return;
        var existing = inventory.Volumes.Find(v => v.Group == KeyOf(resource));
        if (existing is not null) inventory.Volumes.Remove(existing);
        inventory.Volumes.Add(new(
            existing?.Id ?? inventory.NewId("vol"), slot, resource.Text("availabilityZone") ?? "", resource.Number("size") ?? defaultGiB,
            resource.Text("type") ?? "gp3", (bool?)resource.Inputs["encrypted"] == true, resource.Tags(),
            existing?.CreatedAt ?? world.UtcNow)
        {
            Site = SiteOf(resource).Number,
            Origin = existing?.Origin,
        });
        Directory.CreateDirectory(inventory.VolumeFolder(KeyOf(resource)));
    }

    /// <summary>Stores a launch template. As in EC2, a change creates a new version and does not affect running instances.</summary>
    private void PutTemplate(GraphResource resource)
    {
        var id = IdOf("lt", resource);
        var contentHash = resource.InputHash(excludedInput: "tags");
        var existing = inventory.Templates.Find(template => template.Id == id);
        if (existing is not null) inventory.Templates.Remove(existing);
        var versions = existing?.Versions ?? [];
        if (versions.Count == 0 || versions[^1].Content != contentHash)
        {
            // The instance profile can be specified by ARN or by name. The infrastructure program uses the ARN.
            var profileArnOrName = resource.Inputs["iamInstanceProfile"] is { } profileInput
                ? $"{profileInput["arn"] ?? profileInput["name"]}"
                : "";
            var script = Convert.FromBase64String(resource.Text("userData") ?? "");
            versions.Add(new(
                versions.Count + 1, contentHash, resource.Text("instanceType") ?? "", resource.Text("imageId") ?? "",
                profileArnOrName[(profileArnOrName.LastIndexOf('/') + 1)..], AgentCapabilities.Of(resource.Text("userData")),
                script.AsSpan().IndexOf("put DiskUsedBytes"u8) >= 0)
            {
                ReportsMinutes = script.AsSpan().IndexOf("put SnapshotAgeMinutes"u8) >= 0,
            });
        }
        inventory.Templates.Add(new(id, resource.AwsName, resource.Tags(), existing?.CreatedAt ?? world.UtcNow, versions));

        // Update the Auto Scaling groups to the latest template version here. The graph always shows version 1, so a new version does not
        // change a group's inputs.
        foreach (var group in graph.GroupsOf(resource).Where(group => inventory.Groups.ContainsKey(KeyOf(group)))) PutGroup(group);
    }

    private void PutGroup(GraphResource group)
    {
        const string placeholderAddress = "10.0.0.4";
        var (slot, key, template) = (group.Slot, KeyOf(group), LaunchTemplateOf(group));
        var clusterName = graph.StackContaining(group).OfType(ResourceTypes.Cluster).ToList() is [var only]
            ? only.AwsName
            : group.Tags().GetValueOrDefault(GraphResource.ClusterTag, "default");
        inventory.Groups[key] = new(template.Id, template.Latest.Number)
        {
            Name = group.AwsName,
            Subnets = new(graph.SubnetsOf(group).ToDictionary(
                subnet => IdOf("subnet", subnet!), subnet => subnet!.Text("availabilityZone")!)),
            Types = group.InstanceTypes,
            OnDemandShare = group.OnDemandShare,
            LacksTargetGroup = LacksTargetGroup(group),
            IsEmpty = group.Number("desiredCapacity") == 0,
        };
        var instance = inventory.InstanceOf(key);
        if (inventory.Groups[key].IsEmpty)
        {
            if (instance is not null) GroupInstances.Terminate(world, inventory, instance);
            return;
        }

        if (instance is null)
        {
            var subnet = AvailableSubnetOf(group);
            if (subnet is null) return;
            var type = GroupInstances.AvailableTypeFor(world, inventory.Groups[key], template.Latest, subnet.Text("availabilityZone")!);
            if (type is null) return;
            inventory.Instances.RemoveAll(i => i.Group == key);
            instance = slot.Length > 0
                ? NewInstance(group, subnet, slot, clusterName, inventory.AddressOf(key), template)
                : NewInstance(group, subnet, "", "", placeholderAddress, template);
            instance = instance with { Type = type, IsSpot = inventory.Groups[key].LaunchesSpot };
            inventory.Instances.Add(instance);
        }

        GroupInstances.MatchPurchaseOption(world, inventory, instance);

        // A changed launch template does not affect the running instance. The group uses it for the next launch.
        if (slot.Length > 0) GroupInstances.Register(world, inventory, _ecs.CreateCluster(clusterName), instance);
    }

    private InventoryInstance NewInstance(
        GraphResource group, GraphResource subnet, string slot, string cluster, string address, InventoryTemplate template) =>
        new InventoryInstance(
            inventory.NewId("i"), group.NameTag, slot, cluster, subnet.Text("availabilityZone")!, IdOf("subnet", subnet),
            address, world.UtcNow, group.Tags())
        {
            Site = SiteOf(group).Number,
        }.WithTemplate(template.Id, template.Latest);

    // Deregister the instances first, because the real provider retries the deletion until ECS detects that they are gone.
    private void RemoveCluster(string name)
    {
        if (_ecs.FindCluster(name) is not { } cluster) return;

        foreach (var instance in cluster.Instances.ToArray()) _ecs.DeregisterInstance(instance);
        _ecs.DeleteCluster(cluster);
    }

    private void RemoveDnsRecords(Site site) => site.UnnamedInstances = [.. inventory.SlotsOf(site).Select(instance => instance.Id)];

    private void RemoveGroup(string key)
    {
        foreach (var groupInstance in inventory.Instances.FindAll(instance => instance.Group == key))
        {
            GroupInstances.TerminateInEcs(world, groupInstance);
            inventory.Instances.Remove(groupInstance);
        }
        inventory.Groups.Remove(key);
    }

    private void RemoveVolume(string key)
    {
        inventory.Volumes.RemoveAll(volume => volume.Group == key);
        SlotVolume.Delete(inventory.VolumeFolder(key));
    }

    private GraphResource? AvailableSubnetOf(GraphResource group) =>
        graph.SubnetsOf(group).FirstOrDefault(subnet => !inventory.ClosedZones.Contains(subnet?.Text("availabilityZone") ?? ""));

    private static string ValueOf(GraphResource parameter) => parameter.Text("value") ?? parameter.Text("insecureValue") ?? "";

    private InventoryTemplate LaunchTemplateOf(GraphResource resource) =>
        inventory.Templates.Find(template => template.Id == IdOf("lt", graph.TemplateOf(resource)!))!;
}
