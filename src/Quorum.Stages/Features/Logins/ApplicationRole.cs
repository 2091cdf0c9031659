using System.Text.Json.Nodes;
using Quorum.Base.Cluster.Security;

namespace Quorum.Features.Logins;

/// <summary>How much an application may do with its own indices.</summary>
internal enum ApplicationRights
{
    Narrow,

    /// <summary>
    /// The default permissions plus the rollover API. That API accepts any name for the new index, so the application <c>shop</c> could
    /// create an index such as <c>billing-1</c>, whose name belongs to another application.
    /// </summary>
    Rollover,

    /// <summary>
    /// The permissions that earlier releases granted. They can no longer be requested, but existing logins keep them because their
    /// applications may depend on them.
    /// </summary>
    Wide,
}

/// <summary>The role of an application, for each kind of <see cref="ApplicationRights"/>.</summary>
internal static class ApplicationRole
{
    public const string Prefix = "quorum_application_";

    public const string ChoicesText = "narrow or rollover";

    // The "manage" privilege is omitted: it allows rollover, clone, split, shrink and downsample, which can create an index with any name.
    private static readonly string[] NarrowPrivileges =
    [
        "read", "write", "view_index_metadata", "monitor", "create_index", "delete_index", "auto_configure",
        "maintenance", // refresh, flush and force merge
        "indices:admin/mapping/put", "indices:admin/settings/update",
        "indices:admin/aliases", // Elasticsearch checks both the index and the alias
        "indices:admin/open", "indices:admin/close", "indices:admin/block/",
        "indices:admin/analyze", "indices:admin/reload_analyzers", "indices:admin/cache/clear",
    ];

    public static ClusterRole For(string application, ApplicationRights permissions)
    {
        string[] privileges = permissions switch
        {
            ApplicationRights.Narrow => NarrowPrivileges,
            ApplicationRights.Rollover => [.. NarrowPrivileges, "indices:admin/rollover"],
            _ => ["manage", "read", "write"],
        };
        IndexRights[] indices = [new(application, privileges), new($"{application}-*", privileges)];

        return new(Prefix + application, [.. Account.ConnectPrivileges], indices)
        {
            PermissionsMark = permissions == ApplicationRights.Wide ? null : ToText(permissions),
        };
    }

    /// <summary>
    /// Returns the permission level that is recorded in the role's metadata. The level is not inferred from the role's privileges, because
    /// someone may have added privileges by hand.
    /// </summary>
    /// <param name="role">The role as the cluster stores it.</param>
    public static ApplicationRights PermissionsOf(JsonNode role) =>
        Parse(role["metadata"]?[ClusterRole.PermissionsKey]?.ToString()) ?? ApplicationRights.Wide;

    /// <returns>Null unless the word is one of <see cref="ChoicesText"/>.</returns>
    public static ApplicationRights? Parse(string? word) => word?.ToLowerInvariant() switch
    {
        "narrow" => ApplicationRights.Narrow,
        "rollover" => ApplicationRights.Rollover,
        _ => null,
    };

    public static string ToText(ApplicationRights permissions) => $"{permissions}".ToLowerInvariant();
}
