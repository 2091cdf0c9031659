using System.Text.Encodings.Web;
using System.Text.Json;

namespace Quorum.Infra.Components;

/// <summary>One statement of an IAM policy.</summary>
/// <param name="Because">
/// Why the right is needed, or why it cannot be less, in letters and digits: it becomes the Sid, so that the reason is also in the account.
/// </param>
/// <param name="Conditions">All of them must hold.</param>
public sealed record Statement(
    string? Because, string[] Actions, string[] Resources, (string Operator, string Key, string[] Values)[] Conditions)
{
    public string Effect { get; init; } = "Allow";

    /// <summary>Only in policies of roles and of resources.</summary>
    public (string Kind, string Value)? Principal { get; init; }
}

public static class Policy
{
    private static readonly JsonSerializerOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <param name="actions">
    /// Separated by white space. One without a service is of the service before it: <c>ecs:RunTask StopTask</c>.
    /// </param>
    public static Statement Allow(
        string? because, string actions, string[] resources, params (string Operator, string Key, string[] Values)[] when)
    {
        var all = actions.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        for (var index = 1; index < all.Length; index++)
            if (!all[index].Contains(':')) all[index] = $"{all[index - 1].Split(':')[0]}:{all[index]}";
        return new(because, all, resources, when);
    }

    public static Statement[] When(bool needed, params Statement[] statements) => needed ? statements : [];

    public static string Document(params IEnumerable<Statement> statements)
    {
        // IAM refuses a policy in which two statements have the same Sid; two may well have the same reason.
        var reasons = new Dictionary<string, int>();
        var json = statements.Select(statement =>
        {
            if (statement.Because is not { } reason) return Json(statement, null);
            var count = reasons[reason] = reasons.GetValueOrDefault(reason) + 1;
            return Json(statement, count == 1 ? reason : $"{reason}{count}");
        });
        return JsonSerializer.Serialize(new { Version = "2012-10-17", Statement = json }, Options);
    }

    private static Dictionary<string, object> Json(Statement statement, string? sid)
    {
        var json = new Dictionary<string, object>();
        if (sid is not null) json["Sid"] = sid;
        json["Effect"] = statement.Effect;
        if (statement.Principal is var (kind, value))
            json["Principal"] = value == "*" ? value : new Dictionary<string, string> { [kind] = value };
        json["Action"] = statement.Actions;
        if (statement.Resources.Length > 0) json["Resource"] = statement.Resources;
        if (statement.Conditions.Length > 0)
            json["Condition"] = statement.Conditions.GroupBy(condition => condition.Operator)
                .ToDictionary(group => group.Key, group => group.ToDictionary(condition => condition.Key, condition => condition.Values));
        return json;
    }
}
