using System.Text.RegularExpressions;
using Amazon.Runtime;

namespace Quorum.Aws;

/// <summary>The SDK has no credentials to sign a call with.</summary>
/// <remarks>The cause is not attached: the SDK would repeat the call for some causes, such as an assembly that is missing.</remarks>
internal sealed partial class NoCredentialsException(Exception cause) : AmazonClientException(Describe(cause))
{
    /// <summary>The AWS CLI knows kinds of credentials that the SDK does not, such as those of <c>aws login</c>.</summary>
    public static readonly string Export = "if the AWS CLI is logged in, pass its credentials on: " + (OperatingSystem.IsWindows()
        ? "aws configure export-credentials --format powershell | Invoke-Expression"
        : "eval \"$(aws configure export-credentials --format env)\"");

    private const string OfTheChain = "Failed to resolve AWS credentials";

    // What the providers say when nobody has configured them.
    private static readonly string[] NotConfigured =
        ["were not set", "webIdentityTokenFile must be an absolute path", "the \"default\" profile", "instance metadata"];

    private static string Describe(Exception cause)
    {
        var all = cause.Message.StartsWith(OfTheChain, StringComparison.Ordinal)
            ? ProviderLine().Matches(cause.Message).Select(line => line.Groups["reason"].Value)
            : new[] { cause.Message, cause.GetBaseException().Message }.Distinct();
        var reasons = all.Where(reason => !NotConfigured.Any(words => reason.Contains(words, StringComparison.OrdinalIgnoreCase)));
        return string.Join("; ", reasons.Select(reason => reason.ReplaceLineEndings(" ").Trim().TrimEnd('.'))) is { Length: > 0 } said
            ? $"there are no AWS credentials that can be used. The AWS SDK says: {said}"
            : "there are no AWS credentials: none in the environment, in a profile, by web identity or of an instance";
    }

    [GeneratedRegex(@"^Exception \d+ of \d+: (?<reason>.+)", RegexOptions.Multiline)]
    private static partial Regex ProviderLine();
}
