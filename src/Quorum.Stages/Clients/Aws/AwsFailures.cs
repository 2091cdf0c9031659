using System.Net;
using Amazon.Runtime;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Clients.Aws;

/// <summary>Classifies failures of AWS clients: those that may pass when the call is repeated, and those that will not.</summary>
internal static class AwsFailures
{
    /// <summary>With the last one, somebody else writes the same parameter at this moment.</summary>
    private static readonly string[] Throttling =
    [
        "Throttl", "TooManyRequests", "RequestLimitExceeded", "LimitExceeded.Rate", "SlowDown", "PriorRequestNotComplete", "TooManyUpdates",
    ];

    private static readonly string[] OutOfOrder = ["ServerException", "ServiceUnavailable", "InternalFailure", "InternalServerError"];

    private static readonly string[] InvalidRequest = ["Validation", "InvalidParameter", "InvalidInput", "Malformed"];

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
            // Only the service's message, never the request, which may hold a secret.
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

    /// <summary>Runs some calls; a classified failure of one becomes what a person can act on.</summary>
    /// <param name="what">What could not be done.</param>
    /// <param name="rights">The calls that were needed, as a policy names them.</param>
    /// <exception cref="StageException">A call failed.</exception>
    public static async Task<T> Explain<T>(string what, string rights, Func<Task<T>> calls)
    {
        try
        {
            return await calls();
        }
        catch (Exception e) when (e is TransientPortException or RefusedPortException)
        {
            throw new StageException($"{what}: {e.Message}", WayOut(e, rights), e);
        }
    }

    /// <summary>Runs some calls whose answer nothing depends on.</summary>
    /// <returns>What <paramref name="otherwise"/> makes of a classified failure.</returns>
    public static async Task<T> OrElse<T>(Func<Exception, T> otherwise, Func<Task<T>> calls)
    {
        try
        {
            return await calls();
        }
        catch (Exception e) when (e is TransientPortException or RefusedPortException)
        {
            return otherwise(e);
        }
    }

    /// <summary>What to do about a classified failure. Mentions rights only when the service refused the call.</summary>
    /// <param name="rights">The calls that were needed, as a policy names them.</param>
    public static string WayOut(Exception classified, string rights) => classified switch
    {
        RefusedPortException { InnerException: AmazonServiceException failure } when HasAny(failure.ErrorCode, InvalidRequest) =>
            "AWS rejected the request as invalid: fix what its message describes and run again; the command continues where it stopped",
        RefusedPortException => $"check the role's permissions ({rights}) and run again: the command continues where it stopped",
        { InnerException: AmazonServiceException failure } when IsThrottling(failure) =>
            "AWS limits these calls for the whole account: run again when other tools are less busy; Quorum continues where it stopped",
        _ => "AWS did not respond in time: check the network (for the embedded AWS, check .nuke/temp/local/PROFILE/log.txt) and run "
            + "again: the command continues where it stopped",
    };

    /// <summary>AWS has not carried the call out, because too many like it came.</summary>
    public static bool IsThrottling(AmazonServiceException e) => IsThrottling(e.StatusCode, e.ErrorCode);

    /// <param name="error">The error's code, or an answer that has it.</param>
    public static bool IsThrottling(HttpStatusCode status, string? error) =>
        status == HttpStatusCode.TooManyRequests || HasAny(error, Throttling);

    /// <summary>Whether asking again may help: the service throttles, is out of order, or is not consistent yet.</summary>
    public static bool IsTransient(AmazonServiceException e) =>
        e.StatusCode == 0
        || (int)e.StatusCode >= (int)HttpStatusCode.InternalServerError
        || e.StatusCode is HttpStatusCode.RequestTimeout
        || IsThrottling(e)
        || HasAny(e.ErrorCode, OutOfOrder)
        // A service that was just created or deleted may not be visible everywhere yet.
        || e.ErrorCode is "ServiceNotFoundException" or "ServiceNotActiveException";

    private static bool HasAny(string? text, string[] marks) =>
        text is not null && Array.Exists(marks, mark => text.Contains(mark, StringComparison.OrdinalIgnoreCase));
}
