namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>Decides whether a caller may do what a call asks for, in the order in which Elasticsearch does.</summary>
internal static class Authorization
{
    public const string OfUsers = "cluster:admin/xpack/security/user";

    /// <summary>These need the right on any one index at first. Each document, or the owner of a scroll, is checked later.</summary>
    private static readonly string[] OfSeveralSteps =
    [
        "indices:data/write/bulk", "indices:data/write/index", "indices:data/write/delete", "indices:data/read/mget",
        "indices:data/read/scroll",
    ];

    /// <summary>Their path has one name. A comma is a part of it, and a wildcard is refused.</summary>
    private static readonly string[] OfOneIndex =
        ["indices:data/read/get", "indices:admin/create", "indices:admin/rollover", "indices:admin/data_stream/create"];

    /// <exception cref="RestError">403, or 400 for a wildcard where there must be none.</exception>
    public static void Check(Caller caller, RestCall call, Route route)
    {
        foreach (var action in route.Actions.Where(action => !IsOwnBusiness(caller, action, call))) Check(caller, call, route, action);
    }

    /// <param name="caller">Null on a node without security.</param>
    /// <param name="indices">None for an action on the cluster, or on any one index.</param>
    /// <exception cref="RestError">403.</exception>
    public static void Require(Caller? caller, string action, params string[] indices)
    {
        if (caller is null) return;

        var refused = indices.Where(index => !caller.May(action, index)).ToArray();
        if (refused.Length == 0 && caller.May(action)) return;

        RequireKnownRights(caller);
        var kind = Privileges.IsOfCluster(action) ? "cluster" : "index";
        var granting = string.Join(",", Privileges.Granting(action));
        throw Denied(caller, action, $"{Where(refused)}, this action is granted by the {kind} privileges [{granting}]");
    }

    /// <summary>For an action on one index, whose name must be no wildcard.</summary>
    public static void RequireOnOne(Caller? caller, string action, string index)
    {
        if (caller is not null && caller.May(action) && (index.Contains('*') || index == "_all"))
            throw RestError.Argument(
                $"the action {action} does not support wildcards; the provided index expression(s) [{index}] are not allowed");
        Require(caller, action, index);
    }

    /// <summary>A denial would be a guess when the simulator does not know all that the caller may do.</summary>
    public static void RequireKnownRights(Caller caller)
    {
        if (caller.UnknownRights is { } unknown) throw RestError.NotModelled(unknown);
    }

    public static RestError Denied(Caller caller, string action, string why) =>
        new(403, "security_exception", $"action [{action}] is unauthorized for {caller.Description}{why}");

    private static void Check(Caller caller, RestCall call, Route route, string action)
    {
        if (Privileges.IsOfCluster(action) || (OfSeveralSteps.Contains(action) && caller.May(action))) Require(caller, action);
        else if (OfOneIndex.Contains(action)) RequireOnOne(caller, action, call["index"]!);
        // A wildcard needs no more than that: it stands for the indices that the caller may use.
        else Require(caller, action, [.. new IndexChoice(call, route).Named]);
    }

    private static bool IsOwnBusiness(Caller caller, string action, RestCall call) => action switch
    {
        $"{OfUsers}/authenticate" or $"{OfUsers}/list_privileges" => true,
        $"{OfUsers}/change_password" => caller.Key is null && call["name"] == caller.Name,
        _ => ApiKeyChoice.IsOwnBusiness(caller, action, call),
    };

    private static string Where(string[] refused)
    {
        var kinds = refused.GroupBy(RestrictedIndices.Has).OrderBy(kind => kind.Key)
            .Select(kind => $"{(kind.Key ? "restricted " : "")}indices [{string.Join(",", kind)}]");
        return refused.Length == 0 ? "" : $" on {string.Join(" and ", kinds)}";
    }
}
