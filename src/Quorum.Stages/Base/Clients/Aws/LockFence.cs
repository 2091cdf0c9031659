using System.Net;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Internet;

namespace Quorum.Base.Clients.Aws;

/// <summary>Called once before each AWS call that changes a service or an instance.</summary>
/// <returns>A check that throws if the run's lock on the cluster may have expired. Null if the run holds no lock.</returns>
internal delegate Task<Action?> CallPermit();

/// <summary>
/// Prevents a run from changing services and instances after it may have lost the lock, because ECS and EC2 do not check the lock. Each SDK
/// attempt is checked after it has connected, just before the request body is written.
/// </summary>
internal sealed class LockFence(CallPermit getLockCheck) : PipelineHandler
{
    /// <summary>
    /// Holds the function that verifies that this run still has the cluster's lock. The AWS SDK's HTTP client reads it from here, so that
    /// it can call the function at the last moment before it sends a request.
    /// </summary>
    private static readonly AsyncLocal<Action?> CurrentLockCheck = new();

    /// <summary>
    /// Adds the lock check to a client. The client's configuration must also use
    /// <see cref="CheckingClientFactory"/> as its HTTP client factory.
    /// </summary>
    public static void AddTo(RuntimePipeline pipeline, CallPermit getLockCheck) =>
        pipeline.AddHandlerBefore<RetryHandler>(new LockFence(getLockCheck));

    public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        var onlyReads = AwsChanges.OnlyReads(executionContext.RequestContext.OriginalRequest);
        CurrentLockCheck.Value = onlyReads ? null : await getLockCheck();
        return await base.InvokeAsync<T>(executionContext);
    }

    /// <summary>Creates HTTP clients that behave like the SDK's own, but also check the lock.</summary>
    internal sealed class CheckingClientFactory : SdkHttp
    {
        public override string GetConfigUniqueString(IClientConfig clientConfig) =>
            $"{base.GetConfigUniqueString(clientConfig)} {HttpTransport.TestOverride is null}";

        protected override HttpMessageHandler WrapHandler(HttpMessageHandler innerHandler) =>
            new CheckingHandler(() => CurrentLockCheck.Value) { InnerHandler = HttpTransport.CreateHandler(innerHandler) };
    }

    /// <summary>Wraps the handler of a non-SDK client so that it checks the lock before each attempt.</summary>
    public static HttpMessageHandler WithLockCheck(Action check, HttpMessageHandler innerHandler) =>
        new CheckingHandler(() => check) { InnerHandler = innerHandler };

    private sealed class CheckingHandler(Func<Action?> currentLockCheck) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var check = currentLockCheck();
            if (check is not null && request.Content is { } content)
            {
                request.Content = new CheckedBody(await content.ReadAsByteArrayAsync(cancellationToken), check);
                foreach (var (name, values) in content.Headers)
                    request.Content.Headers.TryAddWithoutValidation(name, values);
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class CheckedBody(byte[] bytes, Action check) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            check();
            await stream.WriteAsync(bytes);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = bytes.Length;
            return true;
        }
    }
}
