using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Operations.Roll.Proof;

/// <summary>
/// Runs the test clients that check a roll for lost writes on the bastion (<c>proof.py</c>). From this machine, each write would take a
/// second or two through RunCommand. The results are computed from the clients' downloaded log. As an IClock, this class returns the time
/// of the log line being processed.
/// </summary>
/// <param name="endpoint">The load balancer; null without one.</param>
internal sealed class BastionProof(
    ElasticsearchClient client,
    Uri? endpoint,
    string runId,
    IReadOnlyList<string> indices,
    ProofOptions options,
    IClock clock) : IClock
{
    /// <summary>
    /// Each time the test clients start, they get a new range of document numbers. They cannot continue from the last logged number,
    /// because the previous log may be incomplete.
    /// </summary>
    private const int DocumentNumbersPerStart = 10_000_000, MaxStarts = 200;

    private const int LeaseSeconds = 180, AttemptTimeoutSeconds = 10, MaxNodePollsPerSecond = 40;

    /// <summary>This interval is short enough for the new log lines to fit into the output of one RunCommand call.</summary>
    private static readonly TimeSpan CollectInterval = TimeSpan.FromSeconds(15);

    private readonly Uri[] _nodes = endpoint is null ? [.. client.Nodes] : [.. client.Nodes, endpoint];
    private readonly Dictionary<int, LocalView> _views = [];
    private PollResult _firstPoll = null!;
    private DateTimeOffset _scriptStartedAt;
    private int _startCount, _logOffset;

    public DateTimeOffset Now { get; private set; }

    public Task Delay(TimeSpan time, CancellationToken cancellation) => clock.Delay(time, cancellation);

    /// <summary>
    /// Stops the test clients that an interrupted roll left running, so that their writes do not recreate the test indices.
    /// </summary>
    public static Task StopAbandonedAsync(ElasticsearchClient client, string runId, CancellationToken cancellation) =>
        SendAsync(client, runId, "abandon", [], cancellation);

    /// <summary>Starts the test clients on the bastion, and waits up to a few seconds for the first acknowledged write.</summary>
    /// <remarks>This call cannot be cancelled, because that would leave the clients running.</remarks>
    public async Task StartAsync()
    {
        _firstPoll = await BeginAsync();
        Now = _scriptStartedAt;
    }

    /// <summary>
    /// Downloads the test clients' log from the bastion at intervals, until cancelled. If the bastion is replaced, the test clients are
    /// restarted on the new bastion.
    /// </summary>
    public async Task PollLogAsync(IReadOnlyList<ProofClient> clients, ProofWatcher watcher, CancellationToken stop)
    {
        var isRunning = Replay(_firstPoll, clients, watcher);
        var isLast = false;
        while (!isLast)
        {
            await clock.PauseAsync(CollectInterval, stop);
            isLast = stop.IsCancellationRequested;
            try
            {
                if (isRunning || isLast)
                {
                    var collected = await CollectAsync(isLast ? "stop" : "collect");
                    isRunning = Replay(collected, clients, watcher);
                }

                var needsRestart = !isRunning && !isLast && _startCount < MaxStarts;
                if (needsRestart) isRunning = Replay(await BeginAsync(), clients, watcher);
            }
            catch (Exception failure) when (failure.IsClusterFailure)
            {
                // Ignore a failed download of the bastion's log, because the next poll catches up. If this was the last poll, nothing
                // proves that the cluster responded in the missing period, so count that period as an outage.
                if (isLast) Now = clock.Now;
            }
        }
    }

    private Task<PollResult> CollectAsync(string action) =>
        SendAsync(client, runId, action, new() { ["start"] = _startCount, ["from"] = _logOffset }, CancellationToken.None);

    private async Task<PollResult> BeginAsync()
    {
        var started = await SendAsync(client, runId, "start", StartPayload(), CancellationToken.None);
        _startCount++;
        _logOffset = 0;
        _scriptStartedAt = clock.Now - TimeSpan.FromMilliseconds(started.Now);
        return started;
    }

    private JsonObject StartPayload()
    {
        var nodeCount = client.Nodes.Count;
        int[][] loadBalancerClients = endpoint is null ? [] : [[nodeCount]];
        int[][] writers = [.. Enumerable.Range(0, options.Writers).Select(NodesFrom), .. loadBalancerClients];
        int[][] readers = [.. Enumerable.Range(options.Writers, options.Readers).Select(NodesFrom), .. loadBalancerClients];

        var payload = JsonSerializer.SerializeToNode(new
        {
            start = _startCount + 1,
            from = 0,
            firstNumber = (_startCount * DocumentNumbersPerStart) + 1,
            indices,
            nodes = _nodes,
            endpoint = nodeCount,
            writers = writers.Length,
            clients = writers.Concat(readers),
            attemptSeconds = AttemptTimeoutSeconds,
            leaseSeconds = LeaseSeconds,
            writePause = options.WritePause.TotalSeconds,
            retryPause = options.RetryPause.TotalSeconds,
            healthPause = options.HealthPause.TotalSeconds,
            viewPause = Math.Max(ProofWatcher.ViewPause.TotalSeconds, (double)nodeCount / MaxNodePollsPerSecond),
            wholeView = ElasticsearchClient.WholeViewPath,
            briefView = ElasticsearchClient.BriefViewPath,
        });
        return payload!.AsObject();

        int[] NodesFrom(int first) => [.. Enumerable.Range(first, nodeCount).Select(node => node % nodeCount)];
    }

    // Every bastion job must specify a node. This job sends no request to Elasticsearch, so any node will do, even a node that is down.
    private static Task<PollResult> SendAsync(
        ElasticsearchClient client, string runId, string action, JsonObject payload, CancellationToken cancellation)
    {
        payload["run"] = runId;
        payload["do"] = action;

        var anyNode = client.Only(client.Nodes[0]);
        return anyNode.RunJobAsync<PollResult>($"/proof/{action}", new("proof", payload, TimeSpan.Zero), cancellation);
    }

    /// <summary>
    /// Adds newly downloaded log lines of <c>proof.py</c>, which sends test writes and reads during a roll, to the results.
    /// </summary>
    /// <returns>True if the script is still running on the bastion.</returns>
    private bool Replay(PollResult collected, IReadOnlyList<ProofClient> clients, ProofWatcher watcher)
    {
        _logOffset += collected.Log.Length;
        foreach (var text in collected.Log.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var line = ClientLogEntry.Parse(text);
            var node = _nodes[line.Node];
            Now = _scriptStartedAt + TimeSpan.FromMilliseconds(line.ElapsedMillis);
            switch (line.Kind)
            {
                case "health":
                    watcher.Saw(line.Health());
                    break;
                case "view":
                    if (line.Text is not null) _views[line.Node] = ElasticsearchClient.ParseLocalView(line.Text);
                    watcher.Saw(node, _views[line.Node]);
                    break;
                default:
                    clients[line.Client].Replay(line.DocumentNumber, line.IsSuccess ? null : line.Error(node));
                    break;
            }
        }

        // Advance Now to the time of this download. A replacement bastion that never ran proof.py reports no time, so fall back to this
        // machine's clock.
        Now = collected.Now > 0 ? _scriptStartedAt + TimeSpan.FromMilliseconds(collected.Now) : clock.Now;
        return collected.Runs;
    }

    /// <summary>The result of one poll of <c>proof.py</c>, the script on the bastion that sends test requests during a roll.</summary>
    /// <param name="Now">Milliseconds since the script started.</param>
    /// <param name="Log">The lines that the script has logged since the previous poll, in ASCII.</param>
    private sealed record PollResult(bool Runs, long Now, string Log);

    /// <param name="DocumentNumber">The number of the document that was written.</param>
    /// <param name="Text">Depending on the kind of line: the error, the cluster health, or a node's changed view of the cluster.</param>
    private sealed record ClientLogEntry(
        string Kind, int Client, long ElapsedMillis, int Node, int Status, int DocumentNumber, string? Failure, string? Text)
    {
        public bool IsSuccess => Status is >= 200 and < 300;

        public static ClientLogEntry Parse(string text)
        {
            var fields = JsonNode.Parse(text)!;
            return new(
                Kind: (string)fields[0]!,
                Client: (int)fields[1]!,
                ElapsedMillis: (long)fields[2]!,
                Node: (int)fields[3]!,
                Status: (int)fields[4]!,
                DocumentNumber: (int)fields[5]!,
                Failure: (string?)fields[6],
                Text: (string?)fields[7]);
        }

        public HealthStatus Health() =>
            IsSuccess ? Enum.Parse<HealthStatus>(Text!, ignoreCase: true) : HealthStatus.Unavailable;

        public ElasticsearchException Error(Uri node)
        {
            if (Failure is not null) return new(Kind, node, null, Failure, Text ?? "");

            var body = Encoding.UTF8.GetBytes(Text ?? "");
            return new ElasticsearchAnswer(Kind, node, (HttpStatusCode)Status, body).Error();
        }
    }
}
