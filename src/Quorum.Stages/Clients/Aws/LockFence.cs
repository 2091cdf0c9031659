using System.Net;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Quorum.Clients.Changes;
using Quorum.Clients.Internet;

namespace Quorum.Clients.Aws;

/// <summary>Is asked once, before a call that changes a service or an instance.</summary>
/// <returns>A check that throws when it is too late to send the call. It is null when the run holds no lock.</returns>
internal delegate Task<Action?> CallPermit();

/// <summary>
/// Keeps a run from changing services and instances after its lock may have gone to another run, because ECS and EC2
/// do not check the lock. Each attempt of the SDK is checked when its connection stands and its body is to be written.
/// </summary>
internal sealed class LockFence(CallPermit permit) : PipelineHandler
{
    /// <summary>Carries a call's check through the SDK to its HTTP client.</summary>
    private static readonly AsyncLocal<Action?> Check = new();

    /// <summary>The client's configuration must name a <see cref="Http"/> too.</summary>
    public static void AddTo(RuntimePipeline pipeline, CallPermit permit) =>
        pipeline.AddHandlerBefore<RetryHandler>(new LockFence(permit));

    public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        var onlyReads = AwsChanges.OnlyReads(executionContext.RequestContext.OriginalRequest);
        Check.Value = onlyReads ? null : await permit();
        return await base.InvokeAsync<T>(executionContext);
    }

    /// <summary>Makes HTTP clients like the SDK's own, which also run the check.</summary>
    internal sealed class Http : SdkHttp
    {
        public override string GetConfigUniqueString(IClientConfig clientConfig) =>
            $"{base.GetConfigUniqueString(clientConfig)} {Wire.Rehearsed is null}";

        protected override HttpMessageHandler Around(HttpMessageHandler wire) =>
            new CheckingHandler(() => Check.Value) { InnerHandler = Wire.Through(wire) };
    }

    /// <summary>Runs the check before each attempt of a client that the SDK has not made.</summary>
    public static HttpMessageHandler Checking(Action check, HttpMessageHandler wire) =>
        new CheckingHandler(() => check) { InnerHandler = wire };

    private sealed class CheckingHandler(Func<Action?> checkOfTheCall) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var check = checkOfTheCall();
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
