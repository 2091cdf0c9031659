using System.Text.RegularExpressions;
using Amazon.Runtime;
using Quorum.Foundation;

namespace Quorum.Clients.Aws;

/// <summary>The SDK has no credentials to sign a call with.</summary>
/// <remarks>
/// No inner exception is attached, because some inner exceptions, such as a missing assembly, would make the SDK retry the call.
/// </remarks>
internal sealed partial class NoCredentialsException(Exception cause) : AmazonClientException(Describe(cause))
{
    private const string MessagePrefix = "there are no AWS credentials";

    /// <summary>
    /// Advice to export the AWS CLI's credentials. The CLI supports sources that the SDK does not, such as <c>aws login</c>.
    /// </summary>
    public static string ExportAdvice => $"if the AWS CLI is logged in, export its credentials: {ExportCommand}";

    private const string ChainFailurePrefix = "Failed to resolve AWS credentials";

    // The SDK's credential providers use these phrases when they are not configured.
    private static readonly string[] NotConfiguredPhrases =
    [
        "were not set",
        "webIdentityTokenFile must be an absolute path",
        "the \"default\" profile",
        "instance metadata",
    ];

    private static ShellCommand ExportCommand => ShellCommand.ForEachShell(
        posix: "eval \"$(aws configure export-credentials --format env)\"",
        powerShell: "aws configure export-credentials --format powershell | Invoke-Expression",
        cmd: "for /f \"delims=\" %c in ('aws configure export-credentials --format windows-cmd') do @%c");

    /// <summary>Returns true if a text quotes this exception's message, for errors that keep only the text of their cause.</summary>
    public static bool IsQuotedIn(string text) => text.Contains(MessagePrefix, StringComparison.Ordinal);

    private static string Describe(Exception cause)
    {
        var reasons = ReasonsOf(cause)
            .Where(reason => !MeansNotConfigured(reason))
            .Select(reason => reason.ReplaceLineEndings(" ").Trim().TrimEnd('.'));
        var details = string.Join("; ", reasons);

        return details.Length > 0
            ? $"{MessagePrefix} that can be used. The AWS SDK says: {details}"
            : $"{MessagePrefix}. The AWS SDK checked the environment, the AWS profile, web identity and the instance metadata";
    }

    private static IEnumerable<string> ReasonsOf(Exception cause)
    {
        if (cause.Message.StartsWith(ChainFailurePrefix, StringComparison.Ordinal))
            return ProviderLine().Matches(cause.Message).Select(line => line.Groups["reason"].Value);

        return new[] { cause.Message, cause.GetBaseException().Message }.Distinct();
    }

    private static bool MeansNotConfigured(string reason) =>
        NotConfiguredPhrases.Any(phrase => reason.Contains(phrase, StringComparison.OrdinalIgnoreCase));

    [GeneratedRegex(@"^Exception \d+ of \d+: (?<reason>.+)", RegexOptions.Multiline)]
    private static partial Regex ProviderLine();
}
