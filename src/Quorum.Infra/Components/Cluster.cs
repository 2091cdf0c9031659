using Pulumi;
using Pulumi.Aws;
using Pulumi.Aws.Ecs.Inputs;
using Pulumi.Aws.Ssm;

namespace Quorum.Infra.Components;

/// <summary>The whole: everything on AWS but the ECS services and task definitions, which belong to the rollout.</summary>
public sealed class Cluster : ComponentResource
{
    /// <param name="amis">AMI id by "is arm".</param>
    private Cluster(InfraConfig config, IReadOnlyDictionary<bool, string> amis, GivenNetwork? given, ComponentResourceOptions options)
        : base("quorum:index:Cluster", config.ClusterName, options)
    {
        Config = config;
        var network = Network = new Network(config, this) { Given = given };
        var firewall = Firewall = new Firewall(config, network, this);
        Resource[] endpoints = config.InterfaceEndpoints ? [new Endpoints(config, network, firewall, this)] : [];
        var encryption = new Encryption(config, this);
        var snapshots = new Snapshots(config, encryption, this);
        var observability = new Observability(config, encryption, this);
        var discovery = new Discovery(config, network, firewall, this);
        var sharing = config.EndpointPrincipals.Count > 0 ? new Sharing(config, discovery, this) : null;
        var access = new Access(config, encryption, snapshots, discovery, observability, this);
        var ecs = new Pulumi.Aws.Ecs.Cluster("ecs-cluster", new()
        {
            Name = config.ClusterName,
            Settings = new ClusterSettingArgs { Name = "containerInsights", Value = config.ContainerInsights ? "enabled" : "disabled" },
            Tags = new Dictionary<string, string> { ["Name"] = config.ClusterName, ["quorum:cluster"] = config.ClusterName },
        }, new() { Parent = this, Protect = true });
        var context = new SlotContext(network, firewall, encryption, discovery, access, type => amis[IsArm(type)])
        {
            BeforeTheFirstBoot = [network, firewall, access, discovery.Authority, .. endpoints],
        };
        var all = config.Kept.With(config.Slots).Select(spec => new Slot(config, spec, context, this)).ToList();
        var slots = all.FindAll(slot => slot.Spec.State != SlotState.Removed);
        slots.ForEach(observability.Watch);
        if (config.Bastion) _ = new Bastion(config, context, this);
        var made = Output.Tuple(network.Vpc.Id, discovery.Zone.Arn, encryption.KeyArn ?? Output.Create(""))
            .Apply(arns => new MadeArns(config.Arn("ec2", $"vpc/{arns.Item1}"), arns.Item2, arns.Item3));
        var trust = config.GitHubRepository.Length > 0 ? new GitHubTrust(config, access, made, this) : null;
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
            ["vpcId"] = network.Vpc.Id,
            ["clientSecurityGroupId"] = firewall.Clients.Id,
            ["dataPath"] = UserData.DataPath,
            ["loadBalancerDnsName"] = discovery.Balancer?.DnsName,
            ["endpointServiceName"] = sharing?.Service.ServiceName,
            ["deployRoleArn"] = trust?.DeployRole.Arn,
            ["nightlyRoleArn"] = trust?.NightlyRole.Arn,
            ["slots"] = Output.All(slots.Select(Describe)),
            ["keptVolumes"] = Output.All(all.Except(slots).Select(Describe)),
            ["unsettled"] = config.Kept is not { Seeds: [], Targets: [] },
            ["mastersInParameters"] = true,
        };
        if (config.Kibana)
        {
            Outputs[Kibana.Name] = new Kibana(config, network, firewall, access, this).Outputs;
            trust?.LetDeployKibana(access.KibanaRole!, network);
        }
        RegisterOutputs();
    }

    public InfraConfig Config { get; }

    public Network Network { get; }

    public Firewall Firewall { get; }

    /// <summary>The stack's outputs, see <c>InfraOutputs</c> of the pipeline.</summary>
    public IDictionary<string, object?> Outputs { get; }

    /// <param name="options">Options of the outermost component; null for the usual ones.</param>
    /// <exception cref="RunException">A zone is not available in the region, or the given network is not as it must be.</exception>
    public static async Task<Cluster> CreateAsync(InfraConfig config, ComponentResourceOptions? options = null)
    {
        var available = (await GetAvailabilityZones.InvokeAsync(new() { State = "available" })).Names;
        var missing = config.Zones.Except(available).ToArray();
        var given = await GivenNetwork.FindAsync(config);
        var problems = given?.Problems ?? [];
        if (missing.Length > 0)
            problems = [.. problems, new("zoneLetters", string.Join(',', config.ZoneLetters),
                $"{string.Join(", ", missing)} is not available to this account; there are {string.Join(", ", available)}")];
        if (problems.Count > 0) throw new RunException(new InfraConfigException(problems).Message);

        var types = config.Slots.Concat(config.Kept.Leaving).Select(slot => slot.InstanceType)
            .Concat(config.Bastion ? [config.BastionInstanceType] : []);
        var amis = new Dictionary<bool, string>();
        foreach (var arm in types.GroupBy(IsArm))
            amis[arm.Key] = config.PinsAmiOf(arm.First())
                ? config.AmiId
                : (await GetParameter.InvokeAsync(new() { Name = EcsAmi.Parameter(arm.Key) })).Value;
        return new Cluster(config, amis, given, options ?? new());
    }

    // A leaving slot may have a type that can no longer be declared.
    private static bool IsArm(string type) => InstanceTypes.Find(type) is { Arm: true };

    private Output<Dictionary<string, object?>> Describe(Slot slot) => slot.Volume.Id.Apply(volume => new Dictionary<string, object?>
    {
        ["name"] = slot.Spec.Name,
        ["zone"] = slot.Spec.Zone,
        ["masterEligible"] = slot.Spec.MasterEligible,
        ["roles"] = slot.Spec.Roles.ToArray(),
        ["instanceType"] = slot.Spec.InstanceType,
        ["volumeId"] = volume,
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
    });
}
