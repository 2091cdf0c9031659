using System.Text.Encodings.Web;
using System.Text.Json;

namespace Quorum.Infra.Components;

/// <summary>One statement of an IAM policy.</summary>
/// <param name="Because">
/// Why the permission is needed, or why it cannot be narrower. Use only letters and digits: the text becomes the Sid, so that the reason is
/// also visible in the AWS account.
/// </param>
/// <param name="Conditions">The conditions, all of which must be met.</param>
internal sealed record Statement(
    string? Because,
    string[] Actions,
    string[] Resources,
    (string Operator, string Key, string[] Values)[] Conditions)
{
    public string Effect { get; init; } = "Allow";

    /// <summary>The principal that the statement applies to. Only trust policies and resource policies have one.</summary>
    public (string Kind, string Value)? Principal { get; init; }
}

internal static class Policy
{
    private static readonly JsonSerializerOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <param name="actions">
    /// The actions, separated by white space. An action without a service prefix inherits the previous action's prefix, as in
    /// <c>ecs:RunTask StopTask</c>.
    /// </param>
    public static Statement Allow(
        string? because,
        string actions,
        string[] resources,
        params (string Operator, string Key, string[] Values)[] when)
    {
        var all = actions.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        for (var index = 1; index < all.Length; index++)
        {
            if (all[index].Contains(':')) continue;

            var service = all[index - 1].Split(':')[0];
            all[index] = $"{service}:{all[index]}";
        }

        return new(because, all, resources, when);
    }

    public static Statement[] When(bool needed, params Statement[] statements) => needed ? statements : [];

    public static string Document(params IEnumerable<Statement> statements)
    {
        var timesUsed = new Dictionary<string, int>();
        var json = new List<Dictionary<string, object>>();
        foreach (var statement in statements)
        {
            var sid = UniqueSid(statement.Because, timesUsed);
            json.Add(Json(statement, sid));
        }

        return JsonSerializer.Serialize(new { Version = "2012-10-17", Statement = json }, Options);
    }

    /// <summary>Appends a number to a repeated Sid, because IAM refuses two statements with the same Sid.</summary>
    private static string? UniqueSid(string? reason, Dictionary<string, int> timesUsed)
    {
        if (reason is null) return null;

        var count = timesUsed.GetValueOrDefault(reason) + 1;
        timesUsed[reason] = count;
        return count == 1 ? reason : $"{reason}{count}";
    }

    private static Dictionary<string, object> Json(Statement statement, string? sid)
    {
        var json = new Dictionary<string, object>();
        if (sid is not null) json["Sid"] = sid;
        json["Effect"] = statement.Effect;
        if (statement.Principal is { } principal) json["Principal"] = PrincipalJson(principal.Kind, principal.Value);
        json["Action"] = statement.Actions;
        if (statement.Resources.Length > 0) json["Resource"] = statement.Resources;
        if (statement.Conditions.Length > 0) json["Condition"] = ConditionsByOperator(statement);
        return json;
    }

    private static object PrincipalJson(string kind, string value) =>
        value == "*" ? value : new Dictionary<string, string> { [kind] = value };

    private static Dictionary<string, Dictionary<string, string[]>> ConditionsByOperator(Statement statement)
    {
        var groups = statement.Conditions.GroupBy(condition => condition.Operator);
        return groups.ToDictionary(
            group => group.Key,
            group => group.ToDictionary(condition => condition.Key, condition => condition.Values));
    }
}
