using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;

namespace Quorum.Operations.Roll.Proof;

/// <summary>Limits of a proof.</summary>
internal sealed record ProofOptions
{
    public int Writers { get; init; } = 2;

    public int Readers { get; init; } = 2;

    /// <summary>Number of indices. Each has one shard, so that every copy can be read separately.</summary>
    public int Indices { get; init; } = 2;

    public TimeSpan WritePause { get; init; } = TimeSpan.FromMilliseconds(50);

    public TimeSpan RetryPause { get; init; } = TimeSpan.FromMilliseconds(100);

    public TimeSpan HealthPause { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Limit for the indices to become green, before the proof and before reading back.</summary>
    public TimeSpan GreenWithin { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>Nodes that are meant to go: their zone does not count as down without them.</summary>
    public IReadOnlyList<string> Leaving { get; init; } = [];

    /// <summary>The times that do not count as a client's wait. It is null where the clients use no tunnel.</summary>
    internal TunnelOutages? Outages { get; init; }

    /// <summary>The proof may begin while its replicas queue, because the caller stops no node before they have started.</summary>
    internal bool MayBeginYellow { get; init; }
}

/// <summary>Writes and reads through different nodes while the cluster changes, and afterwards reads every id from every copy.</summary>
/// <remarks>
/// acknowledged: Elasticsearch answered 201. failed: every try was refused or never sent. unknown: some try had no answer or a 5xx, or the
/// document exists without an acknowledgement. Then it may exist or not, but all copies must agree.
/// </remarks>
internal sealed partial class WriterProof(
    ElasticsearchClient client, ElasticsearchClient? endpoint, ProofOptions options, IClock clock, ProofSteps? steps,
    CancellationToken stopClients) : IAsyncDisposable
{
    public const string IndexPrefix = "quorum-proof-";

    private readonly string _run = Guid.NewGuid().ToString("N")[..8];
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(stopClients);
    private readonly List<ProofWriter> _writers = [];
    private readonly List<ProofReader> _readers = [];
    private ProofWatcher? _watcher;
    private BastionProof? _onBastion;
    private DateTimeOffset _started;
    private Task _running = Task.CompletedTask;
    private bool _keep;
    private bool _disposed;

    private List<string> Indices => field ??= [.. Enumerable.Range(1, options.Indices).Select(i => $"{IndexPrefix}{_run}-{i}")];

    /// <summary>Creates the proof's indices, waits until they are green, and starts the clients.</summary>
    /// <param name="cancellation">Ends the clients too.</param>
    /// <param name="steps">Knows what is under way, to explain gaps.</param>
    /// <param name="endpoint">A client of the load balancer; one writer and one reader more use it. Null without a balancer.</param>
    /// <exception cref="StageException">The indices did not become green.</exception>
    public static async Task<WriterProof> StartAsync(
        ElasticsearchClient client, ProofOptions options, IClock clock, CancellationToken cancellation, ProofSteps? steps = null,
        ElasticsearchClient? endpoint = null)
    {
        var proof = new WriterProof(client, endpoint, options, clock, steps, cancellation);
        try
        {
            await proof.StartAsync(cancellation);
            return proof;
        }
        catch
        {
            await proof.DisposeAsync();
            throw;
        }
    }

    /// <summary>Removes the indices of killed proofs. An index that was kept as evidence is blocked for writes and stays.</summary>
    public static async Task RemoveAbandonedAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        foreach (var index in await client.IndexSettingsAsync(cancellation))
            if (index.Name.StartsWith(IndexPrefix, StringComparison.Ordinal) && index["index.blocks.write"] != "true")
            {
                if (client.UsesRunCommand && RunOf().Match(index.Name) is { Success: true } run)
                    await BastionProof.StopAbandonedAsync(client, run.Value, cancellation);
                await client.DeleteIndexAsync(index.Name, cancellation);
            }
    }

    /// <summary>Acknowledged writes so far. Those of clients on the bastion are counted some seconds late.</summary>
    public int Acknowledged => _writers.Sum(writer => writer.Tried.Answered);

    /// <summary>Stops the clients and tells what they saw. Nothing is read back, so nothing is proved.</summary>
    public async Task<ProofResult> StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
        var end = (_onBastion ?? clock).Now;
        var entries = _writers.SelectMany(writer => writer.Entries).CountBy(entry => entry.Result).ToDictionary();
        return new(
            _started,
            end,
            entries.GetValueOrDefault(ProofAnswer.Acknowledged),
            entries.GetValueOrDefault(ProofAnswer.Failed),
            entries.GetValueOrDefault(ProofAnswer.Unknown),
            _readers.Sum(reader => reader.Tried.Answered))
        {
            WorstWrite = Worst(_writers, end),
            WorstRead = Worst(_readers, end),
            Health = _watcher?.Health(end) ?? [],
            Gaps = [.. _writers.Concat<ProofClient>(_readers).SelectMany(each => each.Gaps(end)).OrderBy(gap => gap.From)],
            RedMoments = [.. (_watcher?.RedMoments ?? []).Select(red => new ProofMoment(red.Client, red.At, default, StepAt(red.At)))],
            MostZonesDown = _watcher?.MostZonesDown ?? 0,
            Views = _watcher?.Views ?? 0,
            UnwatchedSeconds = Math.Round(_watcher?.Unwatched(end).TotalSeconds ?? 0),
            AtEndpoint = endpoint is null || _writers.Count == 0 ? null : _writers[^1].Tried.And(_readers[^1].Tried),
        };
    }

    /// <summary>Stops the clients, reads every id from every copy, and removes the indices unless something is wrong in them.</summary>
    /// <exception cref="StageException">The documents could not be read back.</exception>
    public async Task<ProofResult> FinishAsync(CancellationToken cancellation)
    {
        var seen = await StopAsync();
        List<string> lost = [], disagreements = [];
        var copies = 0;
        _keep = true;
        try
        {
            foreach (var index in Indices)
            {
                if (!await EveryCopy.GreenAsync(client, index, options.GreenWithin, clock, cancellation))
                    throw new StageException(
                        $"The test index {index} was not green within {options.GreenWithin.TotalSeconds:0} s, "
                            + "so Quorum cannot check its shard copies for lost writes.",
                        "the index is kept; to see the cause, request GET /_cluster/allocation/explain");
                var entries = _writers.SelectMany(writer => writer.Entries).Where(entry => entry.Index == index).ToList();
                var read = await EveryCopy.ReadAsync(client, index, [.. entries.Select(entry => entry.Id)], cancellation);
                copies += read.Count;
                Compare(entries, read, lost, disagreements);
            }
        }
        catch (ElasticsearchException e)
        {
            throw new StageException(
                $"Quorum cannot check for lost writes, because its test documents could not be read back: {e.Message}",
                $"the test indices {string.Join(", ", Indices)} are kept for inspection; delete them when you no longer need them",
                e);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Nothing ever removes an index that is kept, and a cancel alone is no evidence.
            _keep = lost.Count > 0 || disagreements.Count > 0;
            throw;
        }
        // Keep the indices as evidence when something is lost or differs.
        _keep = lost.Count > 0 || disagreements.Count > 0;
        await RemoveAsync();
        return seen with { Copies = copies, Lost = lost, Disagreements = disagreements };
    }

    public async ValueTask DisposeAsync()
    {
        if (_disposed) return;
        _disposed = true;
        await _stop.CancelAsync();
        await _running;
        await RemoveAsync();
        _stop.Dispose();
    }

    private static void Compare(
        List<ProofEntry> entries, IReadOnlyList<EveryCopy.CopyContent> copies, List<string> lost, List<string> disagreements)
    {
        foreach (var entry in entries)
        {
            var (name, have) = ($"{entry.Index}/{entry.Id}", copies.Where(copy => copy.Content.ContainsKey(entry.Id)).ToList());
            if (entry.Result == ProofAnswer.Acknowledged && have.Count == 0) lost.Add(name);
            else if (have.Count > 0 && have.Count < copies.Count)
                disagreements.Add($"{name} is on {Names(have)} but not on {Names(copies.Except(have))}");
            else if (have.Any(copy => !JsonNode.DeepEquals(JsonNode.Parse(copy.Content[entry.Id]), JsonNode.Parse(entry.Source))))
                disagreements.Add($"Quorum's test document {name} differs from what was written, on at least one of {Names(have)}");
        }

        static string Names(IEnumerable<EveryCopy.CopyContent> copies) => string.Join(", ", copies.Select(copy => copy.NodeName));
    }

    private async Task StartAsync(CancellationToken cancellation)
    {
        await RemoveAbandonedAsync(client, cancellation);
        var nodes = await client.NodesAsync(cancellation);
        await Task.WhenAll(Indices.Select(index => TestIndex.CreateAsync(client, index, nodes, cancellation)));
        foreach (var index in Indices)
        {
            if (!await EveryCopy.GreenAsync(client, index, options.GreenWithin, clock, cancellation, options.MayBeginYellow))
                throw new StageException(
                    $"Quorum cannot check for lost writes, because its test index {index} "
                        + $"was not green within {options.GreenWithin.TotalSeconds:0} s.",
                    "to see the cause, request GET /_cluster/allocation/explain");
        }
        var zones = nodes.ExceptBy(options.Leaving, node => node.Name)
            .ToDictionary(node => node.Name, node => node.Zone ?? "", StringComparer.Ordinal);

        if (client.UsesRunCommand)
        {
            _onBastion = new(client, endpoint?.Nodes[0], _run, Indices, options, clock);
            await _onBastion.StartAsync();
        }

        // The clients are made here, because each counts its gaps from then on.
        var clientClock = _onBastion ?? clock;
        _started = clientClock.Now;
        _watcher = new(client, zones, options.HealthPause, clientClock);
        for (var i = 0; i < options.Writers; i++) _writers.Add(new(i + 1, NodesFrom(i), Indices, options, clientClock));
        for (var i = 0; i < options.Readers; i++) _readers.Add(new(i + 1, NodesFrom(i + options.Writers), _writers, options, clientClock));
        if (endpoint is not null)
        {
            _writers.Add(new(_writers.Count + 1, [endpoint], Indices, options, clientClock));
            _readers.Add(new(_readers.Count + 1, [endpoint], _writers, options, clientClock));
        }
        List<ProofClient> clients = [.. _writers, .. _readers];
        if (_onBastion is not null)
        {
            _running = _onBastion.PollLogAsync(clients, _watcher, _stop.Token);
            return;
        }

        var loops = clients.Select(each => (Func<CancellationToken, Task>)each.RunAsync).Append(_watcher.RunAsync);
        Task[] running = [.. loops.Select(run => Task.Run(() => run(_stop.Token)))];
        _running = Task.WhenAll(running);

        // The first write to an index waits for a connection, a login and a mapping. That must not add to the first stop's gap.
        var warm = Task.WhenAll(_writers.Select(writer => writer.Warm));
        await Task.WhenAny([warm, .. running]);
    }

    [GeneratedRegex($"(?<=^{IndexPrefix})[0-9a-f]{{8}}(?=-)")]
    private static partial Regex RunOf();

    private IReadOnlyList<ElasticsearchClient> NodesFrom(int first) =>
        [.. client.Nodes.Select((_, i) => client.Only(client.Nodes[(first + i) % client.Nodes.Count]))];

    private async Task RemoveAsync()
    {
        foreach (var index in Indices)
        {
            try
            {
                await (_keep ? client.BlockWritesAsync(index, default) : client.DeleteIndexAsync(index, default));
            }
            catch (ElasticsearchException)
            {
                // The proof's verdict matters more than a failed clean-up, and the index's name tells where it comes from.
            }
        }
    }

    private ProofMoment? Worst(IEnumerable<ProofClient> clients, DateTimeOffset end) =>
        clients.Select(each => each.Longest(end)).MaxBy(gap => gap.Length) is { } gap
            ? new ProofMoment(gap.Client, gap.From, gap.Length, StepAt(gap.From)) { Tries = gap.Tries }
            : null;

    private string StepAt(DateTimeOffset time) => steps?.At(time) ?? "";
}
