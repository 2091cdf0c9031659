using System.Text.Json;

namespace Infra.Tests.Policies;

/// <summary>docs/reference/permissions.md lists every IAM action with its reason. The list is generated from the policies.</summary>
public sealed class SecurityDocumentTests
{
    private const string Begin = "<!-- rights: made from infra/, see SecurityDocumentTests -->", End = "<!-- /rights -->";

    /// <summary>Set to 1, the test writes the list instead of comparing it.</summary>
    private const string Write = "QUORUM_ACCEPT";

    internal static readonly string Docs = Path.Combine(Repository(), "docs");

    private static readonly string Document = Path.Combine(Docs, "reference", "permissions.md");

    /// <summary>The text of the column "why". Each line has the form <c>Sid: one sentence</c>.</summary>
    private static readonly string ReasonsFile = Path.Combine(Repository(), "tests", "Infra.Tests", "Data", "permission-reasons.txt");

    [Fact]
    public async Task Rights_OfEveryRole_StandInTheDocumentWithTheirReason()
    {
        var table = Render(await RolePolicies.Full);
        var text = (await File.ReadAllTextAsync(Document)).ReplaceLineEndings("\n");
        var (from, to) = (text.IndexOf(Begin) + Begin.Length, text.IndexOf(End));
        if (Environment.GetEnvironmentVariable(Write) == "1") File.WriteAllText(Document, $"{text[..from]}\n{table}{text[to..]}");
        else Assert.True(text[from..to].Trim() == table.Trim(), $"the rights changed: {Write}=1 and this test write them into {Document}");
    }

    [Fact]
    public async Task Policies_OfTheGraph_AreAllInTheDocument()
    {
        var graph = await Configs.Full.GraphAsync();
        // But for the boundary, which is these once more.
        var made = graph.Resources.Where(resource => resource.Type is "aws:iam/rolePolicy:RolePolicy" or "aws:iam/policy:Policy")
            .Select(policy => policy.Name).Except(["policy-boundary"]);
        Assert.Equal(made.Order(StringComparer.Ordinal), RolePolicies.Of.Values.SelectMany(names => names).Order(StringComparer.Ordinal));
    }

    /// <summary>A statement that several roles have stands once, under all their names.</summary>
    private static string Render(RolePolicies policies)
    {
        var sections = RolePolicies.Of.SelectMany(role => Rows(policies.Statements(role.Value)).Select(row => (Role: role.Key, Row: row)))
            .GroupBy(each => each.Row, each => each.Role)
            .GroupBy(row => string.Join(" and ", row.Distinct()), row => row.Key);
        const string head = "| actions | on | why |\n| --- | --- | --- |\n";
        return string.Concat(sections.Select(rows => $"\n## {rows.Key}\n\n{head}{string.Concat(rows)}"));
    }

    private static IEnumerable<string> Rows(IReadOnlyList<JsonElement> statements)
    {
        var reasons = File.ReadLines(ReasonsFile).Select(line => line.Split(": ", 2)).ToDictionary(parts => parts[0], parts => parts[^1]);
        foreach (var statement in statements)
        {
            var actions = RolePolicies.Texts(statement, "Action");
            var resources = RolePolicies.Texts(statement, "Resource").Select(General);
            if (actions.DistinctBy(action => action.Split(':')[0]).Count() == 1)
                resources = resources.Select(arn => ShortArn.Of(arn, actions[0]));
            var condition = statement.TryGetProperty("Condition", out var given) ? $"; only {General(Conditions(given))}" : "";
            var reason = Sentence(statement.GetProperty("Sid").GetString()!, reasons);
            var denied = RolePolicies.Denies(statement) ? "**denied:** " : "";
            yield return $"| {denied}{ByService(actions)} | {ByKind(resources)}{condition} | {reason} |\n";
        }
    }

    private static string General(string text) => text.Replace(Configs.Full.AccountId, "ACCOUNT").Replace(Configs.Full.Region, "REGION")
        .Replace(Configs.Full.ClusterName, "CLUSTER").Replace("/quorum/dev", "/quorum/STACK");

    // ec2:StartInstances, ec2:StopInstances → ec2: StartInstances, StopInstances
    private static string ByService(string[] actions) => string.Join("; ",
        from action in actions
        group action.Split(':')[1].Replace("*", @"\*") by action.Split(':')[0] into service
        select $"{service.Key}: {string.Join(", ", service)}");

    // role/CLUSTER-task, role/CLUSTER-deploy → role/CLUSTER-{task,deploy}
    private static string ByKind(IEnumerable<string> resources) => string.Join(", ",
        from resource in resources
        group resource by resource.Split('/')[0] into kind
        let first = kind.First()
        let shared = Enumerable.Range(0, first.Length)
            .LastOrDefault(at => at > 0 && first[at - 1] is '/' or '-' && kind.All(each => each.StartsWith(first[..at])))
        select kind.Count() == 1 ? $"`{first}`" : $"`{first[..shared]}{{{string.Join(',', kind.Select(each => each[shared..]))}}}`");

    private static string Code(JsonElement list, string between) =>
        string.Join(between, list.EnumerateArray().Select(item => $"`{item.GetString()}`"));

    private static string Conditions(JsonElement condition) => string.Join(" and ",
        from test in condition.EnumerateObject()
        from key in test.Value.EnumerateObject()
        let values = Code(key.Value, " or ")
        select test.Name == "Null"
            ? $"{key.Name} {(values == "`true`" ? "absent" : "given")}"
            : $"{key.Name} = {values}{(test.Name.EndsWith("IfExists", StringComparison.Ordinal) ? " if given" : "")}");

    // A policy appends a number to a repeated Sid. The numbered statements share the reason of the first one.
    private static string Sentence(string sid, Dictionary<string, string> reasons) =>
        reasons.GetValueOrDefault(sid)
        ?? reasons.GetValueOrDefault(sid.TrimEnd([.. "0123456789"]))
        ?? throw new InvalidOperationException($"The IAM statement {sid} has no reason. Add '{sid}: one sentence' to {ReasonsFile}.");

    private static string Repository()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Quorum.slnx"))) folder = Path.GetDirectoryName(folder)!;
        return folder;
    }
}
