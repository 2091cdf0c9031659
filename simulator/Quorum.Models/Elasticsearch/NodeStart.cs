namespace Quorum.Models.Elasticsearch;

/// <summary>The configuration a node process is started with, as read from its environment and <c>elasticsearch.yml</c>.</summary>
/// <param name="Address">IPv4 address (<c>network.host</c>); HTTP on 9200, transport on 9300.</param>
internal sealed record NodeStart(string Name, string Address, ElasticsearchVersion Version)
{
    public string ClusterName { get; init; } = "elasticsearch";
    public NodeRoles Roles { get; init; } = NodeRoles.All;

    /// <summary><c>node.attr.zone</c>; empty when not set.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Addresses or names; a name matches the node whose name is its first label.</summary>
    public IReadOnlyList<string> SeedHosts { get; init; } = [];

    public IReadOnlyList<string> InitialMasterNodes { get; init; } = [];

    /// <summary><c>discovery.type: single-node</c>.</summary>
    public bool SingleNode { get; init; }

    /// <summary><c>cluster.routing.allocation.awareness.attributes</c> contains <c>zone</c>.</summary>
    public bool AwareOfZones { get; init; }

    /// <summary><c>cluster.routing.allocation.awareness.force.zone.values</c>.</summary>
    public IReadOnlyList<string> ForcedZones { get; init; } = [];

    /// <summary>Whom it trusts on the transport layer, and by whom it is known; null without TLS.</summary>
    public TransportTrust? Transport { get; init; }

    /// <summary>Knows repositories of type <c>s3</c>: built in from 8.0 on, a plugin before.</summary>
    public bool HasS3 { get; init; } = true;

    /// <summary>The files below <c>config/</c>, which analysers name by their paths; null when they are not known.</summary>
    public IReadOnlySet<string>? ConfigFiles { get; init; }

    public int HttpPort { get; init; } = 9200;
    public bool MemoryLocked { get; init; }
    public int MemoryMiB { get; init; } = 2048;

    /// <summary>A setting the server does not accept: the process writes this and ends with 1.</summary>
    public string? ConfigurationError { get; init; }

    /// <summary>All settings as given, for <c>_nodes/settings</c>.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    internal Dictionary<string, string> Attributes()
    {
        const string Prefix = "node.attr.";
        var attributes = Settings
            .Where(setting => setting.Key.StartsWith(Prefix, StringComparison.Ordinal))
            .ToDictionary(setting => setting.Key[Prefix.Length..], setting => setting.Value);
        if (Zone.Length > 0) attributes["zone"] = Zone;
        return attributes;
    }
}

/// <summary>Keys on the transport layer.</summary>
/// <param name="Issuer">Identifier of the CA's key that signed the node's certificate.</param>
/// <param name="Trusted">Identifiers of the CAs' keys it accepts.</param>
internal sealed record TransportTrust(string Issuer, IReadOnlyList<string> Trusted)
{
    /// <summary>When the node started.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>The end of its certificate.</summary>
    public DateTimeOffset Ends { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>
    /// Two nodes connect when the later one starts. A certificate's end counts only then, so open connections outlive it.
    /// </summary>
    internal bool Accepts(TransportTrust other) =>
        Trusted.Contains(other.Issuer) && Since < other.Ends && other.Since < other.Ends;
}

/// <summary>The life of one node process.</summary>
internal enum NodeProcess { Starting, Running, Stopping, Ended }
