using Amazon.Runtime;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Roll;

namespace Quorum.Pipeline;

/// <summary>Failures that come from who runs the build. Trying again does not help.</summary>
public static class MissingAccess
{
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
    internal static StageException? ToAws(Exception? error) => error switch
    {
        // A roll that ended must say in which state it left the cluster.
        null or RollEndedException => null,
        NoCredentialsException => LogIn($"AWS was not called: {error.Message}.", error),
        AmazonServiceException { ErrorCode: "ExpiredToken" or "ExpiredTokenException" } =>
            LogIn("The AWS credentials have expired.", error),
        _ => ToAws(error.InnerException),
    };

    private static StageException LogIn(string what, Exception cause)
    {
        Remedy remedy = $"log in with aws sso login, or set AWS_PROFILE or AWS_ACCESS_KEY_ID\n"
            + $"{NoCredentialsException.Export}\n"
            + $"then: {Advice.Again}";
        return new(what, remedy, cause);
    }
}
