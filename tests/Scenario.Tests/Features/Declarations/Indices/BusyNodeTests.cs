using System.Net;
using System.Text.Json.Nodes;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>Tests a rebuild whose copy keeps the nodes too busy to report on it.</summary>
public sealed class BusyNodeTests : IndexScenario
{
    [Fact]
    public async Task Copy_ThatCannotBeReadForSomeSeconds_IsFinished()
    {
        var documents = await SearchAsync();

        var run = await RebuildAsync(() => new BusyNodes(Lab, TimeSpan.FromSeconds(20)));

        Assert.True(run.Succeeded, run.Output);
        Assert.Equal([First, Second], await VersionsAsync());
        await RequireUsableAsync(documents);
    }

    [Fact]
    public async Task Copy_ThatCannotBeReadForMinutes_IsUndone()
    {
        var documents = await SearchAsync();

        var run = await RebuildAsync(() => new BusyNodes(Lab, TimeSpan.FromMinutes(5)));

        AssertSays(run, "its rebuild was undone");
        Assert.Equal([First], await VersionsAsync());
        await RequireUsableAsync(documents);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Copy_WhoseResultIsLost_IsFinishedOnlyIfItHasAllDocuments(bool isComplete)
    {
        var documents = await SearchAsync();
        if (!isComplete) await Lab.SendAsync("PUT", $"/{Alias}/_doc/odd", """{"year":"unknown"}""");

        var run = await RebuildAsync(() => new LostResults());

        Assert.True(run.Succeeded == isComplete, run.Output);
        Assert.Equal(isComplete ? [First, Second] : [First], await VersionsAsync());
        await RequireUsableAsync(isComplete ? documents : [.. documents, "odd v1"]);
    }

    [Fact]
    public async Task Copy_OnNodesThatListNoStatisticsOfHiddenIndices_ShowsItsProgress()
    {
        var run = await RebuildAsync(() => new SlowOldNodes(Lab));

        Assert.True(run.Succeeded, run.Output);
        AssertSays(run, $"{Documents} of {Documents} documents");
    }

    private async Task<LabRun> RebuildAsync(Func<DelegatingHandler> nodes)
    {
        var rebuild = await ChangeTypeAsync(Lab);
        using var handler = new AddedHandler(nodes);
        return await Lab.RunAsync(rebuild);
    }

    /// <summary>Responds as a node does that could not store the result of a task.</summary>
    private sealed class LostResults : DelegatingHandler
    {
        private const string Error = """
            {"error":{"type":"resource_not_found_exception","reason":"task [a:1] isn't running and hasn't stored its results"},"status":404}
            """;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
        {
            var response = await base.SendAsync(request, cancellation);
            if (!request.RequestUri!.AbsolutePath.StartsWith("/_tasks/", StringComparison.Ordinal)) return response;

            var body = await response.Content.ReadAsStringAsync(cancellation);
            var hasEnded = body.Contains("\"completed\":true", StringComparison.Ordinal);
            response.Dispose();
            return new(hasEnded ? HttpStatusCode.NotFound : response.StatusCode) { Content = new StringContent(hasEnded ? Error : body) };
        }
    }

    /// <summary>Takes a minute for a task, and has a hidden index's statistics only if it is named, as nodes before 8.3 do.</summary>
    private sealed class SlowOldNodes(Lab lab) : DelegatingHandler
    {
        private DateTimeOffset? _runsUntil;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
        {
            var response = await base.SendAsync(request, cancellation);
            var path = request.RequestUri!.AbsolutePath;
            var isPoll = path.StartsWith("/_tasks/", StringComparison.Ordinal);
            if (isPoll) _runsUntil ??= lab.Clock.Now + TimeSpan.FromMinutes(1);
            if (isPoll && lab.Clock.Now < _runsUntil) response.Content = new StringContent("""{"completed":false}""");
            if (path != "/_cat/shards" || !(lab.Clock.Now < _runsUntil)) return response;

            var rows = JsonNode.Parse(await response.Content.ReadAsStringAsync(cancellation))!.AsArray();
            foreach (var row in rows.Where(each => $"{each!["index"]}" == Second)) row!["seq_no.max"] = null;
            response.Content = new StringContent(rows.ToJsonString());
            return response;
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
