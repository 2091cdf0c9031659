using System.Net;
using Quorum.Base.Clients.Aws;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>Tests a rebuild whose copy keeps the nodes too busy to report on it.</summary>
public sealed class BusyNodeTests : IndexScenario
{
    [Fact]
    public async Task Copy_ThatCannotBeReadForSomeSeconds_IsFinished()
    {
        var documents = await SearchAsync();

        var run = await RebuildAsync(busyFor: TimeSpan.FromSeconds(20));

        Assert.True(run.Succeeded, run.Output);
        Assert.Equal([First, Second], await VersionsAsync());
        await RequireUsableAsync(documents);
    }

    [Fact]
    public async Task Copy_ThatCannotBeReadForMinutes_IsUndone()
    {
        var documents = await SearchAsync();

        var run = await RebuildAsync(busyFor: TimeSpan.FromMinutes(5));

        AssertSays(run, "its rebuild was undone");
        Assert.Equal([First], await VersionsAsync());
        await RequireUsableAsync(documents);
    }

    private async Task<LabRun> RebuildAsync(TimeSpan busyFor)
    {
        var rebuild = await ChangeTypeAsync(Lab);
        var transport = HttpTransport.TestOverride!;
        HttpTransport.TestOverride = authorities => new BusyNodes(Lab, busyFor) { InnerHandler = transport(authorities) };
        try
        {
            return await Lab.RunAsync(rebuild);
        }
        finally
        {
            HttpTransport.TestOverride = transport;
        }
    }

    /// <summary>Responds with 429 to the requests for a task's state, from the first one until the time has passed.</summary>
    private sealed class BusyNodes(Lab lab, TimeSpan busyFor) : DelegatingHandler
    {
        private DateTimeOffset? _busyUntil;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
        {
            var isPoll = $"{request.Method} {request.RequestUri!.AbsolutePath}".StartsWith("GET /_tasks/", StringComparison.Ordinal);
            if (isPoll) _busyUntil ??= lab.Clock.Now + busyFor;

            return isPoll && lab.Clock.Now < _busyUntil
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.TooManyRequests))
                : base.SendAsync(request, cancellation);
        }
    }
}
