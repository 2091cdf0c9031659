using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Infra.Components;
using Quorum.Infra.Rights;

namespace Quorum.Stack.Company;

/// <summary>
/// A key's policy as its owner wrote it. It looks for statements that admit a caller, and does not decide as IAM would: it reads
/// no denial, and only the conditions on the caller and on the log group.
/// </summary>
internal sealed class WrittenKeyPolicy(string json)
{
    private readonly List<JsonNode> _allowing =
        [.. Items(JsonNode.Parse(json)!["Statement"]).Where(statement => $"{statement["Effect"]}" == "Allow")];

    /// <summary>Returns the actions of a needed statement that no statement allows.</summary>
    /// <param name="caller">A role's ARN, or a service.</param>
    /// <param name="logGroup">The ARN of the log group that is encrypted, if any.</param>
    public List<string> Lacks(Statement needed, string caller, string? logGroup = null)
    {
        // A statement for an account admits its roles, but not one that has no policy of ours.
        string[] principals = needed.Principal?.Value.Split(':') is ["arn", _, _, _, var account, "root"]
            ? [caller, needed.Principal.Value.Value, account]
            : [caller];
        var admitting = _allowing.FindAll(statement =>
            principals.Any(principal => Covers(PrincipalsOf(statement), principal))
            && Holds(statement, "aws:PrincipalArn", caller)
            && Holds(statement, KeyRights.LogGroupCondition, logGroup));
        return [.. needed.Actions.Where(action => !admitting.Exists(statement => Covers(Items(statement["Action"]), action)))];
    }

    private static IEnumerable<JsonNode> PrincipalsOf(JsonNode statement) =>
        statement["Principal"] is JsonObject kinds ? kinds.SelectMany(kind => Items(kind.Value)) : Items(statement["Principal"]);

    private static bool Holds(JsonNode statement, string key, string? value)
    {
        var results =
            from test in statement["Condition"] as JsonObject ?? []
            from condition in test.Value as JsonObject ?? []
            where condition.Key.Equals(key, StringComparison.OrdinalIgnoreCase)
            let matches = value is not null && Covers(Items(condition.Value), value)
            select matches != test.Key.Contains("Not", StringComparison.Ordinal);
        return results.All(holds => holds);
    }

    private static bool Covers(IEnumerable<JsonNode> patterns, string name) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression($"{pattern}", name));

    /// <summary>A policy may have a single value in the place of a list.</summary>
    private static IEnumerable<JsonNode> Items(JsonNode? value) =>
        (value is JsonArray list ? [.. list] : new[] { value }).OfType<JsonNode>();
}
