using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Infra.Config;
using Quorum.Rollout;
using KeyValuePair = Amazon.ECS.Model.KeyValuePair;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Builds one slot's task definition: Elasticsearch on the host's network and the slot's volume, from an image named by its digest.
/// </summary>
internal sealed class TaskDefinitionSpec(QuorumSettings settings, InfraOutputs infra, PushedImage image, TaskSecrets secrets)
{
    /// <summary>Oldest version known to accept <c>http.shutdown_grace_period</c>; 7.17.29 refuses it.</summary>
    private static readonly ElasticsearchVersion GracePeriodFrom = new(8, 16, 0);

    private static readonly ElasticsearchVersion ReadinessFrom = new(8, 2, 0);

    internal static readonly ElasticsearchVersion BandwidthFrom = new(8, 1, 0);

    public const string ContainerName = "elasticsearch";

    /// <summary>Where the slot's data volume is mounted on its instance.</summary>
    public const string HostDataPath = "/var/lib/quorum/data";

    public const string ContainerDataPath = "/usr/share/elasticsearch/data";

    /// <summary>
    /// Snapshot folder on the embedded AWS: all slots share a folder of this machine, as they share the bucket on an account.
    /// </summary>
    public const string ContainerSnapshotPath = "/usr/share/elasticsearch/snapshots";

    /// <summary>The folder that plays the backup buckets on the embedded AWS.</summary>
    internal const string ContainerBackupPath = "/usr/share/elasticsearch/backups";

    /// <summary>Label with the Elasticsearch version. A later roll uses it to decide whether it can go back.</summary>
    public const string VersionLabel = "org.opencontainers.image.version";

    public const int HttpPort = 9200;

    /// <summary>The label with <see cref="TlsState.Renewal"/>.</summary>
    internal const string RenewalLabel = "quorum.renewal";

    /// <summary>Only <c>Restart</c> sets this label. It is no part of a revision's content, so no later deployment undoes it.</summary>
    internal const string RestartLabel = "quorum.restart";

    /// <summary>
    /// The label with <see cref="PushedImage.HeapMiB"/>. It is no part of a revision's content, so a node whose revision lacks it need not
    /// restart.
    /// </summary>
    internal const string ImageHeapLabel = "quorum.image-heap";

    private const string VolumeName = "quorum-data", SnapshotVolumeName = "quorum-snapshots";

    /// <summary>A node flushes every shard when it stops. ECS's default of 30 s would often kill it.</summary>
    private const int StopTimeoutSeconds = 240;

    private const int StartTimeoutSeconds = 600;

    /// <summary>A node with many shards may need minutes before it answers.</summary>
    private const int HealthStartSeconds = 300;

    private const int HealthIntervalSeconds = 30, HealthTimeoutSeconds = 10, HealthRetries = 5;

    private const int OpenFiles = 65535, Processes = 4096, Unlimited = -1;

    /// <summary>The container's share of the instance's memory. The rest is for the operating system and the agent.</summary>
    private const int MemoryNumerator = 7, MemoryDenominator = 8;

    /// <summary>
    /// Heap of a container on the embedded AWS: a whole cluster shares one machine, so the instance type does not matter.
    /// </summary>
    internal const int LocalHeapMiB = 256;

    /// <returns>Elasticsearch's container of a revision; null when there is none.</returns>
    public static ContainerDefinition? ContainerOf(TaskDefinition? revision) =>
        revision?.ContainerDefinitions?.Find(container => container.Name == ContainerName);

    /// <summary>Returns the version in the revision's label, or the unknown version if it has no such label.</summary>
    public static ElasticsearchVersion VersionOf(TaskDefinition? revision) =>
        ElasticsearchVersion.Parse(ContainerOf(revision)?.DockerLabels?.GetValueOrDefault(VersionLabel));

    public static string Family(string clusterName, string slot) => SlotSpec.AwsName(clusterName, slot);

    /// <summary>The instance's address where it is known beforehand. On an account the entry point finds it out.</summary>
    public RegisterTaskDefinitionRequest For(SlotOutputs slot, string? address) => new()
    {
        Family = Family(infra.ClusterName, slot.Name),
        TaskRoleArn = infra.TaskRoleArn,
        ExecutionRoleArn = infra.ExecutionRoleArn,
        NetworkMode = NetworkMode.Host,
        RequiresCompatibilities = [Compatibility.EC2.Value],
        ContainerDefinitions = [Container(slot, address)],
        Volumes =
        [
            .. Mounts.Select(mount => new Volume
            {
                Name = mount.Name,
                Host = new HostVolumeProperties { SourcePath = mount.Host },
            }),
        ],
        PlacementConstraints =
        [
            new TaskDefinitionPlacementConstraint
            {
                Type = TaskDefinitionPlacementConstraintType.MemberOf,
                Expression = $"attribute:quorum.slot == {slot.Name}",
            },
        ],
        Tags = [new Tag { Key = "quorum:cluster", Value = infra.ClusterName }, new Tag { Key = "quorum:slot", Value = slot.Name }],
    };

    private IEnumerable<(string Name, string Host, string Container)> Mounts
    {
        get
        {
            yield return (VolumeName, HostDataPath, ContainerDataPath);
            if (settings.Cloud == CloudKind.Local) yield return (SnapshotVolumeName, settings.LocalSnapshotFolder, ContainerSnapshotPath);
            if (HasLocalBackup) yield return ("quorum-backups", settings.LocalBackupFolder, ContainerBackupPath);
        }
    }

    private bool HasLocalBackup => settings.Cloud == CloudKind.Local && infra.SnapshotPlan.Bucket is not null;

    /// <summary>A zone that is being given up does not count. Otherwise every slot would restart once more when it has gone.</summary>
    private IEnumerable<string> Zones =>
        infra.Slots.Where(slot => !slot.Leaving || settings.Infra.Zones.Contains(slot.Zone)).Select(slot => slot.Zone).Distinct();

    private ContainerDefinition Container(SlotOutputs slot, string? address) => new()
    {
        Name = ContainerName,
        Image = image.ByDigest,
        Essential = true,
        Memory = MemoryMiB(slot.InstanceType),
        StopTimeout = StopTimeoutSeconds,
        StartTimeout = StartTimeoutSeconds,
        Environment =
        [
            .. Environment(slot, address)
                .OrderBy(pair => pair.Key, StringComparer.Ordinal)
                .Select(pair => new KeyValuePair { Name = pair.Key, Value = pair.Value }),
        ],
        Secrets =
        [
            .. secrets.For(slot.Name)
                .OrderBy(pair => pair.Key, StringComparer.Ordinal)
                .Select(pair => new Secret { Name = pair.Key, ValueFrom = pair.Value }),
        ],
        MountPoints =
        [
            .. Mounts.Select(mount => new MountPoint
            {
                SourceVolume = mount.Name,
                ContainerPath = mount.Container,
                ReadOnly = false,
            }),
        ],
        // A set-uid program of the image gives an intruder nothing.
        DockerSecurityOptions = ["no-new-privileges"],
        DockerLabels = Labels(slot),
        Ulimits =
        [
            new Ulimit { Name = UlimitName.Memlock, SoftLimit = Unlimited, HardLimit = Unlimited },
            new Ulimit { Name = UlimitName.Nofile, SoftLimit = OpenFiles, HardLimit = OpenFiles },
            new Ulimit { Name = UlimitName.Nproc, SoftLimit = Processes, HardLimit = Processes },
        ],
        LogConfiguration = Logging(infra, slot.Name),
        HealthCheck = Health(address),
    };

    private Dictionary<string, string> Labels(SlotOutputs slot)
    {
        var labels = new Dictionary<string, string> { [VersionLabel] = settings.ElasticsearchVersion, ["quorum.slot"] = slot.Name };
        if (secrets.Tls?.Renewal is { } renewal) labels[RenewalLabel] = renewal;
        if (image.HeapMiB is { } heap) labels[ImageHeapLabel] = $"{heap}";
        return labels;
    }

    internal static LogConfiguration Logging(InfraOutputs infra, string streamPrefix) => new()
    {
        LogDriver = LogDriver.Awslogs,
        Options = new Dictionary<string, string>
        {
            ["awslogs-group"] = infra.LogGroup,
            ["awslogs-region"] = infra.Region,
            ["awslogs-stream-prefix"] = streamPrefix,
        },
    };

    // Asks only the local node and accepts any HTTP answer: if the check looked at the cluster's state, ECS would kill healthy nodes during
    // an election.
    private HealthCheck Health(string? address) => new()
    {
        Command =
        [
            "CMD-SHELL",
            $"curl -sk -o /dev/null --max-time 5 {(secrets.HasTls ? "https" : "http")}://{address ?? "localhost"}:{HttpPort}/ || exit 1",
        ],
        Interval = HealthIntervalSeconds,
        Timeout = HealthTimeoutSeconds,
        Retries = HealthRetries,
        StartPeriod = HealthStartSeconds,
    };

    private Dictionary<string, string> Environment(SlotOutputs slot, string? address)
    {
        var environment = new Dictionary<string, string>
        {
            ["node.name"] = slot.Name,
            ["cluster.name"] = infra.ClusterName,
            ["node.attr.zone"] = slot.Zone,
            ["http.port"] = $"{HttpPort}",
            ["cluster.routing.allocation.awareness.attributes"] = "zone",
            ["cluster.routing.allocation.awareness.force.zone.values"] = string.Join(',', Zones.Order(StringComparer.Ordinal)),
            ["QUORUM_SLOT"] = slot.Name,
            // Whatever elasticsearch.yml says: data beside the slot's volume would be gone at the next restart.
            ["path.data"] = ContainerDataPath,
            ["QUORUM_DATA_MOUNT"] = ContainerDataPath,
        };
        foreach (var (name, value) in slot.Attributes) environment[$"node.attr.{name}"] = value;
        if (!infra.MastersInParameters)
        {
            environment[TaskSecrets.SeedHostsVariable] = string.Join(',', infra.MasterEligible.Select(master => master.HostName));
            environment[TaskSecrets.InitialMastersVariable] = string.Join(',', infra.MasterEligible.Select(master => master.Name));
        }
        // Lets clients finish before the node stops; Elasticsearch's default cuts them off. An older version does not start with an unknown
        // setting.
        if (ElasticsearchVersion.Parse(settings.ElasticsearchVersion) >= GracePeriodFrom) environment["http.shutdown_grace_period"] = "10s";
        // The load balancer's health check asks this port.
        if (infra.LoadBalancerDnsName is not null && ElasticsearchVersion.Parse(settings.ElasticsearchVersion) >= ReadinessFrom)
        {
            environment[ReadinessPort.Setting] = $"{Firewall.ReadinessPort}";
            if (ReadinessPort.NeedsSettingsFile(ElasticsearchVersion.Parse(settings.ElasticsearchVersion)))
                environment[ReadinessPort.FileSettingsVariable] = "empty";
        }
        var knowsBandwidth = ElasticsearchVersion.Parse(settings.ElasticsearchVersion) >= BandwidthFrom;
        if (knowsBandwidth && new SlotBandwidth(slot.InstanceType, slot.VolumeThroughput).Setting is { } bandwidth)
            environment[SlotBandwidth.EnvironmentVariable] = bandwidth;

        if (slot.Roles.Count > 0)
            environment["node.roles"] = slot.Roles is [SlotSpec.CoordinatingOnly] ? "[]" : string.Join(',', slot.Roles);
        if (settings.Cloud == CloudKind.Local) environment["path.repo"] = ContainerSnapshotPath;
        if (HasLocalBackup) environment["path.repo"] += $",{ContainerBackupPath}";
        if (address is not null) environment["network.host"] = address;
        // The parameter with the trusted CAs keeps its name. This value changes with its content, which gives the slot a new revision and
        // so a restart.
        if (secrets.Tls is { } tls) environment["QUORUM_TLS_TRUST"] = tls.TrustLabel;
        if (secrets.Keystore.Fingerprint is { Length: > 0 } keystore) environment[SecureSettings.Variable] = keystore;
        // Only the embedded AWS may run without certificates. The entry point refuses it on any network but loopback.
        if (!secrets.HasTls && settings.Cloud == CloudKind.Local) environment["xpack.security.enabled"] = "false";
        if (HeapMiB(slot) is { } heap) environment["ES_JAVA_OPTS"] = $"-Xms{heap}m -Xmx{heap}m";
        return environment;
    }

    // The slot may still run on a smaller instance than the one that the profile's or the image's heap was chosen for.
    private int? HeapMiB(SlotOutputs slot)
    {
        if (settings is { Cloud: CloudKind.Local, LocalRuntime: "containers" }) return LocalHeapMiB;

        var max = InstanceTypes.Find(slot.InstanceType)!.MaxHeapMiB;
        if (slot.HeapMiB is { } declared) return Math.Min(declared, max);

        return image.HeapMiB > LargestHeapMiB(MemoryMiB(slot.InstanceType)) ? max : null;
    }

    /// <summary>Returns the largest heap that leaves a task enough memory for the JVM's threads, code and network buffers.</summary>
    public static int LargestHeapMiB(int taskMemoryMiB) => taskMemoryMiB * 3 / 4;

    /// <summary>Of Elasticsearch's container on an instance of this type.</summary>
    /// <exception cref="StageException">The type is not known.</exception>
    public static int MemoryMiB(string instanceType) => InstanceTypes.Find(instanceType) is { } shape
        ? shape.MemoryMiB * MemoryNumerator / MemoryDenominator
        : throw new StageException(
            $"Quorum does not know how much memory instance type {instanceType} has.", $"use {InstanceTypes.Instead(instanceType)}");

    /// <summary>The type with the least memory.</summary>
    public static string Smallest(IEnumerable<string> instanceTypes) => instanceTypes.MinBy(MemoryMiB)!;
}
