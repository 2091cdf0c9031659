using System.IO.Enumeration;
using Quorum.Features.Declarations.Known;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>
/// Maps named privileges to the actions that they grant, for the modelled APIs only. The privileges are listed in Elasticsearch's order,
/// from narrowest to broadest.
/// </summary>
internal static class Privileges
{
    /// <summary>The additional action that a write must be authorized for if its document has a field that is not mapped yet.</summary>
    public const string AddFields = "indices:admin/mapping/auto_put";

    private const string Security = "cluster:admin/xpack/security";
    private const string TemplateReadActions =
        "indices:admin/template/get indices:admin/index_template/get cluster:admin/component_template/get";
    private const string SnapshotReadActions = "cluster:admin/snapshot/status* cluster:admin/snapshot/get cluster:admin/repository/get";
    private const string Bulk = "indices:data/write/bulk*";
    private const string Templates = "indices:admin/template/* indices:admin/index_template/*";

    // Each privilege has a list of action patterns. Patterns after the word "but" are exclusions.
    private static readonly (string Name, string Actions)[] Known =
    [
        ("cancel_task", "cluster:admin/tasks/cancel*"),
        ("monitor_snapshot", SnapshotReadActions),
        ("create_snapshot", $"cluster:admin/snapshot/create {SnapshotReadActions}"),
        ("read_ilm", "cluster:admin/ilm/get cluster:admin/ilm/operation_mode/get"),
        ("manage_ilm", "cluster:admin/ilm/* indices:admin/ilm/*"),
        ("manage_index_templates", $"cluster:admin/component_template/* {Templates}"),
        ("read_pipeline", "cluster:admin/ingest/pipeline/get cluster:admin/ingest/pipeline/simulate"),
        ("manage_ingest_pipelines", "cluster:admin/ingest/pipeline/*"),
        ("manage_pipeline", "cluster:admin/ingest/pipeline/*"),
        ("manage_search_synonyms", "cluster:admin/synonyms/* cluster:admin/synonyms_sets/* cluster:admin/synonym_rules/*"),
        ("read_slm", "cluster:admin/slm/get cluster:admin/slm/status"),
        ("manage_slm", "cluster:admin/slm/*"),
        ("manage_own_api_key", $"{ApiKeyFilter.ActionPrefix}/create {ApiKeyFilter.ActionPrefix}/update"),
        ("manage_service_account", $"{Security}/service_account/*"),
        ("read_security", $"{Security}/user/get {Security}/role/get {Security}/api_key/get {Security}/service_account/credential/get*"),
        ("manage_api_key", $"{ApiKeyFilter.ActionPrefix}/*"),
        ("manage_security", $"{Security}/*"),
        ("create_doc", $"indices:data/write/index indices:data/write/index:op_type/create {Bulk}"),
        ("create", $"indices:data/write/index* {Bulk}"),
        ("delete", $"indices:data/write/delete* {Bulk}"),
        ("index", $"indices:data/write/index* indices:data/write/update* {Bulk}"),
        ("auto_configure", $"indices:admin/auto_create {AddFields}"),
        ("write", $"indices:data/write/* {AddFields}"),
        ("read", "indices:data/read/* indices:admin/resolve/index"),
        ("create_index", "indices:admin/create indices:admin/auto_create indices:admin/data_stream/create"),
        ("delete_index", "indices:admin/delete indices:admin/data_stream/delete"),
        ("view_index_metadata", "indices:admin/get indices:monitor/settings/get indices:admin/ilm/explain indices:admin/data_stream/get "
            + "indices:admin/resolve/index indices:admin/aliases/get indices:admin/mappings/get"),
        ("manage_follow_index", "indices:admin/rollover indices:admin/close"),
        ("read_ccr", "cluster:monitor/state"),
        ("transport_client", "cluster:monitor/state"),
        ("manage_ccr", "cluster:monitor/state"),
        ("cross_cluster_search", "cluster:monitor/xpack/info"),
        ("cross_cluster_replication", "cluster:monitor/state cluster:monitor/xpack/info indices:monitor/stats*"),
        ("maintenance", "indices:admin/refresh* indices:admin/flush* indices:admin/forcemerge*"),
        ("monitor", $"cluster:monitor/* indices:monitor/* {TemplateReadActions}"),
        ("manage", "cluster:* indices:monitor/* indices:admin/* but cluster:admin/xpack/security/*"),
        ("all", "cluster:* indices:*"),
    ];

    /// <summary>
    /// Returns whether the action needs a cluster privilege. Template actions do, although their names start with <c>indices:</c>.
    /// </summary>
    public static bool IsClusterAction(string action) => Covers($"cluster:* {Templates}", action);

    /// <summary>
    /// Returns whether a privilege grants the action. A privilege is either a named privilege or an action name. An action name grants
    /// every action that starts with that name.
    /// </summary>
    public static bool Grants(string privilege, string action) => privilege.Contains(':')
        ? Matches($"{privilege}*", action)
        : Array.Exists(Known, known =>
            known.Name.Equals(privilege, StringComparison.OrdinalIgnoreCase) && Covers(known.Actions, action));

    /// <param name="scope"><c>cluster:</c> or <c>indices:</c>.</param>
    public static bool IsKnown(string scope, string privilege, Version version)
    {
        var known = KnownPrivileges.For(version);
        var isClusterScope = scope == "cluster:";
        return privilege.Contains(':')
            ? InScope(privilege)
            : (isClusterScope ? known.ClusterPrivileges : known.IndexPrivileges).Contains(privilege.ToLowerInvariant());

        bool InScope(string action) => IsClusterAction(action) ? isClusterScope : action.StartsWith(scope, StringComparison.Ordinal);
    }

    /// <summary>Returns the named privileges that grant the action. Elasticsearch lists them in an authorization error.</summary>
    public static IEnumerable<string> NamesGranting(string action) =>
        Known.Where(known => Covers(known.Actions, action)).Select(known => known.Name);

    public static bool Matches(string pattern, string text) => FileSystemName.MatchesSimpleExpression(pattern, text, ignoreCase: false);

    private static bool Covers(string actions, string action)
    {
        var parts = actions.Split(" but ");
        return MatchesAny(parts[0]) && !(parts.Length > 1 && MatchesAny(parts[1]));

        bool MatchesAny(string patterns) => Array.Exists(patterns.Split(' '), pattern => Matches(pattern, action));
    }
}
