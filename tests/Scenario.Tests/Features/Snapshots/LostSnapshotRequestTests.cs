using System.Net;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>When a connection breaks, Quorum cannot tell whether its request for a snapshot has arrived.</summary>
public sealed class LostSnapshotRequestTests : LabScenario
{
    public enum Mishap
    {
        LostRequest,
        LostResponse,
        Refusal,
    }

    [Theory]
    [InlineData(Mishap.LostRequest)]
    [InlineData(Mishap.LostResponse)]
    [InlineData(Mishap.LostRequest, Mishap.LostRequest)]
    [InlineData(Mishap.LostRequest, Mishap.LostResponse)]
    [InlineData(Mishap.LostResponse, Mishap.LostRequest)]
    public async Task Snapshot_WhoseConnectionBreaks_IsTakenExactlyOnce(params Mishap[] mishaps)
    {
        var run = await SnapshotAsync(mishaps);

        Assert.True(run.Succeeded, run.Output);
        var taken = Assert.Single((await Lab.GetAsync("/_snapshot/quorum/quorum-manual-*"))["snapshots"]!.AsArray());
        Assert.Equal("SUCCESS", $"{taken!["state"]}");
    }

    [Fact]
    public async Task Snapshot_WhoseSecondRequestIsRefused_FailsWithThatReason()
    {
        var run = await SnapshotAsync([Mishap.LostRequest, Mishap.Refusal]);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("repository_exception", run.Output);
    }

    /// <summary>A name in use counts as success only after a request that got no response.</summary>
    [Fact]
    public async Task Name_ThatIsInUseBeforeTheFirstRequest_IsRefused()
    {
        var client = await Lab.ClientAsync();
        await client.CreateSnapshotAsync("quorum", "taken", indices: null, Lab.Cancellation);

        var refusal = await Assert.ThrowsAsync<ElasticsearchException>(
            () => client.CreateSnapshotAsync("quorum", "taken", indices: null, Lab.Cancellation));

        Assert.Contains("the same name", refusal.Reason);
    }

    private async Task<LabRun> SnapshotAsync(Mishap[] mishaps)
    {
        var pending = new Queue<Mishap>(mishaps);
        using var breaking = new AddedHandler(() => new BreakingHandler(pending));
        var run = await Lab.RunAsync("Snapshot");
        Assert.Empty(pending);
        return run;
    }

    /// <param name="mishaps">What happens to the next requests for a snapshot.</param>
    private sealed class BreakingHandler(Queue<Mishap> mishaps) : DelegatingHandler
    {
        private const string RefusalBody = """{"error":{"type":"repository_exception","reason":"[quorum] cannot be written"}}""";

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var call = $"{request.Method} {request.RequestUri!.AbsolutePath}";
            if (!call.StartsWith("PUT /_snapshot/quorum/", StringComparison.Ordinal) || !mishaps.TryDequeue(out var mishap))
                return await base.SendAsync(request, cancellationToken);

            if (mishap == Mishap.Refusal) return new(HttpStatusCode.InternalServerError) { Content = new StringContent(RefusalBody) };
            if (mishap == Mishap.LostResponse) (await base.SendAsync(request, cancellationToken)).Dispose();
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "Connection reset");
        }
    }
}
