using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Images.Config;

internal enum Treatment { Refused, Ignored, Kept }

/// <param name="Why">Continues a sentence that begins with the setting.</param>
internal sealed record Objection(Treatment Treatment, string Why, string Remedy);

/// <summary>The settings that the task definition and the entry point decide, and what it means when the file has them too.</summary>
internal static partial class PipelineSettings
{
    private const string Roles = "roles follow from NodeGroups, or from --slots-per-zone and --infra-options dedicatedMasters=true";
    private const string Address = "a node listens on its instance's address in --vpc-cidr";
    private const string Discovery = "nodes find each other through the master-eligible slots";
    private static readonly string Tls = $"the pipeline issues the certificates, and {Advice.RotateSecrets} renews them";
    private static readonly string Https =
        $"the pipeline issues the certificates; for one of your own, see {Advice.Docs("https-certificate")}";

    /// <returns>Null when the setting is the team's to choose, or says the same as the pipeline.</returns>
    public static Objection? Against(Setting setting, PlannedNodes nodes) => (setting.Name, setting.Items) switch
    {
        ("node.roles", var roles) => nodes.AllHaveRoles ? Ignored(Roles) : AgainstRoles(roles),
        ("node.master" or "node.data", not ["true"]) or ("node.voting_only", not ["false"]) =>
            Refused("would take a role from slots that need it", Roles),
        ("node.name", _) => Ignored("a node has the name of its slot"),
        ("cluster.name", _) => Ignored("the name comes from --cluster-name"),
        ("path.data", _) => Ignored("the data is on the slot's volume, see --volume-size"),
        ("node.attr.zone" or "cluster.routing.allocation.awareness.force.zone.values", _)
            or ("cluster.routing.allocation.awareness.attributes", not ["zone"]) =>
            Ignored("copies are spread over the zones of --deploy-region"),

        ("cluster.initial_master_nodes", _) =>
            Refused("would let a node with an empty volume start a second cluster", "the pipeline sets it for the first start only"),
        ("discovery.type", not ["multi-node" or "zen"]) or ("discovery.zen.ping.unicast.hosts", _) =>
            Refused("would keep a node from joining", Discovery),
        ("discovery.seed_hosts", _) => Ignored(Discovery),
        var (name, _) when name.StartsWith("discovery.", StringComparison.Ordinal) =>
            Kept("changes how nodes find each other", "the pipeline sets up discovery"),

        ("network.host" or "network.publish_host", _) => Ignored(Address),
        ("network.bind_host" or "http.host" or "http.bind_host" or "transport.host" or "transport.bind_host"
            or "transport.publish_host", var hosts) =>
            hosts.Any(OwnAddress().IsMatch) ? Ignored(Address) : Refused("would make nodes unreachable", Address),
        ("http.port", _) => Ignored("the port is always 9200"),
        ("transport.port" or "transport.tcp.port" or "transport.publish_port", var ports)
            when !ports.Any(port => port.Split('-')[0] == "9300" || port.StartsWith('$')) =>
            Refused("would make nodes unreachable", "the security groups open port 9300"),

        ("xpack.security.enabled", _) => Ignored("--cluster-security decides this"),
        ("xpack.security.transport.ssl.verification_mode", _) => Ignored(Tls),
        ("xpack.security.http.ssl.client_authentication", ["required"]) =>
            Refused("would lock out the health check and the pipeline", "they have no client certificate"),
        var (name, _) => name.Split('.') is ["xpack", "security", ("http" or "transport") and var layer, "ssl", var part, ..]
            ? AgainstTls(part, layer == "http" ? Https : Tls)
            : null,
    };

    private static Objection AgainstTls(string part, string instead) => part switch
    {
        "enabled" or "key" or "certificate" or "certificate_authorities" => Ignored(instead),
        "keystore" or "truststore" => Refused("conflicts with the node's own certificate", instead),
        _ => Kept("changes the TLS that the pipeline sets up", instead),
    };

    // Only the master-eligible slots have no roles in their task definitions, and they hold data too.
    private static Objection AgainstRoles(IReadOnlyList<string> roles)
    {
        if (roles.Except(NodeRole.All).FirstOrDefault() is { } unknown) return Refused($"has the unknown role {unknown}", Roles);
        if (!roles.Contains("master") || roles.Contains("voting_only")) return Refused("would leave the cluster without a master", Roles);
        return roles.Contains("data") || (roles.Contains("data_hot") && roles.Contains("data_content"))
            ? Kept("applies to the master-eligible slots only", Roles)
            : Refused("would take the data role from slots that hold shards", Roles);
    }

    private static Objection Refused(string why, string instead) => new(Treatment.Refused, why, $"delete it; {instead}");

    private static Objection Ignored(string instead) => new(Treatment.Ignored, "is ignored", $"delete it; {instead}");

    private static Objection Kept(string why, string instead) => new(Treatment.Kept, why, $"delete it unless you need it; {instead}");

    // Every address, or one that each node looks up for itself, such as _site_.
    [GeneratedRegex(@"^(0|0\.0\.0\.0|::|_(?!local).+_|\$\{.+)\z")]
    private static partial Regex OwnAddress();
}
