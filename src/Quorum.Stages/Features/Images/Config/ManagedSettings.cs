using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Features.Images.Config;

internal enum SettingHandling { Refused, Ignored, Kept }

/// <summary>A problem with a setting in <c>elasticsearch.yml</c>, and whether Quorum refuses, ignores or keeps the setting.</summary>
/// <param name="What">The problem, as the rest of a sentence that begins with the setting's name.</param>
internal sealed record SettingProblem(SettingHandling Handling, string What, Remedy Remedy) : Problem(What, Remedy);

/// <summary>
/// Lists the settings that Quorum sets in the task definition and the entry point, and decides what happens when <c>elasticsearch.yml</c>
/// sets them too.
/// </summary>
internal static partial class ManagedSettings
{
    private static readonly Remedy RolesHint =
        "choose node roles with NodeGroups in your profile. If you only want dedicated masters, "
        + "set \"dedicatedMasters\": true in InfraOptions instead";

    private static readonly Remedy AddressHint =
        "Quorum configures each node to listen on its instance's address in the VPC (see --vpc-cidr)";
    private static readonly Remedy DiscoveryHint = "nodes find each other through the master-eligible slots";

    private static readonly Remedy TlsHint =
        $"Quorum issues the certificates, and {Advice.RotateSecrets} renews them";

    private static readonly Remedy HttpsHint =
        $"Quorum issues the certificates; to use your own certificate, see {Advice.Docs("https-certificate")}";

    /// <returns>Null if the team may choose the setting, or if its value matches the value that Quorum sets.</returns>
    public static SettingProblem? Check(Setting setting, PlannedNodes nodes) => (setting.Name, setting.Items) switch
    {
        ("node.roles", _) when nodes.AllHaveRoles => Ignored(RolesHint),
        ("node.roles", var roles) => CheckRoles(roles),
        ("node.master" or "node.data", not ["true"]) or ("node.voting_only", not ["false"]) =>
            Refused("would remove a node role from slots that need it", RolesHint),
        ("node.name", _) => Ignored("each node is named after its slot"),
        ("cluster.name", _) => Ignored("the name comes from --cluster-name"),
        ("path.data", _) => Ignored("the data is on the slot's volume"),
        ("node.attr.zone" or "cluster.routing.allocation.awareness.force.zone.values", _)
            or ("cluster.routing.allocation.awareness.attributes", not ["zone"]) =>
            Ignored("Quorum sets up zone awareness, so shard copies are spread over the cluster's availability zones"),

        ("cluster.initial_master_nodes", _) =>
            Refused(
                "would let a node with an empty volume start a second cluster",
                "Quorum sets it for the cluster's first start only"),
        ("discovery.type", not ["multi-node" or "zen"]) or ("discovery.zen.ping.unicast.hosts", _) =>
            Refused("would keep a node from joining the cluster", DiscoveryHint),
        ("discovery.seed_hosts", _) => Ignored(DiscoveryHint),
        var (name, _) when name.StartsWith("discovery.", StringComparison.Ordinal) =>
            Kept("changes how nodes find each other", "Quorum sets up discovery"),

        ("gateway.recover_after_data_nodes", [var text]) when int.TryParse(text, out var count) && count > nodes.DataSlots.Count =>
            Refused("would keep the cluster from ever starting", $"the profile has only {nodes.DataSlots.Count} data nodes"),
        ("network.host" or "network.publish_host", _) => Ignored(AddressHint),
        ("network.bind_host" or "http.host" or "http.bind_host" or "transport.host" or "transport.bind_host"
            or "transport.publish_host", var hosts) =>
            CheckHosts(hosts),
        ("http.port", _) => Ignored("the port is always 9200"),
        ("transport.port" or "transport.tcp.port" or "transport.publish_port", var ports)
            when !ports.Any(port => port.Split('-')[0] == "9300" || port.StartsWith('$')) =>
            Refused("would make nodes unreachable", "the security groups open port 9300 for transport traffic"),

        ("xpack.security.enabled", _) => Ignored("--cluster-security decides whether security is enabled"),
        ("xpack.security.transport.ssl.verification_mode", _) => Ignored(TlsHint),
        ("xpack.security.http.ssl.client_authentication", [var mode])
            when mode.Equals("required", StringComparison.OrdinalIgnoreCase) =>
            Refused("would lock out the health check and Quorum", "the health check and Quorum have no client certificate"),
        var (name, _) when KnownSettings.IsOnlyForIndices(name) =>
            Refused("is an index setting, with which no node starts", "set it in a template in cluster/index-templates"),
        var (name, _) => CheckTls(name),
    };

    private static SettingProblem CheckHosts(IReadOnlyList<string> hosts) =>
        hosts.Any(WildcardOrOwnAddress().IsMatch) ? Ignored(AddressHint) : Refused("would make nodes unreachable", AddressHint);

    /// <summary>Decides whether to refuse, ignore or only warn about a team's TLS setting, because Quorum configures TLS itself.</summary>
    /// <returns>The decision and its message, or null for any setting other than HTTP or transport TLS.</returns>
    private static SettingProblem? CheckTls(string name)
    {
        if (name.Split('.') is not ["xpack", "security", var layer, "ssl", var part, ..]) return null;
        if (layer is not ("http" or "transport")) return null;

        Remedy remedy = layer == "http" ? HttpsHint : TlsHint;
        return part switch
        {
            "enabled" or "key" or "certificate" or "certificate_authorities" => Ignored(remedy),
            "keystore" or "truststore" => Refused("conflicts with the node's own certificate", remedy),
            _ => Kept("changes the TLS configuration that Quorum sets up", "TLS works without this setting"),
        };
    }

    // Checks node.roles in elasticsearch.yml for a cluster whose master-eligible nodes take their roles from that file. These nodes also
    // hold shards, so the list must include both the master and the data role.
    private static SettingProblem CheckRoles(IReadOnlyList<string> roles)
    {
        var unknown = roles.Except(NodeRole.All).FirstOrDefault();
        if (unknown is not null) return Refused($"has the unknown role {unknown}", RolesHint);

        var canBeMaster = roles.Contains("master") && !roles.Contains("voting_only");
        if (!canBeMaster) return Refused("would leave the cluster without a master", RolesHint);

        var holdsData = roles.Contains("data") || (roles.Contains("data_hot") && roles.Contains("data_content"));
        if (!holdsData) return Refused("would remove the data role from slots that hold shards", RolesHint);

        return Kept("applies to the master-eligible slots only", RolesHint);
    }

    private static SettingProblem Refused(string what, Remedy remedy) =>
        new(SettingHandling.Refused, what, $"delete it; {remedy}");

    private static SettingProblem Ignored(Remedy remedy) =>
        new(SettingHandling.Ignored, "is ignored", $"delete it; {remedy}");

    private static SettingProblem Kept(string what, Remedy remedy) =>
        new(SettingHandling.Kept, what, $"delete it unless you need it; {remedy}");

    // This matches the wildcard address, and an address that each node looks up for itself, such as _site_.
    [GeneratedRegex(@"^(0|0\.0\.0\.0|::|_(?!local).+_|\$\{.+)\z")]
    private static partial Regex WildcardOrOwnAddress();
}
