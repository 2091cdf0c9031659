using System.Text.Json.Nodes;

namespace Quorum.Scenarios.Interruptions.Ends;

/// <summary>Collects the final state in Elasticsearch: nodes, users, definitions, settings, indices and documents.</summary>
internal sealed class ClusterFacts(Nodes nodes, InitialState initialState, Facts facts)
{
    /// <summary>The APIs to query. Each top-level field of a response is compared separately.</summary>
    private static readonly string[] ComparedApiPaths =
    [
        "/_cluster/health?filter_path=status,number_of_nodes,unassigned_shards",
        "/_cluster/settings?flat_settings=true",
        "/_cluster/state/metadata?filter_path=metadata.cluster_coordination.voting_config_exclusions",
        "/_nodes/shutdown",
        "/_alias",
        "/*/_mapping",
        "/_security/user",
        "/_security/role",
        "/_snapshot",
        "/_slm/status",
        "/_slm/policy?filter_path=*.policy",
        "/_ilm/policy?filter_path=*.policy",
        "/_index_template",
        "/_component_template",
        "/_data_stream?filter_path=data_streams.name",
    ];

    /// <summary>Settings that Elasticsearch generates for each index.</summary>
    private static readonly string[] GeneratedSettings = ["index.uuid", "index.history.uuid", "index.creation_date"];

    /// <summary>Returns the ids of the nodes, certificates and snapshots.</summary>
    public static async Task<List<string>> IdsAsync(Nodes nodes)
    {
        // A single node of three cannot elect a master, so it cannot serve these requests.
        if (nodes.Addresses.Count < 2) return [];

        List<string> ids = [.. (await NodeIdsAsync(nodes)).Values, .. (await SnapshotStartTimesAsync(nodes)).Keys];
        foreach (var slot in nodes.Addresses.Keys) ids.AddRange(await CertificateSerialsAsync(nodes, slot));
        return ids;
    }

    public async Task AddAsync()
    {
        foreach (var path in ComparedApiPaths)
        {
            foreach (var (name, value) in (await nodes.GetAsync(path)).AsObject())
                facts.Add($"{name} in {path.Split('?')[0]}", value!.ToJsonString());
        }

        await AddNodesAsync();
        await AddKeysAsync();
        await AddIndicesAsync();
        await AddSnapshotsAsync();
    }

    private static async Task<Dictionary<string, string>> NodeIdsAsync(Nodes nodes)
    {
        var listed = (await nodes.GetAsync("/_nodes?filter_path=nodes.*.name"))["nodes"]!.AsObject();
        return listed.ToDictionary(node => $"{node.Value!["name"]}", node => node.Key);
    }

    private static async Task<IEnumerable<string>> CertificateSerialsAsync(Nodes nodes, string slot) =>
        (await nodes.GetAsync("/_ssl/certificates", slot)).AsArray().Select(each => $"{each!["serial_number"]}");

    /// <summary>Returns the time at which each snapshot began, by its name.</summary>
    private static async Task<Dictionary<string, long>> SnapshotStartTimesAsync(Nodes nodes)
    {
        var starts = new Dictionary<string, long>();
        foreach (var (repository, _) in (await nodes.GetAsync("/_snapshot")).AsObject())
        {
            var snapshots = (await nodes.GetAsync($"/_snapshot/{repository}/_all"))["snapshots"]!.AsArray();
            foreach (var snapshot in snapshots) starts[$"{snapshot!["snapshot"]}"] = (long)snapshot["start_time_in_millis"]!;
        }
        return starts;
    }

    /// <summary>Records only the kinds of new snapshots, because a second run may harmlessly repeat a snapshot.</summary>
    private async Task AddSnapshotsAsync()
    {
        var processes = (await nodes.GetAsync("/_nodes?filter_path=nodes.*.jvm.start_time_in_millis"))["nodes"]!.AsObject();
        var firstNodeStart = processes.Min(node => (long)node.Value!["jvm"]!["start_time_in_millis"]!);
        foreach (var (name, start) in (await SnapshotStartTimesAsync(nodes)).ExceptBy(initialState.Ids, snapshot => snapshot.Key))
        {
            // Quorum takes the "first" snapshot only if no snapshot exists, so any other kind is accepted instead.
            var kind = name.Split('-')[1];
            facts.Add("a new snapshot", "there");
            if (kind != "first") facts.Add($"a new snapshot quorum-{kind}-*", "there");
            var isUpgradeSnapshot = name.Split('-') is [_, "before", not "restore", ..];
            if (isUpgradeSnapshot && start > firstNodeStart) facts.Add("a way back that was taken in the middle of the upgrade", name);
        }
    }

    private async Task AddNodesAsync()
    {
        foreach (var (slot, id) in await NodeIdsAsync(nodes)) facts.Add($"node {slot}", initialState.NewOrUnchanged(id));

        foreach (var slot in nodes.Addresses.Keys)
        {
            var changeLabels = (await CertificateSerialsAsync(nodes, slot)).Select(initialState.NewOrUnchanged);
            facts.Add($"the CAs and the certificate of {slot}", string.Join(", ", changeLabels.Order(StringComparer.Ordinal)));
        }

        foreach (var disk in (await nodes.GetAsync("/_cat/allocation?format=json&h=node,disk.percent")).AsArray())
            facts.Add($"disk of {disk!["node"]}", $"{disk["disk.percent"]} % full");
    }

    private async Task AddKeysAsync()
    {
        var keys = (await nodes.GetAsync("/_security/api_key"))["api_keys"]!.AsArray();
        var valid = keys.Where(key => !(bool)key!["invalidated"]!);
        foreach (var (name, count) in valid.CountBy(key => $"{key!["name"]}"))
            facts.Add($"API keys {name}", $"{count}");
    }

    private async Task AddIndicesAsync()
    {
        var indices = await nodes.GetAsync("/_settings?flat_settings=true&expand_wildcards=all");
        foreach (var (index, content) in indices.AsObject())
        {
            var settings = content!["settings"]!.AsObject().ExceptBy(GeneratedSettings, setting => setting.Key);
            var lines = settings.Select(setting => $"{setting.Key}={setting.Value}").Order(StringComparer.Ordinal);
            facts.Add($"settings of {index}", string.Join(' ', lines));
            facts.Add($"documents of {index}", await DescribeDocumentsAsync(index));
        }
    }

    private async Task<string> DescribeDocumentsAsync(string index)
    {
        try
        {
            await nodes.GetAsync($"/{index}/_refresh");
            var hits = (await nodes.GetAsync($"/{index}/_search?size=10000"))["hits"]!["hits"]!.AsArray();
            return $"{hits.Count}, {Facts.Digest(hits.Select(Line))}";
        }
        catch (HttpRequestException)
        {
            return "unreadable";
        }

        static string Line(JsonNode? hit) => $"{hit!["_id"]} {hit["_source"]!.ToJsonString()}";
    }
}
