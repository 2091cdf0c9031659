using System.Text.RegularExpressions;

namespace Quorum.Base.Stack.Graph;

/// <summary>Finds policies that exceed AWS's size limits, which would make an update fail halfway.</summary>
internal static partial class PolicySizes
{
    private const string InlinePolicy = "aws:iam/rolePolicy:RolePolicy";

    /// <summary>The length of a KMS key id (a UUID), which is the longest id that a policy can refer to.</summary>
    private const int MaxIdLength = 36;

    private static readonly PolicyKind[] Kinds =
    [
        new("aws:iam/policy:Policy", "policy", 6144, "a managed policy"),
        new(InlinePolicy, "policy", 10_240, "the inline policies of one role"),
        new(
            "aws:iam/role:Role", "assumeRolePolicy", 2048, "a trust policy, unless the account's quota was raised"),
        new("aws:kms/key:Key", "policy", 32_768, "a key's policy"),
        new("aws:s3/bucketPolicy:BucketPolicy", "policy", 20_480, "a bucket's policy"),
        new("aws:sns/topic:Topic", "policy", 30_720, "a topic's policy"),
    ];

    /// <summary>
    /// The lengths of real AWS ids. Policies are measured before deployment, when they still contain shorter placeholder ids.
    /// </summary>
    private static readonly Dictionary<string, int> IdLengths = new()
    {
        ["aws:ec2/vpc:Vpc"] = "vpc-0123456789abcdef0".Length,
        ["aws:ec2/subnet:Subnet"] = "subnet-0123456789abcdef0".Length,
        ["aws:route53/zone:Zone"] = "Z0123456789ABCDEFGHIJ".Length,
    };

    public static IEnumerable<(GraphResource Resource, string Problem)> FindOversized(ResourceGraph graph)
    {
        var realIdLengths = new Dictionary<string, int>();
        foreach (var resource in graph.Resources.Where(each => each is { Custom: true, Id: not null }))
            realIdLengths[resource.Id!] = IdLengths.GetValueOrDefault(resource.Type, MaxIdLength);

        foreach (var kind in Kinds)
            foreach (var limitGroup in graph.OfType(kind.Type).GroupBy(LimitScopeOf))
            {
                var length = limitGroup.Sum(resource => Length(resource.Text(kind.Input) ?? "", realIdLengths));
                if (length <= kind.Limit) continue;

                var problem = $"has too much policy text: {length} characters, but AWS accepts only {kind.Limit} for {kind.Name}";
                yield return (limitGroup.First(), problem);
            }
    }

    private static string? LimitScopeOf(GraphResource resource) =>
        resource.Type == InlinePolicy ? resource.Text("role") : resource.Urn;

    // IAM does not count white space.
    private static int Length(string policy, Dictionary<string, int> realIdLengths)
    {
        var textLength = policy.Count(character => !char.IsWhiteSpace(character));
        var extraIdLength = WordPattern.Matches(policy)
            .Sum(word => realIdLengths.GetValueOrDefault(word.Value, word.Length) - word.Length);
        return textLength + extraIdLength;
    }

    [GeneratedRegex(@"[\w-]+")]
    private static partial Regex WordPattern { get; }

    /// <param name="Input">The input that contains the policy document.</param>
    /// <param name="Limit">The maximum number of characters that AWS accepts.</param>
    private sealed record PolicyKind(string Type, string Input, int Limit, string Name);
}
