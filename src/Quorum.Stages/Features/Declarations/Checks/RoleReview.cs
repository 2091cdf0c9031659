using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Checks a role as Elasticsearch does. <see cref="DefinitionValidator"/> checks the names of its privileges.</summary>
internal sealed partial class RoleReview(SourceFile file, FieldCheck fields)
{
    public const string Fields = "cluster:texts indices[] applications[] run_as:texts global{} metadata{} "
        + "description:plain@8 remote_indices[]@8 remote_cluster[]@8";

    private const string IndexFields =
        "names! privileges:texts! field_security{} query allow_restricted_indices:boolean";

    private const int MaxDescriptionLength = 1000;

    private static readonly string[] RemotePrivileges = ["monitor_enrich", "monitor_stats"];

    /// <summary>
    /// Fixes two unambiguous mistakes that Elasticsearch would reject: a single name instead of a list, and a duplicate privilege. A valid
    /// role is left unchanged, so that its hash still matches the hash that the last deployment recorded.
    /// </summary>
    public void Normalize(JsonObject role)
    {
        WrapInLists(role, "cluster", "run_as");
        foreach (var entry in Entries(role, "remote_cluster").OfType<JsonObject>())
            WrapInLists(entry, "clusters", "privileges");

        foreach (var entry in IndexPermissions(role).OfType<JsonObject>())
        {
            file.ReadLinesAsItems(entry, "names");
            WrapInLists(entry, "clusters", "privileges");
            if (entry["field_security"] is JsonObject fieldSecurity) WrapInLists(fieldSecurity, "grant", "except");
            if (entry["privileges"] is not JsonArray privileges) continue;

            var seen = new HashSet<string>();
            privileges.RemoveAll(privilege => !seen.Add($"{privilege}"));
        }
    }

    /// <summary>Returns the role's entries for local and remote indices.</summary>
    public static IEnumerable<JsonNode?> IndexPermissions(JsonNode role) =>
        Entries(role, "indices").Concat(Entries(role, "remote_indices"));

    public void Check(JsonNode role)
    {
        foreach (var entry in Entries(role, "indices")) CheckIndices(entry, "indices", IndexFields);
        foreach (var entry in Entries(role, "remote_indices"))
            CheckIndices(entry, "remote_indices", $"clusters:texts! {IndexFields}");
        foreach (var entry in Entries(role, "applications")) CheckApplication(entry);
        foreach (var entry in Entries(role, "remote_cluster")) CheckRemoteCluster(entry);

        file.RefuseEach(role["run_as"], IndexPattern.PastedProblem);
        if (role["global"] is { } global) fields.Check(global, "global", "application{} profile{} role{}");
        if ($"{role["description"]}".Length > MaxDescriptionLength)
            file.Refuse(role["description"], $"description has more than {MaxDescriptionLength} characters", "shorten it");

        foreach (var (key, value) in role["metadata"] as JsonObject ?? [])
        {
            if (key.StartsWith('_'))
                file.Refuse(value, $"metadata.{key} begins with _, which is reserved", "rename it");
        }
    }

    private static JsonArray Entries(JsonNode role, string name) => role[name] as JsonArray ?? [];

    private void WrapInLists(JsonObject map, params string[] names)
    {
        file.ReadLinesAsItems(map, names);
        foreach (var name in names.Where(map.ContainsKey))
        {
            var value = map[name];
            if (value is not null && !FieldType.IsText(value)) continue;

            var list = new JsonArray();
            map[name] = list;
            if (value is not null) list.Add(value);
        }
    }

    private void CheckIndices(JsonNode? entry, string list, string fieldSpec)
    {
        if (!fields.Check(entry, $"an entry of {list}", fieldSpec)) return;
        if (!RequireStrings(entry!, "names") || !RequireStrings(entry!, "privileges")) return;

        file.RefuseEach(entry!["names"], RolePattern.ProblemWith);
        if (entry["field_security"] is { } fieldSecurity) fields.Check(fieldSecurity, "field_security", "grant:texts! except:texts");
        foreach (var (_, patterns) in entry["field_security"] as JsonObject ?? []) file.RefuseEach(patterns, IndexPattern.PastedProblem);

        if (entry["query"] is { } query and not JsonObject && !FieldType.IsText(query))
            file.Refuse(query, "query is not an object", "write { … }");
        if (JsonTree.Texts(entry["clusters"]).Contains(""))
            file.Refuse(entry["clusters"], "a cluster's name is empty", "delete it");
    }

    private void CheckApplication(JsonNode? entry)
    {
        if (!fields.Check(entry, "an entry of applications", "application:text! privileges! resources!")) return;
        if (!RequireStrings(entry!, "privileges") || !RequireStrings(entry!, "resources")) return;

        var name = entry!["application"];
        if (!ApplicationName().IsMatch($"{name}"))
            file.Refuse(name, $"{name} is not a valid application name", "write a name such as kibana-.kibana");

        var privileges = entry["privileges"];
        var unprintable = JsonTree.Texts(privileges).Where(each => each.Any(letter => letter is <= ' ' or > '~'));
        foreach (var privilege in unprintable)
            file.Refuse(privileges, $"{privilege} is not a valid privilege name", "use ASCII without spaces");
    }

    private void CheckRemoteCluster(JsonNode? entry)
    {
        if (!fields.Check(entry, "an entry of remote_cluster", "clusters:texts! privileges:texts!")) return;
        if (!RequireStrings(entry!, "clusters") || !RequireStrings(entry!, "privileges")) return;

        var privileges = entry!["privileges"];
        foreach (var name in JsonTree.Texts(privileges).Except(RemotePrivileges, StringComparer.OrdinalIgnoreCase))
            file.Refuse(privileges, $"{name} is not a remote cluster privilege", $"write {string.Join(" or ", RemotePrivileges)}");
    }

    /// <summary>Refuses a field that is neither a string nor a non-empty list of strings.</summary>
    private bool RequireStrings(JsonNode entry, string name)
    {
        var value = entry[name];
        if (FieldType.IsText(value) || (value is JsonArray { Count: > 0 } list && list.All(FieldType.IsText))) return true;

        file.Refuse(
            value, $"the field \"{name}\" is empty, or contains a value that is not a string", "write at least one name, in quotes");
        return false;
    }

    /// <summary>
    /// Matches a valid application name (three or more letters and digits, with an optional suffix), or a prefix of a name followed by *.
    /// </summary>
    [GeneratedRegex("""\A(\*|[a-z][A-Za-z0-9]*\*|[a-z][A-Za-z0-9]{2,}([_-][^\s\\/*?"<>|,]*\*?)?)\z""")]
    private static partial Regex ApplicationName();
}
