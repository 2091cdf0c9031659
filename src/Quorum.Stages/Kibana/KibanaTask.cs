using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Infra.Components;
using Quorum.Provisioning;
using Quorum.Rollout;
using Quorum.Settings;

namespace Quorum.Roll;

/// <summary>What Kibana's task runs.</summary>
/// <param name="Image">By its digest.</param>
/// <param name="Architecture">As ECS names it: <c>X86_64</c> or <c>ARM64</c>.</param>
internal sealed record KibanaTask(string Image, string Version, string Architecture)
{
    /// <summary>One vCPU. Kibana 9 does not start with less memory.</summary>
    private const string Cpu = "1024", MemoryMiB = "2048";

    /// <summary>The longest start period that ECS takes. Then Kibana may be unavailable for five minutes before it is replaced.</summary>
    private const int HealthStartSeconds = 300, HealthIntervalSeconds = 30, HealthTimeoutSeconds = 10, HealthRetries = 10;

    /// <summary>Both answer only once Kibana has reached the nodes and migrated its indices. An older status page needs a login.</summary>
    private string HealthPath => ElasticsearchVersion.Parse(Version) >= new ElasticsearchVersion(8, 16, 0) ? "api/status" : "login";

    public static KibanaTask Of(string image, QuorumSettings settings) =>
        new(image, settings.ElasticsearchVersion, settings.OfKibana.Platform == "linux/arm64" ? "ARM64" : "X86_64");

    public static KibanaTask Of(TaskDefinition revision)
    {
        var (container, platform) = (revision.ContainerDefinitions[0], revision.RuntimePlatform);
        return new(container.Image, container.DockerLabels[TaskDefinitionSpec.VersionLabel], platform.CpuArchitecture.Value);
    }

    /// <param name="secrets">The parameter of each secret variable.</param>
    /// <param name="cas">What Kibana must trust; null when the cluster has no security.</param>
    public RegisterTaskDefinitionRequest Definition(
        QuorumSettings settings, InfraOutputs infra, IReadOnlyDictionary<string, string> secrets, string? cas)
    {
        // The embedded AWS's load balancer does not run in the containers' network.
        var hosts = infra.EndpointName is { } balancer && settings is not { Cloud: CloudKind.Local, LocalRuntime: "containers" }
            ? [balancer]
            : infra.Slots.Where(slot => slot is { Balanced: true, Leaving: false }).Select(slot => slot.HostName);
        var urls = hosts.Select(host => $"{(cas is null ? "http" : "https")}://{host}:{Firewall.HttpPort}");
        var container = new ContainerDefinition
        {
            Name = Kibana.Name,
            Image = Image,
            Essential = true,
            PortMappings = [new() { ContainerPort = Kibana.Port, HostPort = Kibana.Port }],
            Environment =
            [
                new() { Name = "QUORUM_HOSTS", Value = JsonSerializer.Serialize(urls) },
                // Kibana reads the CAs when it starts. Their parameter keeps its name, so this value makes the new revision.
                new() { Name = "QUORUM_TLS_TRUST", Value = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(cas ?? ""))) },
            ],
            Secrets = [.. secrets.Select(secret => new Secret { Name = secret.Key, ValueFrom = infra.ParameterArn(secret.Value) })],
            DockerLabels = new() { [TaskDefinitionSpec.VersionLabel] = Version },
            LogConfiguration = TaskDefinitionSpec.Logging(infra, Kibana.Name),
            HealthCheck = new()
            {
                Command = ["CMD-SHELL", $"curl -sf -o /dev/null http://${{SERVER_HOST:-localhost}}:{Kibana.Port}/{HealthPath} || exit 1"],
                Interval = HealthIntervalSeconds,
                Timeout = HealthTimeoutSeconds,
                Retries = HealthRetries,
                StartPeriod = HealthStartSeconds,
            },
        };
        return new()
        {
            Family = Kibana.Family(infra.ClusterName),
            ExecutionRoleArn = infra.Kibana!.ExecutionRoleArn,
            NetworkMode = NetworkMode.Awsvpc,
            RequiresCompatibilities = [Compatibility.FARGATE.Value],
            RuntimePlatform = new() { CpuArchitecture = Architecture, OperatingSystemFamily = OSFamily.LINUX },
            Cpu = Cpu,
            Memory = MemoryMiB,
            ContainerDefinitions = [container],
            Tags = [new() { Key = "quorum:cluster", Value = infra.ClusterName }],
        };
    }
}
