using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Smoke;

namespace Quorum.Roll.Proof;

/// <summary>
/// Runs the test clients that check a roll for lost writes on the bastion (<c>proof.py</c>). From this machine, each write would take a
/// second or two through RunCommand. The results are computed from the clients' downloaded log. As an IClock, this class returns the time
/// of the log line being processed.
/// </summary>
/// <param name="endpoint">The load balancer; null without one.</param>
internal sealed class BastionProof(
    ElasticsearchClient client,
    Uri? endpoint,
    string run,
    IReadOnlyList<string> indices,
    ProofOptions options,
    IClock clock) : IClock
{
    /// <summary>
    /// Each time the test clients start, they get a new range of document numbers. They cannot continue from the last logged number,
    /// because the previous log may be incomplete.
    /// </summary>
    private const int NumbersPerStart = 10_000_000, MaxStarts = 200;

    private const int LeaseSeconds = 180, AttemptSeconds = 10, ViewsPerSecond = 40;

    /// <summary>This interval is short enough for the new log lines to fit into the output of one RunCommand call.</summary>
    private static readonly TimeSpan CollectInterval = TimeSpan.FromSeconds(15);

    private readonly Uri[] _nodes = endpoint is null ? [.. client.Nodes] : [.. client.Nodes, endpoint];
    private readonly Dictionary<int, LocalView> _views = [];
    private PollResult _first = null!;
    private DateTimeOffset _began;
    private int _starts, _read;

    public DateTimeOffset Now { get; private set; }

    public Task Delay(TimeSpan time, CancellationToken cancellation) => clock.Delay(time, cancellation);

    /// <summary>
    /// Stops the test clients that an interrupted roll left running, so that their writes do not recreate the test indices.
    /// </summary>
    public static Task StopAbandonedAsync(ElasticsearchClient client, string run, CancellationToken cancellation) =>
        SendAsync(client, run, "abandon", [], cancellation);

    /// <summary>Starts the test clients on the bastion, and waits up to a few seconds for the first acknowledged write.</summary>
    /// <remarks>This call cannot be cancelled, because that would leave the clients running.</remarks>
    public async Task StartAsync()
    {
        _first = await BeginAsync();
        Now = _began;
    }

    /// <summary>
    /// Downloads the test clients' log from the bastion at intervals, until cancelled. If the bastion is replaced, the test clients are
    /// restarted on the new bastion.
    /// </summary>
    public async Task PollLogAsync(IReadOnlyList<ProofClient> clients, ProofWatcher watcher, CancellationToken stop)
    {
        var runs = Replay(_first, clients, watcher);
        var isLast = false;
        while (!isLast)
        {
            await clock.PauseAsync(CollectInterval, stop);
            isLast = stop.IsCancellationRequested;
            try
            {
                if (runs || isLast)
                {
                    var collected = await CollectAsync(isLast ? "stop" : "collect");
                    runs = Replay(collected, clients, watcher);
                }

                var needsRestart = !runs && !isLast && _starts < MaxStarts;
                if (needsRestart) runs = Replay(await BeginAsync(), clients, watcher);
            }
            catch (Exception lost) when (lost is ElasticsearchException or StageException)
            {
                // Ignore a failed download of the bastion's log, because the next poll catches up. If this was the last poll, nothing
                // proves that the cluster responded in the missing period, so count that period as an outage.
                if (isLast) Now = clock.Now;
            }
        }
    }

    private Task<PollResult> CollectAsync(string what) =>
        SendAsync(client, run, what, new() { ["start"] = _starts, ["from"] = _read }, CancellationToken.None);

    private async Task<PollResult> BeginAsync()
    {
        var started = await SendAsync(client, run, "start", StartPayload(), CancellationToken.None);
        _starts++;
        _read = 0;
        _began = clock.Now - TimeSpan.FromMilliseconds(started.Now);
        return started;
    }

    private JsonObject StartPayload()
    {
        var count = client.Nodes.Count;
        int[][] atEndpoint = endpoint is null ? [] : [[count]];
        int[][] writers = [.. Enumerable.Range(0, options.Writers).Select(NodesFrom), .. atEndpoint];
        int[][] readers = [.. Enumerable.Range(options.Writers, options.Readers).Select(NodesFrom), .. atEndpoint];

        var payload = JsonSerializer.SerializeToNode(new
        {
            start = _starts + 1,
            from = 0,
            firstNumber = (_starts * NumbersPerStart) + 1,
            indices,
            nodes = _nodes,
            endpoint = count,
            writers = writers.Length,
            clients = writers.Concat(readers),
            attemptSeconds = AttemptSeconds,
            leaseSeconds = LeaseSeconds,
            writePause = options.WritePause.TotalSeconds,
            retryPause = options.RetryPause.TotalSeconds,
            healthPause = options.HealthPause.TotalSeconds,
            viewPause = Math.Max(ProofWatcher.ViewPause.TotalSeconds, (double)count / ViewsPerSecond),
            wholeView = ElasticsearchClient.WholeViewPath,
            briefView = ElasticsearchClient.BriefViewPath,
        });
        return payload!.AsObject();

        int[] NodesFrom(int first) => [.. Enumerable.Range(first, count).Select(node => node % count)];
    }

    // Every bastion job must specify a node. This job sends no request to Elasticsearch, so any node will do, even a node that is down.
    private static Task<PollResult> SendAsync(
        ElasticsearchClient client, string run, string what, JsonObject payload, CancellationToken cancellation)
    {
        payload["run"] = run;
        payload["do"] = what;

        var anyNode = client.Only(client.Nodes[0]);
        return anyNode.RunJobAsync<PollResult>($"/proof/{what}", new("proof", payload, TimeSpan.Zero), cancellation);
    }

    /// <summary>
    /// Adds newly downloaded log lines of <c>proof.py</c>, which sends test writes and reads during a roll, to the results.
    /// </summary>
    /// <returns>True if the script is still running on the bastion.</returns>
    private bool Replay(PollResult collected, IReadOnlyList<ProofClient> clients, ProofWatcher watcher)
    {
        _read += collected.Log.Length;
        foreach (var text in collected.Log.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var line = Line.Parse(text);
            var node = _nodes[line.Node];
            Now = _began + TimeSpan.FromMilliseconds(line.At);
            switch (line.Kind)
            {
                case "health":
                    watcher.Saw(line.Health());
                    break;
                case "view":
                    if (line.Text is not null) _views[line.Node] = ElasticsearchClient.ViewOf(line.Text);
                    watcher.Saw(node, _views[line.Node]);
                    break;
                default:
                    clients[line.Client].Replay(line.Number, line.IsSuccess ? null : line.Error(node));
                    break;
            }
        }

        // Advance Now to the time of this download. A replacement bastion that never ran proof.py reports no time, so fall back to this
        // machine's clock.
        Now = collected.Now > 0 ? _began + TimeSpan.FromMilliseconds(collected.Now) : clock.Now;
        return collected.Runs;
    }

    /// <summary>The result of one poll of <c>proof.py</c>, the script on the bastion that sends test requests during a roll.</summary>
    /// <param name="Now">Milliseconds since the script started.</param>
    /// <param name="Log">The lines that the script has logged since the previous poll, in ASCII.</param>
    private sealed record PollResult(bool Runs, long Now, string Log);

    /// <param name="Number">The number of the document that was written.</param>
    /// <param name="Text">Depending on the kind of line: the error, the cluster health, or a node's changed view of the cluster.</param>
    private sealed record Line(
        string Kind, int Client, long At, int Node, int Status, int Number, string? Failure, string? Text)
    {
        public bool IsSuccess => Status is >= 200 and < 300;

        public static Line Parse(string text)
        {
            var all = JsonNode.Parse(text)!;
            return new(
                Kind: (string)all[0]!,
                Client: (int)all[1]!,
                At: (long)all[2]!,
                Node: (int)all[3]!,
                Status: (int)all[4]!,
                Number: (int)all[5]!,
                Failure: (string?)all[6],
                Text: (string?)all[7]);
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
