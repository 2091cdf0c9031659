using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Infra.Components;
using Quorum.Infra.Rights;

namespace Quorum.Base.Stack.Company;

/// <summary>
/// Searches a KMS key policy for statements that allow a caller. This is not a full IAM evaluation: Deny statements are ignored, and only
/// conditions on the caller and the log group are evaluated.
/// </summary>
internal sealed class KeyPolicyDocument(string json)
{
    private readonly List<JsonNode> _allowStatements =
        [.. Items(JsonNode.Parse(json)!["Statement"]).Where(statement => $"{statement["Effect"]}" == "Allow")];

    /// <summary>Returns the required actions that the key policy does not allow.</summary>
    /// <param name="caller">A role's ARN, or a service.</param>
    /// <param name="logGroup">The ARN of the log group that is encrypted, if any.</param>
    public List<string> MissingActions(Statement needed, string caller, string? logGroup = null)
    {
        // In a key policy, the principal "root" means that the account's IAM policies decide. That is enough for Quorum's own roles, whose
        // IAM policies allow the key. Any other caller must be allowed directly.
        string[] principals = needed.Principal?.Value.Split(':') is ["arn", _, _, _, var account, "root"]
            ? [caller, needed.Principal.Value.Value, account]
            : [caller];
        var matchingStatements = _allowStatements.FindAll(statement =>
            principals.Any(principal => MatchesAny(PrincipalsOf(statement), principal))
            && MeetsCondition(statement, "aws:PrincipalArn", caller)
            && MeetsCondition(statement, KeyPermissions.LogGroupCondition, logGroup));
        return [.. needed.Actions.Where(action => !matchingStatements.Exists(statement => MatchesAny(Items(statement["Action"]), action)))];
    }

    private static IEnumerable<JsonNode> PrincipalsOf(JsonNode statement) =>
        statement["Principal"] is JsonObject kinds ? kinds.SelectMany(kind => Items(kind.Value)) : Items(statement["Principal"]);

    private static bool MeetsCondition(JsonNode statement, string key, string? value)
    {
        var results =
            from conditionOperator in statement["Condition"] as JsonObject ?? []
            from condition in conditionOperator.Value as JsonObject ?? []
            where condition.Key.Equals(key, StringComparison.OrdinalIgnoreCase)
            let matches = value is not null && MatchesAny(Items(condition.Value), value)
            select matches != conditionOperator.Key.Contains("Not", StringComparison.Ordinal);
        return results.All(holds => holds);
    }

    private static bool MatchesAny(IEnumerable<JsonNode> patterns, string name) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression($"{pattern}", name));

    /// <summary>Returns a policy element as a list. A policy may contain a single value instead of an array.</summary>
    private static IEnumerable<JsonNode> Items(JsonNode? value) =>
        (value is JsonArray list ? [.. list] : new[] { value }).OfType<JsonNode>();
}
