namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>Decides whether a caller is authorized to make a request. The checks run in the same order as in Elasticsearch.</summary>
internal static class Authorization
{
    public const string UserActionPrefix = "cluster:admin/xpack/security/user";

    /// <summary>
    /// The actions that are authorized in two steps. First, the caller needs the privilege on at least one index. Later, each document or
    /// the owner of the scroll is checked.
    /// </summary>
    private static readonly string[] CompositeActions =
    [
        "indices:data/write/bulk", "indices:data/write/index", "indices:data/write/delete", "indices:data/read/mget",
        "indices:data/read/scroll", ReindexTask.Action,
    ];

    /// <summary>The actions whose path takes a single index name. A comma counts as part of the name, and wildcards are rejected.</summary>
    private static readonly string[] SingleIndexActions =
        ["indices:data/read/get", "indices:admin/create", "indices:admin/rollover", "indices:admin/data_stream/create"];

    /// <exception cref="RestError">The caller is not authorized (403), or the request uses a wildcard that is not allowed
    /// (400).</exception>
    public static void Check(Caller caller, RestCall call, Route route)
    {
        foreach (var action in route.Actions.Where(action => !IsSelfService(caller, action, call))) Check(caller, call, route, action);
    }

    /// <param name="caller">The authenticated user, or null if the node has security disabled.</param>
    /// <param name="indices">The indices to check. Empty for a cluster action, or if a privilege on any index is sufficient.</param>
    /// <exception cref="RestError">The caller is not authorized (403).</exception>
    public static void Require(Caller? caller, string action, params string[] indices)
    {
        if (caller is null) return;

        var deniedIndices = indices.Where(index => !caller.May(action, index)).ToArray();
        if (deniedIndices.Length == 0 && caller.May(action)) return;

        RequireKnownPrivileges(caller);
        var kind = Privileges.IsClusterAction(action) ? "cluster" : "index";
        var grantingPrivileges = string.Join(",", Privileges.NamesGranting(action));
        throw AuthorizationError(
            caller, action, $"{DescribeIndices(deniedIndices)}, this action is granted by the {kind} privileges [{grantingPrivileges}]");
    }

    /// <summary>Authorizes an action on a single index, and rejects a wildcard in the index name.</summary>
    public static void RequireOnSingleIndex(Caller? caller, string action, string index)
    {
        if (caller is not null && caller.May(action) && (index.Contains('*') || index == "_all"))
            throw RestError.Argument(
                $"the action {action} does not support wildcards; the provided index expression(s) [{index}] are not allowed");
        Require(caller, action, index);
    }

    /// <summary>
    /// Throws a "not modelled" error if the simulator does not know all of the caller's privileges. Denying the request could be wrong,
    /// because a real node might allow it.
    /// </summary>
    public static void RequireKnownPrivileges(Caller caller)
    {
        if (caller.UnknownPrivileges is { } unknown) throw RestError.NotModelled(unknown);
    }

    public static RestError AuthorizationError(Caller caller, string action, string detail) =>
        new(403, "security_exception", $"action [{action}] is unauthorized for {caller.Description}{detail}");

    private static void Check(Caller caller, RestCall call, Route route, string action)
    {
        if (Privileges.IsClusterAction(action) || (CompositeActions.Contains(action) && caller.May(action))) Require(caller, action);
        else if (SingleIndexActions.Contains(action)) RequireOnSingleIndex(caller, action, call["index"]!);
        // Only explicitly named indices are checked, because a wildcard expands only to indices that the caller may access.
        else Require(caller, action, [.. new IndexExpression(call, route).ExplicitNames]);
    }

    private static bool IsSelfService(Caller caller, string action, RestCall call) => action switch
    {
        $"{UserActionPrefix}/authenticate" or $"{UserActionPrefix}/list_privileges" => true,
        $"{UserActionPrefix}/change_password" => caller.Key is null && call["name"] == caller.Name,
        _ => ApiKeyFilter.IsSelfService(caller, action, call),
    };

    private static string DescribeIndices(string[] deniedIndices)
    {
        var kinds = deniedIndices.GroupBy(RestrictedIndices.Contains).OrderBy(kind => kind.Key)
            .Select(kind => $"{(kind.Key ? "restricted " : "")}indices [{string.Join(",", kind)}]");
        return deniedIndices.Length == 0 ? "" : $" on {string.Join(" and ", kinds)}";
    }
}
