namespace Quorum.LocalCloud.Apply;

/// <summary>Simulates a service control policy that denies every action on some types of resources, including reads.</summary>
internal sealed class DeniedTypes
{
    /// <summary>Pulumi's names of the types, such as <c>aws:sns/topic:Topic</c>.</summary>
    public HashSet<string> All { get; } = [];

    /// <summary>Returns the provider's error. The action's name is derived from the type, so it only resembles the real one.</summary>
    public static string ErrorOf(string verb, string type) =>
        $"AccessDenied: {Reason($"{type.Split(':', '/')[1]}:{verb}{KindOf(type)}")}";

    public static string Reason(string action) => $"the caller is not authorized to perform: {action} {CompanyRules.Denial}";

    /// <summary>Returns true for an operation that looks a denied type up, such as <c>DescribeNatGateways</c>.</summary>
    public bool Covers(string operation) => All.Select(KindOf).Any(kind =>
        operation == $"Describe{kind}s" || (kind == KindOf(GraphRoles.ProviderType) && operation == IdentityProviderCalls.Get));

    private static string KindOf(string type) => type.Split(':')[^1];
}
