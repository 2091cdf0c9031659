using System.Net;
using System.Text.Json;
using Quorum.Infra.Components;
using Quorum.Infra.Kibana;

namespace Quorum.Infra.Sessions;

/// <summary>
/// Defines the Session Manager document that forwards a local port to port 9200 of a slot or of the load balancer. AWS's own port
/// forwarding document is not used: it accepts any host that the bastion can reach, and IAM cannot restrict the host.
/// </summary>
internal static class TunnelDocument
{
    /// <summary>The name of the SSM document parameter that specifies the host to connect to.</summary>
    public const string HostParameter = "host";

    public static string Name(string clusterName) => $"{SmokeDocument.Name(clusterName)[..^"smoke".Length]}tunnel";

    public static string KibanaName(string clusterName) => $"{Name(clusterName)}-{KibanaComponent.Name}";

    /// <summary>
    /// Returns the name of the SSM document that opens a tunnel to a host. If the host is an IP address, returns Kibana's document, because
    /// all other hosts are reached by DNS name.
    /// </summary>
    public static string NameFor(string clusterName, string host) =>
        IPAddress.TryParse(host, out _) ? KibanaName(clusterName) : Name(clusterName);

    public static string Arn(InfraConfig config) => config.Arn("ssm", $"document/{Name(config.ClusterName)}");

    public static bool IsBalancer(string host) => host.StartsWith(Discovery.ClientName(""), StringComparison.Ordinal);

    // The tunnel's allowed hosts are a pattern, not a list of slots. With a list, adding a slot would need an administrator, because nobody
    // else may update this SSM document.
    public static string Content(InfraConfig config) => Content(
        $"the Elasticsearch cluster {config.ClusterName}",
        Firewall.HttpPort,
        "A slot or the load balancer, by its private name",
        $"^(es-([a-z0-9-]{{1,20}}-)?[a-z][0-9]{{1,2}}|elasticsearch)[.]{config.DnsZone.Replace(".", "[.]")}$");

    // Allowing any IP address is safe, because on Kibana's port the security groups let the bastion reach only Kibana.
    public static string KibanaContent(InfraConfig config) => Content(
        $"Kibana of {config.ClusterName}",
        KibanaComponent.Port,
        "The private address of its task",
        "^[0-9]{1,3}([.][0-9]{1,3}){3}$");

    private static string Content(string destination, int port, string host, string hostPattern) => JsonSerializer.Serialize(new
    {
        schemaVersion = "1.0",
        description = $"Forwards a port to {destination}",
        sessionType = "Port",
        parameters = new { host = new { type = "String", description = host, allowedPattern = hostPattern } },
        properties = new
        {
            type = "LocalPortForwarding",
            host = "{{ host }}",
            portNumber = $"{port}",
            // Port 0 makes the Session Manager plugin choose a free port.
            localPortNumber = "0",
        },
    });
}
