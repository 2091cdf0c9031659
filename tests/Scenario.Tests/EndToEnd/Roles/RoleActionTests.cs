using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Logins;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Roles;

/// <summary>Checks each of Quorum's roles against every action that a real node supports.</summary>
internal static class RoleActionTests
{
    public static readonly EndToEndTest EndToEndCase = new(
        "role-actions", "Deploy narrows the roles of an earlier release; each then has the actions of its list, and no other", RunAsync);

    /// <param name="Role">The role's name in <c>actions.txt</c>.</param>
    /// <param name="OwnIndex">An index that the role is meant to use.</param>
    private sealed record RoleUser(string Role, string User, string OwnIndex);

    private static async Task<EndToEndResult> RunAsync(Lab lab)
    {
        await using var node = await UserRequests.OpenAsync(lab);
        var actions = await NodeActions.ListAsync(lab);
        var roleUsers = await RoleUsersAsync(node);

        foreach (var role in ReleasedRoles.All)
            await node.MustSendAsync(UserRequests.Superuser, $"PUT /_security/role/{role.Name} {role.ToJson().ToJsonString()}");
        await node.UserAsync(Account.Application("till").WithPermissions(ApplicationRights.Wide));
        var before = await GrantsAsync(node, roleUsers, actions);

        await lab.MustDeployAsync();
        await node.UserAsync(Account.Application("till").WithPermissions(ApplicationRights.Narrow));
        var after = await GrantsAsync(node, roleUsers, actions);

        // The list covers all Elasticsearch versions, so it includes actions that these nodes lack.
        var known = actions.Select(action => action.Name).ToHashSet();
        var lines = await File.ReadAllLinesAsync(Path.Combine(ProcessRun.Repository, ActionList.File), lab.Cancellation);
        var listed = ActionList.Parse(lines).Where(grant => known.Contains(grant.Action)).ToList();
        string[] differences = [.. Describe("may also", after.Except(listed)), .. Describe("may not", listed.Except(after))];
        Require(differences.Length == 0, $"the roles differ from {ActionList.File}:\n{string.Join('\n', differences)}");

        var counts = roleUsers.Select(roleUser => $"{roleUser.Role} {Count(before, roleUser)} → {Count(after, roleUser)}");
        return new($"of the {actions.Count} actions of {lab.Settings.ElasticsearchVersion}: {string.Join(", ", counts)}");
    }

    private static async Task<List<RoleUser>> RoleUsersAsync(UserRequests node)
    {
        var roleUsers = new List<RoleUser>();
        foreach (var (use, _) in ClusterRoles.All) roleUsers.Add(new(ClusterRoles.Of(use), await node.UserAsync(use), "quorum-1"));

        var rolloverAccount = Account.Application("diary").WithPermissions(ApplicationRights.Rollover);
        roleUsers.Add(new("application", await node.UserAsync(Account.Application("till")), "till-1"));
        roleUsers.Add(new("rollover", await node.UserAsync(rolloverAccount), "diary-1"));
        roleUsers.Add(new("reader", await node.UserAsync(Account.Reader("rita", ["till-*"])), "till-1"));
        roleUsers.Add(new("shipper", await node.UserAsync(Account.Shipper("courier", ["events-*"])), "events-1"));
        roleUsers.Add(new("monitoring", await node.UserAsync(Account.Monitoring("gauge")), "till-1"));
        return roleUsers;
    }

    private static async Task<List<Grant>> GrantsAsync(UserRequests node, List<RoleUser> roleUsers, IReadOnlyList<NodeAction> actions)
    {
        var clusterActions = actions.Where(action => action.IsClusterAction).ToList();
        var indexActions = actions.Where(action => !action.IsClusterAction).ToList();
        var grants = new List<Grant>();
        foreach (var roleUser in roleUsers)
        {
            var indices = new Dictionary<string, string>
            {
                ["own"] = roleUser.OwnIndex,
                ["other"] = "billing-1",
                ["system"] = ".security-7"
            };
            var request = JsonSerializer.Serialize(new
            {
                cluster = PrivilegeNames(clusterActions),
                index = new[]
                {
                    new { names = indices.Values, privileges = PrivilegeNames(indexActions), allow_restricted_indices = true }
                },
            });
            var answer = await node.MustSendAsync(roleUser.User, $"POST /_security/user/_has_privileges {request}");

            grants.AddRange(
                AllowedActions(clusterActions, answer["cluster"]!).Select(action => new Grant(roleUser.Role, Grant.Cluster, action)));
            foreach (var (scope, index) in indices)
                grants.AddRange(
                    AllowedActions(indexActions, answer["index"]![index]!).Select(action => new Grant(roleUser.Role, scope, action)));
        }
        return grants;
    }

    // _has_privileges treats an action name as a prefix, so it returns false if a named privilege grants only that exact action. The
    // request therefore also includes the named privileges.
    private static IEnumerable<string> PrivilegeNames(List<NodeAction> actions) =>
        actions.SelectMany(action => action.Privileges.Append(action.Name)).Distinct();

    private static IEnumerable<string> AllowedActions(List<NodeAction> actions, JsonNode answers) =>
        from action in actions
        where action.Privileges.Append(action.Name).Any(name => (bool)answers[name]!)
        select action.Name;

    private static IEnumerable<string> Describe(string verb, IEnumerable<Grant> grants) =>
        from grant in grants
        group grant.Action by (grant.Role, grant.Scope) into actions
        select $"{actions.Key.Role}@{actions.Key.Scope} {verb}: {string.Join(' ', actions)}";

    private static int Count(List<Grant> grants, RoleUser roleUser) =>
        grants.Where(grant => grant.Role == roleUser.Role).DistinctBy(grant => grant.Action).Count();
}
