using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Verdicts;

/// <summary>Generates roles and read-only users, some with typical mistakes.</summary>
/// <param name="builtInPrivileges">The node's response to <c>GET /_security/privilege/_builtin</c>.</param>
internal sealed class RoleSamples(RandomChoices random, JsonObject builtInPrivileges)
{
    public JsonObject Role() => random.Object(
        ("cluster", 60, () => Privileges("cluster")),
        ("indices", 80, () => new JsonArray(Indices())),
        ("applications", 20, () => new JsonArray(Application())),
        ("run_as", 15, () => random.Value("['ada'] | []", "'ada' | [1] | null")),
        ("metadata", 15, () => random.Value("{'version': 1} | {}", "{'_own': true} | []")),
        ("description", 15, () => random.Value("'For clerks'", $"'{new string('a', 1001)}' | 5 | ['a']")),
        ("remote_cluster", 6, () => random.Value(
            "[{'clusters': ['b'], 'privileges': ['monitor_enrich']}]",
            "[{'clusters': ['b'], 'privileges': ['monitor']}] | [{'clusters': ['b']}]")),
        ("global", 4, () => random.Value("{'application': {'manage': {'applications': ['a']}}}", "{'other': {}}")));

    public JsonObject Reader() => new()
    {
        ["read"] = random.Value(
            "['a-*'] | ['a', 'b'] | ['a-*,b-*'] | ['a, b'] | ['/a{1,2}/'] | ['a', 'a'] | [2026]",
            "['/a'] | ['/[a/'] | ['a::failures'] | ['/(a/']"),
    };

    private JsonObject Indices() => random.Object(
        ("names", 99, () => random.Value(
            "['a-*'] | 'a' | ['a', 'b', 'a'] | ['/a-[0-9]+/'] | ['/a-.*&~(a-b)/'] | ['*']",
            "['a,b'] | [] | ['/a'] | ['/[a/'] | ['a::data'] | [5] | null | ['A'] | ['']")),
        ("privileges", 99, () => Privileges("index")),
        ("field_security", 25, () => random.Value(
            "{'grant': ['*']} | {'grant': ['*'], 'except': []} | {'grant': ['a']}",
            "{} | {'except': ['a']} | {'grant': '*'} | {'grant': []} | {'grant': ['*'], 'except': ['a']}")),
        ("query", 10, () => random.Value("'' | null | {'match_all': {}}", "5")),
        ("allow_restricted_indices", 25, random.Flag));

    private JsonObject Application() => random.Object(
        ("application", 97, () =>
            random.Value("'kibana-.kibana' | 'shop' | '*' | 'a*'", "'ab' | 'Shop' | 'shop a' | 'shop.a'")),
        ("privileges", 97, () => random.Value("['read'] | 'all' | ['feature_discover.read']", "[] | ['a b']")),
        ("resources", 97, () => random.Value("['*'] | 'space:default'", "[]")));

    private JsonNode? Privileges(string scope)
    {
        var known = builtInPrivileges[scope]!.AsArray().Select(name => $"{name}").ToList();
        var name = random.Pick(known);
        return random.Value(
            $"['{name}'] | ['{name}', '{random.Pick(known)}'] | ['{name}', '{name}'] | '{name}' "
            + $"| ['{name.ToUpperInvariant()}']",
            $"['{name}x'] | ['readonly'] | ['read', 'monitor_snapshot'] | ['cluster:monitor/main'] | [] | [1] | ['*'] "
            + "| ['indices:data/read/*'] | ['indices:admin/template/get'] | ['create_view'] | ['monitor_esql']");
    }
}
