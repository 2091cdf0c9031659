using System.IO.Enumeration;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Iam;

internal enum Ruling { Allowed, NotAllowed, ExplicitlyDenied }

/// <summary>
/// IAM's evaluation of policy documents, pure: an explicit deny wins, then one allow is enough. A condition operator that is not known here
/// never lets anything through: an allow with it does not hold, a deny with it does.
/// </summary>
internal static class PolicyEvaluator
{
    /// <summary>Each call of a role is judged by all its policies, so a policy is parsed only once.</summary>
    private static readonly ConditionalWeakTable<string, IEnumerable<JsonObject>> Parsed = [];

    /// <param name="documents">Policies of one identity, or the trust of one role, as JSON text.</param>
    /// <param name="context">Condition key → value, e.g. <c>aws:PrincipalArn</c>; a key that is absent matches nothing.</param>
    /// <param name="principal">For a trust policy: who asks, as ARNs that it may be named by; null for an identity's own policies.</param>
    public static Ruling Evaluate(
        IEnumerable<string> documents,
        string action,
        string resource,
        IReadOnlyDictionary<string, string> context,
        IReadOnlyCollection<string>? principal = null)
    {
        var allowed = false;
        foreach (var statement in documents.SelectMany(document => Parsed.GetValue(document, Statements)))
        {
            var deny = (string?)statement["Effect"] == "Deny";
            if (!Covers(statement, "Action", action, ignoreCase: true)) continue;
            if (principal is null ? !Covers(statement, "Resource", resource, ignoreCase: false) : !Names(statement["Principal"], principal))
                continue;
            // The policy of a topic or key names a resource too. A trust policy names none.
            var namesBoth = principal is not null && statement.ContainsKey("Resource");
            if (namesBoth && !Covers(statement, "Resource", resource, ignoreCase: false)) continue;
            if (!Hold(statement["Condition"] as JsonObject, context, deny)) continue;
            if (deny) return Ruling.ExplicitlyDenied;
            allowed = true;
        }
        return allowed ? Ruling.Allowed : Ruling.NotAllowed;
    }

    private static IEnumerable<JsonObject> Statements(string document)
    {
        JsonNode? statement;
        try
        {
            statement = JsonNode.Parse(document)?["Statement"];
        }
        catch (JsonException)
        {
            return [];
        }
        return statement is JsonArray list ? list.OfType<JsonObject>() : statement is JsonObject one ? [one] : [];
    }

    private static bool Covers(JsonObject statement, string member, string value, bool ignoreCase) =>
        statement["Not" + member] is { } not
            ? !Texts(not).Any(pattern => Like(value, pattern, ignoreCase))
            : Texts(statement[member]).Any(pattern => Like(value, pattern, ignoreCase));

    private static bool Names(JsonNode? principal, IReadOnlyCollection<string> who) =>
        principal is JsonValue
            ? (string?)principal == "*"
            : new[] { "AWS", "Federated", "Service" }
                .SelectMany(kind => Texts((principal as JsonObject)?[kind]))
                .Any(named => named == "*" || who.Contains(named));

    private static bool Hold(JsonObject? conditions, IReadOnlyDictionary<string, string> context, bool deny) =>
        (conditions ?? []).All(operation => (operation.Value as JsonObject ?? [])
            .All(test => Holds(operation.Key, Expected(test.Value, context), Find(context, test.Key)) ?? deny));

    // The one policy variable that infra/ uses. Without a value it stays as it is, and matches nothing.
    private static List<string> Expected(JsonNode? values, IReadOnlyDictionary<string, string> context) =>
        Find(context, "aws:userid") is { } user ? [.. Texts(values).Select(text => text.Replace("${aws:userid}", user))] : Texts(values);

    /// <param name="value">Null when the call does not have the key.</param>
    /// <returns>Null for an operator that is not known here.</returns>
    private static bool? Holds(string operation, List<string> expected, string? value)
    {
        var (set, plain) = operation.Split(':', 2) is [var quantifier, var rest] ? (quantifier, rest) : ("", operation);
        if (set is not ("" or "ForAllValues" or "ForAnyValue")) return null;
        if (plain == "Null") return expected.Contains(value is null ? "true" : "false");
        var ifExists = plain.EndsWith("IfExists", StringComparison.Ordinal);
        var comparison = ifExists ? plain[..^"IfExists".Length] : plain;
        var (matches, negated) = comparison switch
        {
            "StringEquals" => ((Func<string, string, bool>)string.Equals, false),
            "StringNotEquals" => (string.Equals, true),
            "Bool" => ((pattern, text) => pattern.Equals(text, StringComparison.OrdinalIgnoreCase), false),
            "StringLike" or "ArnLike" or "ArnEquals" => ((pattern, text) => Like(text, pattern, ignoreCase: false), false),
            "StringNotLike" or "ArnNotLike" or "ArnNotEquals" => ((pattern, text) => Like(text, pattern, ignoreCase: false), true),
            _ => (null, false),
        };
        if (matches is null) return null;
        // An absent key matches nothing, so a negated test holds; over a set, "all" holds for none and "any" does not.
        if (value is null) return ifExists || set == "ForAllValues" || (negated && set.Length == 0);
        return expected.Any(pattern => matches(pattern, value)) != negated;
    }

    private static string? Find(IReadOnlyDictionary<string, string> context, string key) =>
        context.FirstOrDefault(pair => pair.Key.Equals(key, StringComparison.OrdinalIgnoreCase)).Value;

    private static List<string> Texts(JsonNode? node) => node switch
    {
        JsonArray list => [.. list.Select(each => each?.ToString() ?? "")],
        null => [],
        _ => [node.ToString()],
    };

    // * and ? as in IAM. No other character is special there, the backslash neither, which is .NET's escape.
    private static bool Like(string value, string pattern, bool ignoreCase) =>
        value.Length == 0 ? pattern.Trim('*').Length == 0
        // A file's name is never empty, so that nothing matches an empty one.
        : FileSystemName.MatchesSimpleExpression(pattern.Replace(@"\", @"\\", StringComparison.Ordinal), value, ignoreCase);
}
