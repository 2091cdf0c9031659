using System.Text.Json;
using Quorum.Features.Declarations.Known;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>Elasticsearch's built-in roles, with their privileges for the modelled APIs.</summary>
internal static class ReservedRoles
{
    private static readonly string[] ReadPrivileges = ["read", "view_index_metadata"];

    /// <summary>Read access to all indices except ILM history indices and indices whose names start with a dot.</summary>
    private static readonly StoredIndexRights OrdinaryIndexRights = new(["/~(([.]|ilm-history-).*)/"], ReadPrivileges, false);

    private static readonly StoredIndexRights SolutionIndexRights =
        new([".alerts*", ".items-*", ".lists-*", ".profiling-*", ".siem-signals*", ".slo-observability.*"], ReadPrivileges, false);

    private static readonly Dictionary<string, StoredRole> ModelledRoles = new()
    {
        // Even a superuser has read-only access to restricted indices.
        [SecurityDocuments.SuperuserRole] = new(["all"], [new(["*"], ["all"], false), new(["*"], ["monitor", .. ReadPrivileges], true)])
        {
            RunAs = ["*"],
        },
        ["viewer"] = new([], [OrdinaryIndexRights, SolutionIndexRights]),
        ["remote_monitoring_collector"] = new(["monitor"], [new(["*"], ["monitor"], true), new([".kibana*"], ["read"], true)]),
        ["ingest_admin"] = new(["manage_index_templates", "manage_pipeline"], []),
        ["snapshot_user"] = new(["create_snapshot"], [new(["*"], ["view_index_metadata"], true)]),
        ["logstash_system"] = new(["monitor"], []),
        ["kibana_admin"] = new([], []),
    };

    /// <summary>
    /// Built-in roles that have more privileges on a real cluster than in the simulator. The same is true of built-in roles that this class
    /// does not define.
    /// </summary>
    private static readonly Dictionary<string, StoredRole> PartlyModelledRoles = new()
    {
        ["editor"] = ModelledRoles["viewer"],
        ["apm_system"] = new(["monitor"], []),
        ["beats_system"] = new(["monitor"], []),
        ["kibana_system"] = new(["monitor"], []),
    };

    private static readonly string[] DeprecatedRoles = ["apm_user", "data_frame_transforms_admin", "data_frame_transforms_user"];

    public static IReadOnlyDictionary<string, StoredRole> All { get; } = BuiltIns.Roles.Concat(DeprecatedRoles)
        .ToDictionary(name => name, Of);

    /// <summary>Returns whether the role may have privileges on a real cluster that the simulator does not model.</summary>
    public static bool HasUnknownPrivileges(string name) => All.ContainsKey(name) && !ModelledRoles.ContainsKey(name);

    private static StoredRole Of(string name)
    {
        var permissions = ModelledRoles.GetValueOrDefault(name) ?? PartlyModelledRoles.GetValueOrDefault(name) ?? new([], []);
        var kibanaPrivilege = name switch
        {
            SecurityDocuments.SuperuserRole or "kibana_admin" or "editor" => "all",
            "viewer" => "read",
            _ => null,
        };
        var application = new { application = "kibana-.kibana", privileges = new[] { kibanaPrivilege }, resources = new[] { "*" } };
        return permissions with
        {
            Metadata = SecurityDocuments.ReservedMetadata,
            Applications = kibanaPrivilege is null ? null : JsonSerializer.SerializeToNode(new[] { application }),
        };
    }
}
