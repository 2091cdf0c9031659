using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Foundation;

namespace Quorum.Features.Logins;

/// <summary>Describes which indices a set of roles may read and write.</summary>
/// <param name="roleDefinitions">All roles as they are stored in the cluster, including changes made by hand.</param>
internal sealed class IndexAccess(JsonNode? roleDefinitions)
{
    private const string ReadActions = "indices:data/read/";

    private static readonly string[] ReadPrivileges = ["all", "read"],
        WritePrivileges = ["all", "write", "index", "create", "create_doc", "delete"];

    public string Describe(IReadOnlyList<string> roles)
    {
        var text = $"reads {Patterns(roles, ReadPrivileges, ReadActions)}; "
            + $"writes {Patterns(roles, WritePrivileges, "indices:data/write/")}";
        var runAsUsers = roles.SelectMany(role => Texts(roleDefinitions?[role]?["run_as"])).ToList();
        if (runAsUsers.Count > 0) text += $"; may run as {Words.List(runAsUsers)}";

        var unknown = roles.Where(role => roleDefinitions?[role] is null).ToList();
        return unknown.Count == 0 ? text : $"{text}; the cluster lists no role {Words.List(unknown)}";
    }

    public static IEnumerable<string> ReadPatternsOf(JsonNode? role) => PatternsOf(role, ReadPrivileges, ReadActions);

    private string Patterns(IReadOnlyList<string> roles, string[] privilegeNames, string actionPrefix) =>
        Words.List(roles.SelectMany(role => PatternsOf(roleDefinitions?[role], privilegeNames, actionPrefix)).Distinct(), none: "nothing");

    private static IEnumerable<string> PatternsOf(JsonNode? role, string[] privilegeNames, string actionPrefix)
    {
        return from entry in role?["indices"] as JsonArray ?? []
               where Texts(entry["privileges"]).Any(Allows)
               from pattern in Texts(entry["names"])
               select pattern;

        // Elasticsearch treats an action name in a role as a prefix. For example, both "indices:data/" and "indices:data/read/search" grant
        // some read access.
        bool Allows(string privilege) => privilegeNames.Contains(privilege)
            || privilege.StartsWith(actionPrefix, StringComparison.Ordinal)
            || FileSystemName.MatchesSimpleExpression($"{privilege}*", actionPrefix);
    }

    private static IEnumerable<string> Texts(JsonNode? list) =>
        list is JsonValue ? [$"{list}"] : (list as JsonArray ?? []).Select(item => $"{item}");
}
