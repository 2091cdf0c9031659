using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>Explains failures caused by the user's file permissions or AWS credentials. A retry does not fix them.</summary>
internal static class MissingAccess
{
    private static readonly string[] ExpiredTokenCodes = ["ExpiredToken", "ExpiredTokenException"];

    private static bool IsCiJob => Invocation.Current is { IsGitHubJob: true };

    public static StageException ToFile(UnauthorizedAccessException denied)
    {
        var message = $"The user {Environment.UserName} has no permission to access a file, "
            + $"probably because another user has run the build here. {denied.Message}";

        var takeOwnership = ShellCommand.ForBashOnly("sudo chown -R \"$(id -u)\" .");
        Remedy remedy = "run the build as that user, or in a clone of your own";
        if (!OperatingSystem.IsWindows())
            remedy = remedy.Then($"or, if the checkout is yours, run in its root: {takeOwnership}");

        return new(message, remedy, denied);
    }

    /// <returns>Null unless the error or an inner error reports missing or expired credentials.</returns>
    internal static StageException? ExplainAwsError(Exception error) => FromExceptionType(error) ?? FromMessage(error);

    /// <summary>Returns true if an error's text says that the run's credentials have expired, or could not be renewed.</summary>
    internal static bool QuotesEndedSession(string text) => QuotesExpiry(text) || NoCredentialsException.IsQuotedIn(text);

    private static bool QuotesExpiry(string text) => ExpiredTokenCodes.Any(code => text.Contains($"{code}: ", StringComparison.Ordinal));

    private static StageException? FromExceptionType(Exception? error) => error switch
    {
        // Never replace a failed roll's error with a general message about credentials. The user needs the original, which reports the
        // state in which the roll left the cluster.
        null or RollEndedException => null,
        NoCredentialsException => new($"AWS was not called: {error.Message}.", MissingCredentialsRemedy(), error),
        AmazonServiceException { ErrorCode: var code } when ExpiredTokenCodes.Contains(code) =>
            new("The AWS credentials have expired.", ExpiredCredentialsRemedy(), error),
        _ => FromExceptionType(error.InnerException),
    };

    /// <summary>
    /// Searches an error's message for signs of missing or expired AWS credentials. Some errors, such as Pulumi's, contain AWS's response
    /// only as text. On a match, returns the same message with advice on how to get credentials.
    /// </summary>
    private static StageException? FromMessage(Exception error)
    {
        if (error is not StageException { Message: var text }) return null;

        if (QuotesExpiry(text)) return new(text, ExpiredCredentialsRemedy(), error);

        return NoCredentialsException.IsQuotedIn(text) ? new(text, MissingCredentialsRemedy(), error) : null;
    }

    private static Remedy MissingCredentialsRemedy()
    {
        if (!IsCiJob) return LoginRemedy();

        return $"make the job assume its role before this step, for example with the action aws-role, which needs id-token: write\n"
            + $"for the variables that each GitHub environment needs, see {Advice.Docs("getting-to-aws")}";
    }

    private static Remedy ExpiredCredentialsRemedy()
    {
        if (!IsCiJob) return LoginRemedy();

        return "run the job again (Re-run failed jobs): it gets new credentials, and continues where this one stopped\n"
            + "if the job takes longer than its credentials are valid, raise the \"seconds\" input of the step aws-role";
    }

    private static Remedy LoginRemedy()
    {
        var hasExported = !string.IsNullOrEmpty(RunEnvironment.Get("AWS_SESSION_TOKEN"));
        return Remedy.Join(
        [
            hasExported ? CredentialAdvice.ForExportedCredentials : Remedy.None,
            $"log in with {ShellCommand.Of("aws sso login")}, or set AWS_PROFILE or AWS_ACCESS_KEY_ID",
            $"or, {CredentialAdvice.ForAwsLogin}",
            $"then: {Advice.Rerun}",
        ]);
    }
}
