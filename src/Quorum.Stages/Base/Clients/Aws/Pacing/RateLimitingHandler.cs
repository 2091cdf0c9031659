using System.Net;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws.Pacing;

/// <summary>Applies <see cref="AwsRateLimiter"/> to calls that use no SDK client. All such calls are safe to retry.</summary>
internal sealed class RateLimitingHandler(AwsRateLimiter rateLimiter, string service) : DelegatingHandler
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(10);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        for (var retries = 0; ; retries++)
        {
            if (retries > 0) await rateLimiter.WaitBeforeRetryAsync(retries, cancellationToken);

            var recordAttempt = await rateLimiter.WaitForPermitAsync(service, cancellationToken);
            try
            {
                var response = await AttemptAsync(request, cancellationToken);
                var wasThrottled = !response.IsSuccessStatusCode
                    && AwsFailures.IsThrottling(response.StatusCode, await response.Content.ReadAsStringAsync(cancellationToken));
                recordAttempt(wasThrottled);

                var mayBeTransient = wasThrottled || response.StatusCode >= HttpStatusCode.InternalServerError;
                if (!mayBeTransient || !AwsRateLimiter.MayRetry(retries, wasThrottled)) return response;

                response.Dispose();
            }
            catch (HttpRequestException failure) when (MayBeTransient(failure) && AwsRateLimiter.MayRetry(retries, wasThrottled: false))
            {
                // The next iteration retries the request.
            }
        }
    }

    private static bool MayBeTransient(HttpRequestException failure) => failure.HttpRequestError != HttpRequestError.SecureConnectionError;

    private async Task<HttpResponseMessage> AttemptAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(AttemptTimeout, rateLimiter.Clock.Timers());
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        var response = await base.SendAsync(request, limit.Token);
        await response.Content.LoadIntoBufferAsync(limit.Token);
        return response;
    }
}
