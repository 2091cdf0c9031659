using System.Text.Json;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.LocalCloud.Iam;

namespace Infra.Tests.Policies;

/// <summary>The policies of the graph's roles, evaluated as IAM does.</summary>
internal sealed class RolePolicies(ResourceGraph graph)
{
    /// <summary>Role → its policies, by their names in the graph.</summary>
    public static readonly IReadOnlyDictionary<string, string[]> Of = new Dictionary<string, string[]>
    {
        ["instance"] = ["policy-instance"],
        ["execution"] = ["policy-execution"],
        ["task"] = ["policy-task"],
        ["bastion"] = ["policy-bastion"],
        ["deploy"] = ["policy-deploy", "policy-provision-ec2", "policy-provision-named", "policy-provision-state"],
        ["nightly"] = ["policy-nightly"],
    };

    /// <summary>Of <see cref="Configs.Full"/>.</summary>
    public static readonly Task<RolePolicies> Full = ReadAsync(Configs.Full);

    public static async Task<RolePolicies> ReadAsync(InfraConfig config) => new(await config.GraphAsync());

    /// <param name="context">Condition key and value in turns.</param>
    public bool Allows(string role, string action, string resource, params string[] context) =>
        Allows(role, action, resource, context.Chunk(2).ToDictionary(pair => pair[0], pair => pair[1]));

    public bool Allows(string role, string action, string resource, IReadOnlyDictionary<string, string> context) =>
        PolicyEvaluator.Evaluate(Of[role].Select(name => Document(name)), action, resource, context) == Ruling.Allowed;

    /// <summary>As the policies write them, so that some are patterns.</summary>
    public IReadOnlyList<string> Actions(string role) =>
        [.. Statements(Of[role]).SelectMany(statement => Texts(statement, "Action")).Distinct().Order(StringComparer.Ordinal)];

    public IReadOnlyList<JsonElement> Statements(params string[] policies) =>
    [
        .. policies.SelectMany(name => JsonDocument.Parse(Document(name)).RootElement.GetProperty("Statement").EnumerateArray()),
    ];

    public static bool Denies(JsonElement statement) => statement.GetProperty("Effect").GetString() == "Deny";

    public static string[] Texts(JsonElement statement, string name) =>
        [.. statement.GetProperty(name).EnumerateArray().Select(item => item.GetString()!)];

    private string Document(string policy) => graph.Resources.Single(resource => resource.Name == policy).Text("policy")!;
}
