using System.Net;
using Quorum.Foundation;

namespace Quorum.Clients.Aws.Pacing;

/// <summary>Applies <see cref="AwsRateLimiter"/> to calls that use no SDK client. All such calls are safe to retry.</summary>
internal sealed class PacedHandler(AwsRateLimiter pace, string service) : DelegatingHandler
{
    private static readonly TimeSpan AttemptLimit = TimeSpan.FromSeconds(10);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        for (var repeats = 0; ; repeats++)
        {
            if (repeats > 0) await AwsRateLimiter.PauseAsync(repeats, cancellationToken);

            var note = await pace.TurnAsync(service, cancellationToken);
            try
            {
                var response = await AttemptAsync(request, cancellationToken);
                var wasThrottled = !response.IsSuccessStatusCode
                    && AwsFailures.IsThrottling(response.StatusCode, await response.Content.ReadAsStringAsync(cancellationToken));
                note(wasThrottled);

                var mayBeTransient = wasThrottled || response.StatusCode >= HttpStatusCode.InternalServerError;
                if (!mayBeTransient || !AwsRateLimiter.MayRepeat(repeats, wasThrottled)) return response;

                response.Dispose();
            }
            catch (HttpRequestException lost) when (MayBeTransient(lost) && AwsRateLimiter.MayRepeat(repeats, wasThrottled: false))
            {
                // The next iteration retries the request.
            }
        }
    }

    private static bool MayBeTransient(HttpRequestException failure) => failure.HttpRequestError != HttpRequestError.SecureConnectionError;

    private async Task<HttpResponseMessage> AttemptAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(AttemptLimit, HttpTransport.Clock.Timers());
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        var response = await base.SendAsync(request, limit.Token);
        await response.Content.LoadIntoBufferAsync(limit.Token);
        return response;
    }
}
