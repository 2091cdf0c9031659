namespace Infra.Tests.Policies;

/// <summary>The pages leave out the usual beginning of an ARN: that of the action's own service, in this account and region.</summary>
internal static class ShortArn
{
    public static string Of(string arn, string action)
    {
        var rest = arn.StartsWith(Beginning(action), StringComparison.Ordinal) ? arn[Beginning(action).Length..] : arn;
        return rest == "*" ? arn : rest;
    }

    public static string Whole(string written, string action) =>
        written == "*" || written.StartsWith("arn:", StringComparison.Ordinal) ? written : Beginning(action) + written;

    private static string Beginning(string action) => action.Split(':')[0] switch
    {
        "s3" => "arn:aws:s3:::",
        "iam" => "arn:aws:iam::ACCOUNT:",
        var service => $"arn:aws:{service}:REGION:ACCOUNT:",
    };
}
