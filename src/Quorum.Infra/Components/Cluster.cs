using Pulumi;
using Pulumi.Aws;
using Pulumi.Aws.Ecs.Inputs;
using Pulumi.Aws.Ssm;
using Quorum.Infra.Config;
using Quorum.Infra.Kibana;

namespace Quorum.Infra.Components;

/// <summary>
/// The root Pulumi component. It contains all AWS resources except the ECS services and task definitions, which RollService manages.
/// </summary>
public sealed class Cluster : ComponentResource
{
    private readonly Observability _observability;

    /// <param name="amis">The AMI ID for each architecture. The dictionary key is true for ARM and false for x86.</param>
    private Cluster(
        InfraConfig config,
        IReadOnlyDictionary<bool, string> amis,
        ExistingNetwork? existingNetwork,
        ComponentResourceOptions options)
        : base("quorum:index:Cluster", config.ClusterName, options)
    {
        Config = config;

        Network = new Network(config, this) { Existing = existingNetwork };
        Firewall = new Firewall(config, Network, this);
        Resource[] endpoints = config.InterfaceEndpoints ? [new Endpoints(config, Network, Firewall, this)] : [];
        var encryption = new Encryption(config, this);
        var snapshots = new Snapshots(config, encryption, this);
        var observability = _observability = new Observability(config, encryption, this);
        var discovery = new Discovery(config, Network, Firewall, this);
        var sharing = config.EndpointPrincipals.Count > 0 ? new Sharing(config, discovery, this) : null;
        var access = new Access(config, encryption, snapshots, discovery, observability, this);
        var ecs = AddEcsCluster();

        var context = new SlotContext(Network, Firewall, encryption, discovery, access, type => amis[IsArm(type)])
        {
            BootDependencies = [Network, Firewall, access, discovery.SoaRecord, .. endpoints],
        };
        var allSlots = config.Kept.MergeWith(config.Slots).Select(spec => new Slot(config, spec, context, this)).ToList();
        var slots = allSlots.FindAll(slot => slot.Spec.State != SlotState.Removed);
        slots.ForEach(observability.Watch);
        if (config.Bastion) _ = new Bastion(config, context, this);

        var createdArns = CollectArns(discovery, encryption);
        var trust = config.GitHubRepository.Length > 0 ? new GitHubTrust(config, access, createdArns, this) : null;

        Outputs = new Dictionary<string, object?>
        {
            ["clusterName"] = config.ClusterName,
            ["ecsClusterArn"] = ecs.Arn,
            ["region"] = config.Region,
            ["accountId"] = config.AccountId,
            ["logGroup"] = observability.Logs.Name,
            ["executionRoleArn"] = access.ExecutionRole.Arn,
            ["taskRoleArn"] = access.TaskRole.Arn,
            ["parameterPath"] = config.ParameterPath,
            ["discoveryZone"] = discovery.Zone.Name,
            ["snapshotBucket"] = snapshots.Bucket.BucketName,
            ["kmsKeyArn"] = encryption.KeyArn,
            ["vpcId"] = Network.Vpc.Id,
            ["clientSecurityGroupId"] = Firewall.Clients.Id,
            ["dataPath"] = UserData.DataPath,
            ["loadBalancerDnsName"] = discovery.Balancer?.DnsName,
            ["endpointServiceName"] = sharing?.Service.ServiceName,
            ["deployRoleArn"] = trust?.DeployRole.Arn,
            ["nightlyRoleArn"] = trust?.NightlyRole.Arn,
            ["slots"] = Output.All(slots.Select(Describe)),
            ["keptVolumes"] = Output.All(allSlots.Except(slots).Select(Describe)),
            ["unsettled"] = config.Kept is not { Seeds: [], Targets: [] },
            ["mastersInParameters"] = true,
            [QuorumRelease.OutputName] = QuorumRelease.Current,
        };

        if (config.AlarmEmails.Count > 0) Outputs["alarmEmails"] = string.Join(',', config.AlarmEmails);
        if (config.IgnoreTags.Count > 0) Outputs["ignoredTags"] = config.IgnoreTags.ToArray();
        if (config.Snapshots != SnapshotPlan.Default) Outputs[SnapshotPlan.Output] = config.Snapshots.ToOutput();

        if (config.Kibana)
        {
            var kibana = new KibanaComponent(config, Network, Firewall, access, this);
            Outputs[KibanaComponent.Name] = kibana.Outputs;
            trust?.GrantKibanaDeploy(access.KibanaRole!, Network);
        }

        RegisterOutputs();
    }

    /// <summary>The configuration that the profile and its options result in.</summary>
    public InfraConfig Config { get; }

    /// <summary>The VPC and its subnets.</summary>
    public Network Network { get; }

    /// <summary>The security groups.</summary>
    public Firewall Firewall { get; }

    /// <summary>The stack's outputs.</summary>
    public IDictionary<string, object?> Outputs { get; }

    /// <summary>
    /// The ARNs of the SNS topics that the cluster's alarms notify, for the <c>AlarmActions</c> of your own alarm. The topic of
    /// <c>alarmEmails</c> accepts only alarms whose name begins with the cluster's name and a slash.
    /// </summary>
    public InputList<string> AlarmTopics => _observability.TopicArns;

    /// <summary>Returns the tags that a plan expects on every resource: Quorum's own, and those of the option <c>tags</c>.</summary>
    /// <param name="name">The resource's short name. The tag <c>Name</c> gets it after the cluster's name.</param>
    public Dictionary<string, string> Tags(string name) => Part.TagsOf(Config, $"{Config.ClusterName}-{name}");

    /// <param name="options">The options of the root component, or null for the defaults.</param>
    /// <exception cref="RunException">A zone is not available in the region, or the configured VPC or subnets are unsuitable.</exception>
    internal static async Task<Cluster> CreateAsync(InfraConfig config, ComponentResourceOptions? options = null)
    {
        // Include zones that AWS reports as impaired. Otherwise the stack could not be changed during a zone outage.
        var zones = await GetAvailabilityZones.InvokeAsync(new());
        var zoneProblems = ZoneProblems(config, zones.Names);
        var existingNetwork = await ExistingNetwork.FindAsync(config);
        List<ConfigProblem> problems = [.. existingNetwork?.Problems ?? [], .. zoneProblems];
        if (problems.Count > 0) throw new RunException(new InfraConfigException(problems).Message);

        var amis = await FindAmisAsync(config);
        return new Cluster(config, amis, existingNetwork, options ?? new());
    }

    private static ConfigProblem[] ZoneProblems(InfraConfig config, IReadOnlyList<string> available)
    {
        var missing = config.Zones.Except(available).ToArray();
        if (missing.Length == 0) return [];

        var reason = $"zone {string.Join(", ", missing)} is not available to this account; "
            + $"the available zones are {string.Join(", ", available)}";
        return [new("zoneLetters", string.Join(',', config.ZoneLetters), reason)];
    }

    /// <summary>
    /// Returns the AMI for each architecture in use: the pinned AMI if there is one, otherwise the AMI that AWS recommends.
    /// </summary>
    private static async Task<Dictionary<bool, string>> FindAmisAsync(InfraConfig config)
    {
        var keptSlots = config.Kept;
        var types = keptSlots.MergeWith(config.Slots).Where(keptSlots.HasScalingGroup).Select(slot => slot.InstanceType);
        if (config.Bastion) types = types.Append(config.BastionInstanceType);

        var amis = new Dictionary<bool, string>();
        foreach (var architecture in types.GroupBy(IsArm))
        {
            var isArm = architecture.Key;
            if (config.PinsAmiOf(architecture.First()))
            {
                amis[isArm] = config.AmiId;
                continue;
            }

            var recommended = await GetParameter.InvokeAsync(new() { Name = EcsAmi.Parameter(isArm) });
            amis[isArm] = recommended.Value;
        }

        return amis;
    }

    // Return false for an unknown instance type instead of failing, so that a slot can still be removed after Quorum has dropped support
    // for its type.
    private static bool IsArm(string type) => InstanceTypes.Find(type) is { Arm: true };

    private Pulumi.Aws.Ecs.Cluster AddEcsCluster()
    {
        var insights = Config.ContainerInsights ? "enabled" : "disabled";
        return new("ecs-cluster", new()
        {
            Name = Config.ClusterName,
            Settings = new ClusterSettingArgs { Name = "containerInsights", Value = insights },
            Tags = Part.TagsOf(Config, Config.ClusterName),
        }, new() { Parent = this, Protect = true });
    }

    private Output<MadeArns> CollectArns(Discovery discovery, Encryption encryption)
    {
        var keyArn = encryption.KeyArn ?? Output.Create("");
        return Output.Tuple(Network.Vpc.Id, discovery.Zone.Arn, keyArn).Apply(ids => new MadeArns(
            Vpc: Config.Arn("ec2", $"vpc/{ids.Item1}"),
            HostedZone: ids.Item2,
            Key: ids.Item3));
    }

    private Output<Dictionary<string, object?>> Describe(Slot slot) =>
        slot.Volume.Id.Apply(volumeId => SlotOutputs(slot, volumeId));

    private Dictionary<string, object?> SlotOutputs(Slot slot, string volumeId) => new()
    {
        ["name"] = slot.Spec.Name,
        ["zone"] = slot.Spec.Zone,
        ["masterEligible"] = slot.Spec.MasterEligible,
        ["roles"] = slot.Spec.Roles.ToArray(),
        ["instanceType"] = slot.Spec.InstanceType,
        ["volumeId"] = volumeId,
        ["autoScalingGroup"] = slot.GroupName,
        ["hostName"] = $"{slot.Spec.Name}.{Config.DnsZone}",
        ["group"] = slot.Spec.Group,
        ["leaving"] = slot.Spec.State != SlotState.Declared,
        ["seed"] = slot.Spec.Seed,
        ["balanced"] = slot.Spec.Balanced,
        ["volumeSize"] = slot.Spec.VolumeSize,
        ["volumeIops"] = slot.Spec.VolumeIops,
        ["volumeThroughput"] = slot.Spec.VolumeThroughput,
        ["heapMiB"] = slot.Spec.HeapMiB,
        ["attributes"] = slot.Spec.Attributes.ToDictionary(),
    };
}
