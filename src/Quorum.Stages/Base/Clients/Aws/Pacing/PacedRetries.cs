using Amazon.Runtime;
using Amazon.Runtime.Internal;

namespace Quorum.Base.Clients.Aws.Pacing;

/// <summary>Applies <see cref="AwsRateLimiter"/> to an SDK client. The SDK still decides which failures to retry.</summary>
internal sealed class PacedRetries(AwsRateLimiter rateLimiter) : PipelineHandler
{
    public static void AddTo(RuntimePipeline pipeline, IClientConfig config, AwsRateLimiter rateLimiter)
    {
        pipeline.ReplaceHandler<RetryHandler>(new RetryHandler(new PacedRetryPolicy(config, rateLimiter)));
        pipeline.AddHandlerAfter<RetryHandler>(new PacedRetries(rateLimiter));
    }

    public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        var call = executionContext.RequestContext;
        var recordAttempt = await rateLimiter.WaitForPermitAsync(call.OriginalRequest.GetType().FullName!, call.CancellationToken);
        var wasThrottled = false;
        try
        {
            return await base.InvokeAsync<T>(executionContext);
        }
        catch (AmazonServiceException failure) when (AwsFailures.IsThrottling(failure))
        {
            wasThrottled = true;
            throw;
        }
        finally
        {
            call.ContextAttributes[nameof(PacedRetries)] = wasThrottled;
            recordAttempt(wasThrottled);
        }
    }

    private sealed class PacedRetryPolicy(IClientConfig config, AwsRateLimiter rateLimiter) : StandardRetryPolicy(config)
    {
        public override bool IsThrottlingError(Exception exception) =>
            exception is AmazonServiceException failure && AwsFailures.IsThrottling(failure);

        public override bool RetryLimitReached(IExecutionContext executionContext)
        {
            var call = executionContext.RequestContext;
            return !AwsRateLimiter.MayRetry(
                call.Retries, call.ContextAttributes.TryGetValue(nameof(PacedRetries), out var wasThrottled) && wasThrottled is true);
        }

        /// <summary>Bypasses the SDK's process-wide retry quota, which a long roll would exhaust.</summary>
        public override bool OnRetry(IExecutionContext executionContext, bool bypassAcquireCapacity, bool isThrottlingError) => true;

        public override Task WaitBeforeRetryAsync(IExecutionContext executionContext) =>
            rateLimiter.WaitBeforeRetryAsync(executionContext.RequestContext.Retries, executionContext.RequestContext.CancellationToken);
    }
}
