using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Operations.Roll.Proof;

namespace Quorum.Tests.Operations.Roll;

public sealed class ProofGapTests
{
    [Theory]
    [InlineData("es-a1", 2)]
    [InlineData("es-b1", 10)]
    public void Gap_WhileATunnelOpens_LeavesOutOnlyThatOfTheClientsOwnNode(string reopenedHost, int expectedGapSeconds)
    {
        var clock = new ManualClock();
        var outages = new TunnelOutages(clock);
        using var http = new HttpMessageInvoker(new SocketsHttpHandler());
        var node = new ElasticsearchClient(http, [new("http://es-a1:9200/")], LongTimeouts.Client);
        var reader = new ProofReader(1, [node], [], new() { Outages = outages }, clock);

        // The first attempt to open the tunnel fails, and the second attempt succeeds.
        clock.Advance(TimeSpan.FromSeconds(1));
        outages.Begin(reopenedHost);
        clock.Advance(TimeSpan.FromSeconds(5));
        outages.Begin(reopenedHost);
        clock.Advance(TimeSpan.FromSeconds(3));
        outages.End(reopenedHost);
        clock.Advance(TimeSpan.FromSeconds(1));
        reader.Replay(1, failure: null);

        Assert.Equal(expectedGapSeconds, reader.Longest(clock.Now).Length.TotalSeconds);
    }

    [Fact]
    public async Task Reader_WhenItsNodeAndTheNextHaveStopped_AsksEachOnceAndMovesOn()
    {
        var clock = new ManualClock();
        using var stop = new CancellationTokenSource();
        using var zone = new StoppedZone(stop);
        using var http = new HttpMessageInvoker(zone);
        string[] hosts = ["es-a1", "es-a2", "es-b1"];
        var nodes = hosts.Select(host => new ElasticsearchClient(http, [new($"http://{host}:9200/")], LongTimeouts.Client, clock)).ToList();
        var writer = new ProofWriter(1, nodes, ["proof"], new(), clock);
        writer.Replay(1, failure: null);

        await new ProofReader(1, nodes, [writer], new(), clock).RunAsync(stop.Token);

        Assert.Equal(hosts, zone.AskedHosts);
    }

    [Fact]
    public void Members_InOneRound_AreReadAgainOnlyFromANodeThatCountsDifferently()
    {
        var clock = new ManualClock();
        using var http = new HttpMessageInvoker(new SocketsHttpHandler());
        var client = new ElasticsearchClient(http, [new("http://es-a1:9200/")], LongTimeouts.Client);
        var watcher = new ProofWatcher(client, new Dictionary<string, string>(), TimeSpan.FromSeconds(1), clock);

        Assert.Equal([true, false, true, false], ((int[])[60, 60, 59, 59]).Select(watcher.NeedsNames));

        // One node may have joined while another left.
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.True(watcher.NeedsNames(59));
    }

    /// <summary>Refuses connections to the nodes of zone a, and stops the reader at the first other request.</summary>
    private sealed class StoppedZone(CancellationTokenSource stop) : HttpMessageHandler
    {
        public List<string> AskedHosts { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var host = request.RequestUri!.Host;
            AskedHosts.Add(host);
            if (host.StartsWith("es-a", StringComparison.Ordinal)) throw new HttpRequestException(HttpRequestError.ConnectionError);

            await stop.CancelAsync();
            throw new OperationCanceledException(stop.Token);
        }
    }
}
