using System.Net;
using Amazon.Runtime;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Clients.Aws;

/// <summary>Classifies failed AWS calls as transient (a retry may succeed) or permanent.</summary>
internal static class AwsFailures
{
    /// <summary>The error codes that count as throttling. TooManyUpdates means concurrent writes to one SSM parameter.</summary>
    private static readonly string[] ThrottlingCodes =
    [
        "Throttl", "TooManyRequests", "RequestLimitExceeded", "LimitExceeded.Rate", "SlowDown", "PriorRequestNotComplete", "TooManyUpdates",
    ];

    private static readonly string[] ServerErrorCodes = ["ServerException", "ServiceUnavailable", "InternalFailure", "InternalServerError"];

    private static readonly string[] InvalidRequestCodes = ["Validation", "InvalidParameter", "InvalidInput", "Malformed"];

    /// <summary>
    /// Runs a call and turns its failures into <see cref="TransientPortException"/> or <see cref="RefusedPortException"/>.
    /// </summary>
    public static async Task<T> Classify<T>(string what, Func<Task<T>> call, CancellationToken cancellation)
    {
        try
        {
            return await call();
        }
        catch (AmazonServiceException e)
        {
            // Leave the request out of the error message, because the request may contain a secret.
            var text = $"{what}: {e.ErrorCode ?? e.GetType().Name}: {e.Message}";
            throw IsTransient(e) ? new TransientPortException(text, e) : new RefusedPortException(text, e);
        }
        catch (Exception e) when (e is AmazonClientException or HttpRequestException or IOException)
        {
            throw new TransientPortException($"{what}: {e.Message}", e);
        }
        catch (OperationCanceledException e) when (!cancellation.IsCancellationRequested)
        {
            throw new TransientPortException($"{what}: the request timed out", e);
        }
    }

    /// <summary>Runs AWS calls. If a call fails, throws an error with advice for the user.</summary>
    /// <param name="what">The start of the error message, such as "The slots' tasks could not be read".</param>
    /// <param name="permissions">The IAM actions that the calls need, such as <c>ecs:ListTasks</c>.</param>
    /// <exception cref="StageException">A call failed.</exception>
    public static async Task<T> Explain<T>(string what, string permissions, Func<Task<T>> calls)
    {
        try
        {
            return await calls();
        }
        catch (Exception e) when (e.IsPortFailure)
        {
            throw new StageException($"{what}: {e.Message}", WayOut(e, permissions), e);
        }
    }

    /// <summary>Runs AWS calls that are allowed to fail.</summary>
    /// <returns>The result of the calls, or the result of <paramref name="otherwise"/> if a call fails.</returns>
    public static async Task<T> OrElse<T>(Func<Exception, T> otherwise, Func<Task<T>> calls)
    {
        try
        {
            return await calls();
        }
        catch (Exception e) when (e.IsPortFailure)
        {
            return otherwise(e);
        }
    }

    /// <summary>Returns advice for a failed AWS call. The advice mentions permissions only if AWS refused the call.</summary>
    /// <param name="permissions">The IAM actions that the call needs, such as <c>ecs:ListTasks</c>.</param>
    public static string WayOut(Exception classified, string permissions) => classified switch
    {
        RefusedPortException { InnerException: AmazonServiceException failure } when ContainsAny(failure.ErrorCode, InvalidRequestCodes) =>
            "AWS rejected the request as invalid: fix what its message describes and run again; the command continues where it stopped",
        RefusedPortException => $"check the role's permissions ({permissions}) and run again: the command continues where it stopped",
        { InnerException: AmazonServiceException failure } when IsThrottling(failure) =>
            "AWS limits these calls for the whole account: run again when other tools are less busy; Quorum continues where it stopped",
        _ => "the failure may be temporary: run again, and the command continues where it stopped. If it fails again, "
            + "check the network and any proxy (for a local cluster, read log.txt in its folder under .nuke/temp/local)",
    };

    /// <summary>Returns true if AWS rejected the call because of a rate limit. Such a call had no effect.</summary>
    public static bool IsThrottling(AmazonServiceException e) => IsThrottling(e.StatusCode, e.ErrorCode);

    /// <param name="error">The AWS error code, or a response body that contains the code.</param>
    public static bool IsThrottling(HttpStatusCode status, string? error) =>
        status == HttpStatusCode.TooManyRequests || ContainsAny(error, ThrottlingCodes);

    /// <summary>Returns true if a retry may succeed: the cause is throttling, an outage or eventual consistency.</summary>
    public static bool IsTransient(AmazonServiceException e) =>
        e.StatusCode == 0
        || (int)e.StatusCode >= (int)HttpStatusCode.InternalServerError
        || e.StatusCode is HttpStatusCode.RequestTimeout
        || IsThrottling(e)
        || ContainsAny(e.ErrorCode, ServerErrorCodes)
        // ECS is eventually consistent, so these errors can occur just after an ECS service is created or deleted.
        || e.ErrorCode is "ServiceNotFoundException" or "ServiceNotActiveException";

    private static bool ContainsAny(string? text, string[] phrases) =>
        text is not null && Array.Exists(phrases, phrase => text.Contains(phrase, StringComparison.OrdinalIgnoreCase));
}
