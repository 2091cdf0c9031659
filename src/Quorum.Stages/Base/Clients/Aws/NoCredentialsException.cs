using System.Text.RegularExpressions;
using Amazon.Runtime;

namespace Quorum.Base.Clients.Aws;

/// <summary>The SDK has no credentials to sign a call with.</summary>
/// <remarks>
/// No inner exception is attached, because some inner exceptions, such as a missing assembly, would make the SDK retry the call.
/// </remarks>
internal sealed partial class NoCredentialsException(Exception cause) : AmazonClientException(Describe(cause))
{
    private const string MessagePrefix = "there are no AWS credentials";

    private const string ChainFailurePrefix = "Failed to resolve AWS credentials";

    // The SDK's credential providers use these phrases when they are not configured.
    private static readonly string[] NotConfiguredPhrases =
    [
        "were not set",
        "webIdentityTokenFile must be an absolute path",
        "the \"default\" profile",
        "instance metadata",
    ];

    /// <summary>Returns true if a text quotes this exception's message, for errors that keep only the text of their cause.</summary>
    public static bool IsQuotedIn(string text) => text.Contains(MessagePrefix, StringComparison.Ordinal);

    private static string Describe(Exception cause)
    {
        // A credential process's own error has its standard error. The inner errors quote its output, which holds the secret key.
        var reasons = ProcessErrorIn(cause) is { } process
            ? [process.Message]
            : ReasonsOf(cause).Where(reason => !MeansNotConfigured(reason));
        var details = string.Join("; ", reasons.Select(reason => reason.ReplaceLineEndings(" ").Trim().TrimEnd('.')));

        return details.Length > 0
            ? $"{MessagePrefix} that can be used. The AWS SDK says: {details}"
            : $"{MessagePrefix}. The AWS SDK checked the environment, the AWS profile, web identity and the instance metadata";
    }

    private static Exception? ProcessErrorIn(Exception? error) =>
        error is null or ProcessAWSCredentialException ? error : ProcessErrorIn(error.InnerException);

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
