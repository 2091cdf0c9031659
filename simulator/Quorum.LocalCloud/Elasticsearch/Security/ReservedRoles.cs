using System.Text.Json;
using Quorum.Declarations.Known;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>The roles that every cluster has, with their rights to the calls that are modelled.</summary>
internal static class ReservedRoles
{
    private static readonly string[] Reading = ["read", "view_index_metadata"];

    /// <summary>No name that begins with a dot, and no history of lifecycles.</summary>
    private static readonly StoredIndexRights ReadsOrdinaryIndices = new(["/~(([.]|ilm-history-).*)/"], Reading, false);

    private static readonly StoredIndexRights ReadsKibanasSolutions =
        new([".alerts*", ".items-*", ".lists-*", ".profiling-*", ".siem-signals*", ".slo-observability.*"], Reading, false);

    private static readonly Dictionary<string, StoredRole> Modelled = new()
    {
        // Even a superuser only reads Elasticsearch's own indices.
        [SecurityDocuments.SuperuserRole] = new(["all"], [new(["*"], ["all"], false), new(["*"], ["monitor", .. Reading], true)])
        {
            RunAs = ["*"],
        },
        ["viewer"] = new([], [ReadsOrdinaryIndices, ReadsKibanasSolutions]),
        ["remote_monitoring_collector"] = new(["monitor"], [new(["*"], ["monitor"], true), new([".kibana*"], ["read"], true)]),
        ["ingest_admin"] = new(["manage_index_templates", "manage_pipeline"], []),
        ["snapshot_user"] = new(["create_snapshot"], [new(["*"], ["view_index_metadata"], true)]),
        ["logstash_system"] = new(["monitor"], []),
        ["kibana_admin"] = new([], []),
    };

    /// <summary>A real cluster gives these more, as it does the roles that are in neither list.</summary>
    private static readonly Dictionary<string, StoredRole> PartlyModelled = new()
    {
        ["editor"] = Modelled["viewer"],
        ["apm_system"] = new(["monitor"], []),
        ["beats_system"] = new(["monitor"], []),
        ["kibana_system"] = new(["monitor"], []),
    };

    private static readonly string[] Deprecated = ["apm_user", "data_frame_transforms_admin", "data_frame_transforms_user"];

    public static IReadOnlyDictionary<string, StoredRole> All { get; } = BuiltIns.Roles.Concat(Deprecated).ToDictionary(name => name, Of);

    /// <summary>Whether a real cluster may allow this role what the simulator would deny it.</summary>
    public static bool HasUnknownRights(string name) => All.ContainsKey(name) && !Modelled.ContainsKey(name);

    private static StoredRole Of(string name)
    {
        var rights = Modelled.GetValueOrDefault(name) ?? PartlyModelled.GetValueOrDefault(name) ?? new([], []);
        var inKibana = name switch
        {
            SecurityDocuments.SuperuserRole or "kibana_admin" or "editor" => "all",
            "viewer" => "read",
            _ => null,
        };
        var application = new { application = "kibana-.kibana", privileges = new[] { inKibana }, resources = new[] { "*" } };
        return rights with
        {
            Metadata = SecurityDocuments.Reserved,
            Applications = inKibana is null ? null : JsonSerializer.SerializeToNode(new[] { application }),
        };
    }
}
