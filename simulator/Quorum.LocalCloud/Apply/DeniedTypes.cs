namespace Quorum.LocalCloud.Apply;

/// <summary>Simulates a service control policy that denies every action on some types of resources, including reads.</summary>
internal sealed class DeniedTypes
{
    /// <summary>Pulumi's names of the types, such as <c>aws:sns/topic:Topic</c>.</summary>
    public HashSet<string> All { get; } = [];

    /// <summary>The types for which the policy denies only the deletion.</summary>
    public HashSet<string> Deletions { get; } = [];

    /// <summary>Single actions that the policy denies, such as <c>s3:CreateBucket</c>.</summary>
    public HashSet<string> Actions { get; } = [];

    public bool Denies(string verb, string type) => All.Contains(type) || (verb == "Delete" && Deletions.Contains(type));

    /// <summary>Returns the provider's error. The action's name is derived from the type, so it only resembles the real one.</summary>
    public static string ErrorOf(string verb, string type) =>
        $"AccessDenied: {Reason($"{type.Split(':', '/')[1]}:{verb}{ShortNameOf(type)}")}";

    public static string Reason(string action) => $"the caller is not authorized to perform: {action} {CompanyRules.DenialMessage}";

    /// <summary>Returns true for an action that looks a denied type up, such as <c>ec2:DescribeNatGateways</c>.</summary>
    public bool DeniesLookup(string action) => All.Any(type => type switch
    {
        GraphRoles.ProviderType => action == $"iam:{IdentityProviderCalls.GetOperation}",
        GraphTopics.TopicType => action == "sns:ListTagsForResource",
        CloudWatch.AlarmStore.Type => action is "cloudwatch:DescribeAlarms" or "cloudwatch:ListTagsForResource",
        _ => action.EndsWith($":Describe{ShortNameOf(type)}s", StringComparison.Ordinal),
    });

    private static string ShortNameOf(string type) => type.Split(':')[^1];
}
