using System.Text.RegularExpressions;
using Quorum.Base.Input.Values;
using Quorum.Features.Images.Config;
using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Reads a task as the image's entrypoint and the server do: <c>elasticsearch.yml</c>, then the environment (dotted names or
/// <c>ES_SETTING_…</c>), then the entrypoint's decision on <c>cluster.initial_master_nodes</c>.
/// </summary>
internal static partial class NodeSettings
{
    public const string VersionLabel = "org.opencontainers.image.version", ConfigLabel = "quorum.config", StepsLabel = "quorum.steps";
    public const string FilesLabel = "quorum.files";
    public const string DefaultVersion = "8.17.2";

    /// <summary>What the entrypoint reads: the names for a first start, and whether the cluster has been formed before.</summary>
    public const string InitialMasters = "QUORUM_INITIAL_MASTER_NODES", Bootstrapped = "QUORUM_BOOTSTRAPPED";

    /// <summary>Value of <see cref="Bootstrapped"/> before the cluster has formed: an SSM parameter cannot be empty.</summary>
    public const string NotBootstrapped = "none";

    private const string Keystore = "QUORUM_KEYSTORE_";

    internal const string PleaseCheck =
        "please check that any required plugins are installed, or check the breaking changes documentation for removed settings";

    /// <summary>Never throws for the task's own faults: those become <see cref="NodeStart.ConfigurationError"/>.</summary>
    public static NodeStart Read(TaskLaunch launch, bool emptyVolume)
    {
        var environment = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var source in new[] { launch.ImageConfig.Environment, launch.Environment, launch.Secrets })
            foreach (var (key, value) in source) environment[key] = value;
        string? error = null;
        var settings = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (launch.ImageConfig.Labels.TryGetValue(ConfigLabel, out var yaml)) error = ReadYaml(yaml, environment, settings);
        foreach (var (key, value) in environment) if (SettingName(key) is { } name) settings[name] = value;
        var first = emptyVolume && environment.GetValueOrDefault(Bootstrapped) is null or "" or NotBootstrapped;
        if (first && environment.GetValueOrDefault(InitialMasters) is { Length: > 0 } initial)
            settings.TryAdd("cluster.initial_master_nodes", initial);

        AddDefaults(environment, settings);
        var versionText = launch.ImageConfig.Labels.GetValueOrDefault(VersionLabel)
            ?? environment.GetValueOrDefault("ELASTICSEARCH_VERSION")
            ?? DefaultVersion;
        if (!ElasticsearchVersion.TryParse(versionText, out var version))
            error ??= $"the image's label {VersionLabel} is not an Elasticsearch version: {versionText}";
        foreach (var key in settings.Keys) error ??= Knows(version, key) ? null : $"unknown setting [{key}] {PleaseCheck}";
        error ??= WrongValue(settings, version);
        error ??= WrongSecureSetting(environment, version);
        var roles = NodeRoles.All;
        if (settings.TryGetValue("node.roles", out var given))
        {
            if (NodeRolesText.Parse(given, out var unknown) is { } parsed) roles = parsed;
            else error ??= $"unknown role [{unknown}]";
        }
        return new NodeStart(
            settings.GetValueOrDefault("node.name") ?? launch.Slot,
            settings.GetValueOrDefault("network.host") is { } host
            && System.Net.IPAddress.TryParse(host, out var ip)
            && !ip.Equals(System.Net.IPAddress.Any)
                ? host
                : launch.Address,
            version)
        {
            ClusterName = settings.GetValueOrDefault("cluster.name") ?? "elasticsearch",
            Roles = roles,
            Zone = settings.GetValueOrDefault("node.attr.zone") ?? "",
            SeedHosts = List(settings.GetValueOrDefault("discovery.seed_hosts")),
            InitialMasterNodes = List(settings.GetValueOrDefault("cluster.initial_master_nodes")),
            SingleNode = settings.GetValueOrDefault("discovery.type") == "single-node",
            AwareOfZones = List(settings.GetValueOrDefault("cluster.routing.allocation.awareness.attributes")).Contains("zone"),
            ForcedZones = List(settings.GetValueOrDefault("cluster.routing.allocation.awareness.force.zone.values")),
            HttpPort = int.TryParse(settings.GetValueOrDefault("http.port"), out var port) ? port : 9200,
            MemoryLocked = settings.GetValueOrDefault("bootstrap.memory_lock") == "true",
            HasS3 = version.Major >= 8 || InstallsS3().IsMatch(launch.ImageConfig.Labels.GetValueOrDefault(StepsLabel, "")),
            ConfigFiles = launch.ImageConfig.Labels.GetValueOrDefault(FilesLabel)?.Split('\n').ToHashSet(),
            MemoryMiB = launch.MemoryMiB,
            ConfigurationError = error,
            Settings = settings,
        };
    }

    // As the entry point adds them where the team has no such setting.
    private static void AddDefaults(SortedDictionary<string, string> environment, SortedDictionary<string, string> settings)
    {
        if (environment.ContainsKey("QUORUM_TLS_CERT")) settings.TryAdd("http.compression", "true");

        var isTeams = settings.Keys.Any(name => name.StartsWith("node.bandwidth.", StringComparison.Ordinal));
        if (isTeams || environment.GetValueOrDefault("QUORUM_BANDWIDTH") is not { } bandwidth) return;

        foreach (var kind in (string[])["disk.read", "disk.write", "network"]) settings[$"node.bandwidth.recovery.{kind}"] = bandwidth;
    }

    private static string? WrongValue(SortedDictionary<string, string> settings, ElasticsearchVersion version)
    {
        var values = new NodeSettingValues(new(version.Major, version.Minor));
        var errors =
            from setting in settings
            where values.AreCertain && values.ExpectedIfInvalid(setting.Key, setting.Value) is not null
            select $"Failed to parse value [{setting.Value}] for setting [{setting.Key}]";
        return errors.FirstOrDefault();
    }

    // As the entry point puts them into the keystore. Their values are never looked at.
    private static string? WrongSecureSetting(SortedDictionary<string, string> environment, ElasticsearchVersion version)
    {
        foreach (var key in environment.Keys.Where(name => name.StartsWith(Keystore, StringComparison.Ordinal)))
        {
            var setting = key[Keystore.Length..];
            var encryptsState = setting.StartsWith("cluster.state.encryption.", StringComparison.Ordinal);
            if (!Knows(version, setting) || (encryptsState && version < new ElasticsearchVersion(9, 5, 0)))
                return $"unknown secure setting [{setting}] {PleaseCheck}";
        }
        return null;
    }

    // A version without a list of its own may have more settings than the closest list.
    internal static bool Knows(ElasticsearchVersion version, string name)
    {
        var known = KnownSettings.For(version.Major, version.Minor);
        return known.Contains(name) || (known.Version != new System.Version(version.Major, version.Minor) && IsPlausible());

        bool IsPlausible() => known.KnowsFirstSegmentOf(name) && !known.ExistedInOlderVersion(name) && !known.IsMisspelt(name);
    }

    private static string? SettingName(string key) =>
        Dotted().IsMatch(key) ? key
        : Prefixed().IsMatch(key) ? key["ES_SETTING_".Length..].Replace("__", "%").Replace('_', '.').Replace('%', '_').ToLowerInvariant()
        : null;

    private static string? ReadYaml(string text, SortedDictionary<string, string> environment, SortedDictionary<string, string> settings)
    {
        var stream = new YamlStream();
        try { stream.Load(new StringReader(text)); }
        catch (YamlException e) { return $"Failed to load settings from [elasticsearch.yml]: {e.Message}"; }
        string? missing = null;
        if (stream.Documents.Count > 0 && stream.Documents[0].RootNode is YamlMappingNode root) Walk(root, "");
        return missing;

        void Walk(YamlMappingNode map, string prefix)
        {
            foreach (var (key, value) in map.Children)
            {
                var name = prefix + ((YamlScalarNode)key).Value;
                if (value is YamlMappingNode inner) Walk(inner, name + ".");
                else if (value is YamlSequenceNode list) settings[name] = string.Join(",", list.Children.Select(c => Resolve($"{c}")));
                else if (value is YamlScalarNode { Style: ScalarStyle.Plain })
                    settings[name] = Resolve(NodeSettingValues.OfUnquoted($"{value}"));
                else settings[name] = Resolve($"{value}");
            }
        }

        string Resolve(string value) => Placeholder().Replace(value, match =>
        {
            var (name, otherwise) = match.Groups[1].Value.Split(':', 2) is [var n, var o] ? (n, o) : (match.Groups[1].Value, null);
            if (environment.TryGetValue(name, out var found)) return found;
            if (otherwise is null) missing ??= $"Could not resolve placeholder '{name}'";
            return otherwise ?? "";
        });
    }

    internal static string[] List(string? text) =>
        (text ?? "")
            .Trim('[', ']')
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(t => t.Trim('"', '\''))
            .ToArray();

    [GeneratedRegex(@"^(?!\s*#).*repository-s3", RegexOptions.Multiline)]
    private static partial Regex InstallsS3();

    [GeneratedRegex(@"^[a-z0-9_]+(\.[a-z0-9_-]+)+$")]
    private static partial Regex Dotted();

    [GeneratedRegex("^ES_SETTING_[A-Z0-9_]+$")]
    private static partial Regex Prefixed();

    [GeneratedRegex(@"\$\{([^}]+)\}")]
    private static partial Regex Placeholder();
}
