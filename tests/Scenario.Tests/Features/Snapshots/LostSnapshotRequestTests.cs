using Quorum.Base.Clients.Aws;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>When a connection breaks, Quorum cannot tell whether its request for a snapshot has arrived.</summary>
public sealed class LostSnapshotRequestTests : LabScenario
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Snapshot_WhoseConnectionBreaks_IsTakenExactlyOnce(bool arrives)
    {
        var breaks = new Queue<bool>([arrives]);
        var originalTransport = HttpTransport.TestOverride!;
        HttpTransport.TestOverride = cas => new BreakingHandler(breaks) { InnerHandler = originalTransport(cas) };
        try
        {
            await Lab.MustAsync("Snapshot");
        }
        finally
        {
            HttpTransport.TestOverride = originalTransport;
        }

        Assert.Empty(breaks);
        var taken = Assert.Single((await Lab.GetAsync("/_snapshot/quorum/quorum-manual-*"))["snapshots"]!.AsArray());
        Assert.Equal("SUCCESS", $"{taken!["state"]}");
    }

    /// <param name="breaks">For each request whose connection breaks, whether it arrives first.</param>
    private sealed class BreakingHandler(Queue<bool> breaks) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var call = $"{request.Method} {request.RequestUri!.AbsolutePath}";
            if (!call.StartsWith("PUT /_snapshot/quorum/", StringComparison.Ordinal) || !breaks.TryDequeue(out var arrives))
                return await base.SendAsync(request, cancellationToken);

            if (arrives) (await base.SendAsync(request, cancellationToken)).Dispose();
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "Connection reset");
        }
    }
}
