using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Components;
using Quorum.Infra.Config;
using Quorum.Infra.Kibana;
using Quorum.Rollout;

namespace Quorum.Features.Kibana;

/// <summary>The image and configuration of Kibana's ECS task.</summary>
/// <param name="Image">The image, named by its digest.</param>
/// <param name="Architecture">The architecture as ECS names it: <c>X86_64</c> or <c>ARM64</c>.</param>
internal sealed record KibanaTask(string Image, string Version, string Architecture)
{
    private const int MiBPerGiB = 1024, UnitsPerCpu = 1024;

    private const string SecretVersionsVariable = "QUORUM_SECRET_VERSIONS";

    /// <summary>Elastic's start script turns this variable into <c>server.publicBaseUrl</c>, which Kibana uses in links.</summary>
    private const string UrlVariable = "SERVER_PUBLICBASEURL";

    private const string TargetGroupsLabel = "org.quorum.target-groups";

    /// <summary>The start period of the container's health check, set to the maximum that ECS accepts.</summary>
    private const int HealthStartSeconds = 300;

    /// <summary>ECS replaces Kibana's task after 10 failed health checks in a row, 30 seconds apart: about five minutes.</summary>
    private const int HealthIntervalSeconds = 30, HealthTimeoutSeconds = 10, HealthRetries = 10;

    /// <summary>
    /// The health check path. Older versions use the login page, because their status page requires authentication. Both paths respond only
    /// after Kibana has reached the nodes and migrated its indices.
    /// </summary>
    private string HealthPath =>
        ElasticsearchVersion.Parse(Version) >= new ElasticsearchVersion(8, 16, 0) ? "api/status" : "login";

    /// <inheritdoc cref="KibanaKeystore.Fingerprint"/>
    public string SecretVersions { get; init; } = "";

    /// <summary>The memory of Kibana's deployed task definition. Plan compares it with the configured size to detect a change.</summary>
    public int MemoryGiB { get; private init; }

    public string? Url { get; private init; }

    /// <summary>
    /// The target groups that Quorum attached for this revision. Any other target group of the service was added by someone else.
    /// </summary>
    public IReadOnlyList<string> TargetGroups { get; private init; } = [];

    public bool HasAddressOf(KibanaOutputs outputs) => Url == outputs.Url && TargetGroups.SequenceEqual(outputs.TargetGroups);

    public static KibanaTask Of(string image, QuorumSettings settings) =>
        new(image, settings.ElasticsearchVersion, settings.OfKibana.Platform == "linux/arm64" ? "ARM64" : "X86_64");

    public static KibanaTask Of(TaskDefinition revision)
    {
        var container = revision.ContainerDefinitions[0];
        var version = container.DockerLabels[TaskDefinitionSpec.VersionLabel];
        var secretVersions = container.Environment?.Find(variable => variable.Name == SecretVersionsVariable);
        return new(container.Image, version, revision.RuntimePlatform.CpuArchitecture.Value)
        {
            MemoryGiB = int.TryParse(revision.Memory, CultureInfo.InvariantCulture, out var memory) ? memory / MiBPerGiB : 0,
            SecretVersions = secretVersions?.Value ?? "",
            Url = container.Environment?.Find(variable => variable.Name == UrlVariable)?.Value,
            TargetGroups = container.DockerLabels.GetValueOrDefault(TargetGroupsLabel)?.Split(' ') ?? [],
        };
    }

    /// <param name="secrets">The SSM parameter for each secret environment variable.</param>
    /// <param name="caPem">The CA certificates that Kibana must trust; null when the cluster has security disabled.</param>
    public RegisterTaskDefinitionRequest Definition(
        QuorumSettings settings, InfraOutputs infra, IReadOnlyDictionary<string, string> secrets, string? caPem)
    {
        var container = Container(settings, infra, secrets, caPem);
        var outputs = infra.Kibana!;
        if (outputs.Url is not null) container.Environment.Add(new() { Name = UrlVariable, Value = outputs.Url });
        if (outputs.TargetGroups is not []) container.DockerLabels[TargetGroupsLabel] = string.Join(' ', outputs.TargetGroups);

        var memory = outputs.MemoryGiB ?? KibanaSize.MinGiB;
        return new()
        {
            Family = KibanaComponent.Family(infra.ClusterName),
            ExecutionRoleArn = outputs.ExecutionRoleArn,
            NetworkMode = NetworkMode.Awsvpc,
            RequiresCompatibilities = [Compatibility.FARGATE.Value],
            RuntimePlatform = new() { CpuArchitecture = Architecture, OperatingSystemFamily = OSFamily.LINUX },
            Cpu = $"{KibanaSize.CpusFor(memory) * UnitsPerCpu}",
            Memory = $"{memory * MiBPerGiB}",
            ContainerDefinitions = [container],
            Tags = [new() { Key = "quorum:cluster", Value = infra.ClusterName }],
        };
    }

    private ContainerDefinition Container(
        QuorumSettings settings, InfraOutputs infra, IReadOnlyDictionary<string, string> secrets, string? caPem)
    {
        var scheme = caPem is null ? "http" : "https";
        var urls = Hosts(settings, infra).Select(host => $"{scheme}://{host}:{Firewall.HttpPort}");

        // Kibana reads the CAs only at startup, and the name of their SSM parameter never changes. A hash of the CAs in the task definition
        // forces a new revision when they change.
        var caHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(caPem ?? "")));
        var secretVariables = secrets.Select(
            secret => new Secret { Name = secret.Key, ValueFrom = infra.ParameterArn(secret.Value) });
        var healthUrl = $"http://${{SERVER_HOST:-localhost}}:{KibanaComponent.Port}/{HealthPath}";
        return new()
        {
            Name = KibanaComponent.Name,
            Image = Image,
            Essential = true,
            PortMappings = [new() { ContainerPort = KibanaComponent.Port, HostPort = KibanaComponent.Port }],
            Environment =
            [
                new() { Name = "QUORUM_HOSTS", Value = JsonSerializer.Serialize(urls) },
                new() { Name = "QUORUM_TLS_TRUST", Value = caHash },
                new() { Name = SecretVersionsVariable, Value = SecretVersions },
            ],
            Secrets = [.. secretVariables],
            DockerLabels = new() { [TaskDefinitionSpec.VersionLabel] = Version },
            LogConfiguration = TaskDefinitionSpec.Logging(infra, KibanaComponent.Name),
            HealthCheck = new()
            {
                Command = ["CMD-SHELL", $"curl -sf -o /dev/null {healthUrl} || exit 1"],
                Interval = HealthIntervalSeconds,
                Timeout = HealthTimeoutSeconds,
                Retries = HealthRetries,
                StartPeriod = HealthStartSeconds,
            },
        };
    }

    private static IEnumerable<string> Hosts(QuorumSettings settings, InfraOutputs infra)
    {
        // Local containers cannot reach the embedded AWS's load balancer, so a local Kibana connects directly to the nodes.
        var inLocalContainers = settings is { Cloud: CloudKind.Local, LocalRuntime: "containers" };
        if (infra.EndpointName is not null && !inLocalContainers) return [infra.EndpointName];

        return infra.Slots.Where(slot => slot is { Balanced: true, Leaving: false }).Select(slot => slot.HostName);
    }
}
