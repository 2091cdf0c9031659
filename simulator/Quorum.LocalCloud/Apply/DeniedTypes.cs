namespace Quorum.LocalCloud.Apply;

/// <summary>Simulates a service control policy that denies every action on some types of resources, including reads.</summary>
internal sealed class DeniedTypes
{
    /// <summary>Pulumi's names of the types, such as <c>aws:sns/topic:Topic</c>.</summary>
    public HashSet<string> All { get; } = [];

    /// <summary>The types for which the policy denies only the deletion.</summary>
    public HashSet<string> Deletions { get; } = [];

    public bool Denies(string verb, string type) => All.Contains(type) || (verb == "Delete" && Deletions.Contains(type));

    /// <summary>Returns the provider's error. The action's name is derived from the type, so it only resembles the real one.</summary>
    public static string ErrorOf(string verb, string type) =>
        $"AccessDenied: {Reason($"{type.Split(':', '/')[1]}:{verb}{ShortNameOf(type)}")}";

    public static string Reason(string action) => $"the caller is not authorized to perform: {action} {CompanyRules.DenialMessage}";

    /// <summary>Returns true for an operation that looks a denied type up, such as <c>DescribeNatGateways</c>.</summary>
    public bool DeniesLookup(string operation) => All.Select(ShortNameOf).Any(kind =>
        operation == $"Describe{kind}s"
        || (kind == ShortNameOf(GraphRoles.ProviderType) && operation == IdentityProviderCalls.GetOperation));

    private static string ShortNameOf(string type) => type.Split(':')[^1];
}
