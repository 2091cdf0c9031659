namespace Infra.Tests.Policies;

/// <summary>
/// Converts ARNs to and from the documentation's short form, which omits the prefix with the action's service, the region and the account.
/// </summary>
internal static class ShortArn
{
    public static string Of(string arn, string action)
    {
        var rest = arn.StartsWith(PrefixOf(action), StringComparison.Ordinal) ? arn[PrefixOf(action).Length..] : arn;
        return rest == "*" ? arn : rest;
    }

    public static string Expand(string shortArn, string action) =>
        shortArn == "*" || shortArn.StartsWith("arn:", StringComparison.Ordinal) ? shortArn : PrefixOf(action) + shortArn;

    private static string PrefixOf(string action) => action.Split(':')[0] switch
    {
        "s3" => "arn:aws:s3:::",
        "iam" => "arn:aws:iam::ACCOUNT:",
        var service => $"arn:aws:{service}:REGION:ACCOUNT:",
    };
}
