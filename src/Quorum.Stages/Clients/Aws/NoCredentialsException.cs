using System.Text.RegularExpressions;
using Amazon.Runtime;

namespace Quorum.Clients.Aws;

/// <summary>The SDK has no credentials to sign a call with.</summary>
/// <remarks>
/// The cause is not attached, because the SDK would repeat the call for some causes, such as a missing assembly.
/// </remarks>
internal sealed partial class NoCredentialsException(Exception cause) : AmazonClientException(Describe(cause))
{
    /// <summary>Each message begins so. A check keeps only the message.</summary>
    public const string Words = "there are no AWS credentials";

    /// <summary>The AWS CLI knows kinds of credentials that the SDK does not, such as <c>aws login</c>'s.</summary>
    public static readonly string Export = $"if the AWS CLI is logged in, pass its credentials on: {ExportCommand}";

    private const string ChainFailure = "Failed to resolve AWS credentials";

    // The providers say this when nobody has configured them.
    private static readonly string[] NotConfigured =
    [
        "were not set",
        "webIdentityTokenFile must be an absolute path",
        "the \"default\" profile",
        "instance metadata",
    ];

    private static string ExportCommand => OperatingSystem.IsWindows()
        ? "aws configure export-credentials --format powershell | Invoke-Expression"
        : "eval \"$(aws configure export-credentials --format env)\"";

    private static string Describe(Exception cause)
    {
        var reasons = ReasonsOf(cause)
            .Where(reason => !MeansNotConfigured(reason))
            .Select(reason => reason.ReplaceLineEndings(" ").Trim().TrimEnd('.'));
        var said = string.Join("; ", reasons);

        return said.Length > 0
            ? $"{Words} that can be used. The AWS SDK says: {said}"
            : $"{Words}: none in the environment, in a profile, by web identity or of an instance";
    }

    private static IEnumerable<string> ReasonsOf(Exception cause)
    {
        if (cause.Message.StartsWith(ChainFailure, StringComparison.Ordinal))
            return ProviderLine().Matches(cause.Message).Select(line => line.Groups["reason"].Value);

        return new[] { cause.Message, cause.GetBaseException().Message }.Distinct();
    }

    private static bool MeansNotConfigured(string reason) =>
        NotConfigured.Any(words => reason.Contains(words, StringComparison.OrdinalIgnoreCase));

    [GeneratedRegex(@"^Exception \d+ of \d+: (?<reason>.+)", RegexOptions.Multiline)]
    private static partial Regex ProviderLine();
}
