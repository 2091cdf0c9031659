using Amazon.Runtime;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Roll;

namespace Quorum.Pipeline;

/// <summary>Failures that come from who runs the build. Trying again does not help.</summary>
public static class MissingAccess
{
    private static readonly string[] Expired = ["ExpiredToken", "ExpiredTokenException"];

    private static bool IsJob => Invocation.Current is { IsJob: true };

    public static StageException ToFile(UnauthorizedAccessException denied)
    {
        var message = $"The user {Environment.UserName} may not use a file, "
            + $"probably because another user has run the build here. {denied.Message}";

        Remedy remedy = "run the build as that user, or in a clone of your own";
        if (!OperatingSystem.IsWindows())
            remedy = remedy.Then("or, if the checkout is yours, run in its root: sudo chown -R \"$(id -u)\" .");

        return new(message, remedy, denied);
    }

    /// <returns>Null unless the error, or one of its causes, is that credentials are missing or have expired.</returns>
    internal static StageException? ToAws(Exception error) => ByItsCause(error) ?? ByItsText(error);

    private static StageException? ByItsCause(Exception? error) => error switch
    {
        // A roll that ended must say in which state it left the cluster.
        null or RollEndedException => null,
        NoCredentialsException => new($"AWS was not called: {error.Message}.", GetCredentials(), error),
        AmazonServiceException { ErrorCode: var code } when Expired.Contains(code) =>
            new("The AWS credentials have expired.", RenewCredentials(), error),
        _ => ByItsCause(error.InnerException),
    };

    /// <summary>
    /// A roll, a check and Pulumi only quote AWS's answer, and then blame a right. What they say of the cluster stays.
    /// </summary>
    private static StageException? ByItsText(Exception error)
    {
        if (error is not StageException { Message: var text }) return null;

        var hasExpired = Expired.Any(code => text.Contains($"{code}: ", StringComparison.Ordinal));
        if (hasExpired) return new(text, RenewCredentials(), error);

        return text.Contains(NoCredentialsException.Words, StringComparison.Ordinal) ? new(text, GetCredentials(), error) : null;
    }

    private static Remedy GetCredentials()
    {
        if (!IsJob) return LogIn();

        return $"let the job assume its role before this step, as the action aws-role does; that needs id-token: write\n"
            + $"{Advice.Docs("getting-to-aws")} names the variables of each GitHub environment";
    }

    private static Remedy RenewCredentials()
    {
        if (!IsJob) return LogIn();

        return "run the job again (Re-run failed jobs): it gets new credentials, and continues where this one stopped\n"
            + "if the work itself takes longer than they last, raise the input seconds of the step aws-role";
    }

    private static Remedy LogIn() =>
        $"log in with aws sso login, or set AWS_PROFILE or AWS_ACCESS_KEY_ID\n"
        + $"{NoCredentialsException.Export}\n"
        + $"then: {Advice.Again}";
}
