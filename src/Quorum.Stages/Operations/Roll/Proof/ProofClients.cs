using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout.Reporting;

namespace Quorum.Operations.Roll.Proof;

internal enum ProofAnswer { Acknowledged, Failed, Unknown }

/// <summary>One document of one writer.</summary>
internal sealed record ProofEntry(string Index, string Id, string Source, ProofAnswer Result);

/// <summary>A client of the proof: when it got good answers, and so the gaps in between. Only its own loop writes to it.</summary>
internal abstract class ProofClient(
    string name, IReadOnlyList<ElasticsearchClient> nodes, TunnelOutages? outages, IClock clock)
{
    /// <summary>Number of tries that are kept for one gap.</summary>
    private const int MaxTries = 12;

    /// <summary>Shorter times without an answer are not listed as gaps.</summary>
    private static readonly TimeSpan GapFrom = TimeSpan.FromSeconds(1);

    private readonly List<TimelineGap> _listed = [];
    private readonly List<string> _tries = [];
    private DateTimeOffset _last = clock.Now;
    private DateTimeOffset _tryBegan = clock.Now;
    private TimelineGap _longest = new(name, clock.Now, clock.Now);
    private int _node;

    protected IClock Clock => clock;

    /// <summary>Every request of this client.</summary>
    internal TriedRequests Tried { get; private set; } = new(0, 0);

    /// <summary>Each client starts with another node, and tries the next one after a failure.</summary>
    protected ElasticsearchClient Node => nodes[_node];

    internal abstract Task RunAsync(CancellationToken stop);

    /// <summary>Counts a try that the bastion made for this client.</summary>
    /// <param name="document">Number of the document that was written.</param>
    /// <param name="failure">Null when the try succeeded.</param>
    internal abstract void Replay(int document, ElasticsearchException? failure);

    protected void Good()
    {
        LeaveOutTheTunnel();
        Tried = Tried with { Answered = Tried.Answered + 1 };
        var gap = Open(clock.Now);
        if (gap.Length > _longest.Length) _longest = gap;
        if (gap.Length >= GapFrom) _listed.Add(gap);
        _last = _tryBegan = clock.Now;
        _tries.Clear();
    }

    protected void Bad(ElasticsearchException answer)
    {
        LeaveOutTheTunnel();
        var what = string.Create(CultureInfo.InvariantCulture, $"{clock.Now:HH:mm:ss.f} {answer.Message}");
        Tried = Tried.And(new(Answered: 0, Failed: 1, what) { Conflicts = answer.Status == HttpStatusCode.Conflict ? 1 : 0 });
        if (_tries.Count < MaxTries) _tries.Add(what);
        _node = (_node + 1) % nodes.Count;
    }

    /// <summary>Includes the gap that is still open at <paramref name="end"/>: a client that never recovered has the longest one.</summary>
    internal TimelineGap Longest(DateTimeOffset end) => end - _last > _longest.Length ? Open(end) : _longest;

    internal IEnumerable<TimelineGap> Gaps(DateTimeOffset end) => end - _last >= GapFrom ? [.. _listed, Open(end)] : _listed;

    /// <summary>Shortens the open gap by the time in which this try waited for Quorum's own tunnel.</summary>
    private void LeaveOutTheTunnel()
    {
        if (outages is not null) _last += outages.DowntimeSince(Node.Nodes[0].Host, _tryBegan);
        _tryBegan = clock.Now;
    }

    private TimelineGap Open(DateTimeOffset end) => new(name, _last, end) { Tries = [.. _tries] };
}

/// <summary>Creates documents one after the other, and tries each until it is acknowledged or its time is up.</summary>
internal sealed class ProofWriter(
    int number, IReadOnlyList<ElasticsearchClient> nodes, IReadOnlyList<string> indices, ProofOptions options, IClock clock)
    : ProofClient($"writer {number}", nodes, options.Outages, clock)
{
    /// <summary>How long a writer tries one document before it counts as failed or unknown.</summary>
    private static readonly TimeSpan WriteBudget = TimeSpan.FromSeconds(60);

    private readonly TaskCompletionSource _warm = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the writer has written to each index, or a try has failed.</summary>
    internal Task Warm => _warm.Task;

    /// <summary>Complete once the writer has ended.</summary>
    internal List<ProofEntry> Entries { get; } = [];

    /// <summary>The latest acknowledged document; null before the first.</summary>
    internal ProofEntry? Latest { get; private set; }

    internal override async Task RunAsync(CancellationToken stop)
    {
        for (var n = 1; !stop.IsCancellationRequested; n++)
        {
            var entry = Entry(n, ProofAnswer.Unknown);
            if (await WriteAsync(entry.Index, entry.Id, entry.Source, stop) is not { } answer) return;
            Add(entry with { Result = answer });
            if (n < indices.Count) continue;

            _warm.TrySetResult();
            await Clock.PauseAsync(options.WritePause, stop);
        }
    }

    internal override void Replay(int document, ElasticsearchException? failure)
    {
        if (failure is not null) Bad(failure);
        if (failure is { Type: ElasticsearchException.TypeUnreachable }) return;
        var result = failure is null ? ProofAnswer.Acknowledged
            : failure is { HadNoEffect: true, Status: not HttpStatusCode.Conflict } ? ProofAnswer.Failed
            : ProofAnswer.Unknown;
        var entry = Entry(document, result);
        if (Entries is [.., var earlier] && earlier.Id == entry.Id)
        {
            // A refusal says nothing about an earlier try.
            if (result == ProofAnswer.Failed) return;
            Entries.RemoveAt(Entries.Count - 1);
        }
        Add(entry);
    }

    // proof.py writes the same documents.
    private ProofEntry Entry(int n, ProofAnswer result) =>
        new(indices[n % indices.Count], $"w{number}-{n}", new JsonObject { ["writer"] = number, ["n"] = n }.ToJsonString(), result);

    private void Add(ProofEntry entry)
    {
        Entries.Add(entry);
        if (entry.Result != ProofAnswer.Acknowledged) return;
        Latest = entry;
        Good();
    }

    /// <returns>Null when it was told to stop before the document reached any node.</returns>
    private async Task<ProofAnswer?> WriteAsync(string index, string id, string source, CancellationToken stop)
    {
        var mayBeThere = false;
        for (var deadline = Clock.Now + WriteBudget; ;)
        {
            try
            {
                // Stopping does not cancel a write that was sent: its result would be unknown for no reason. The client's own timeout
                // limits it.
                await Node.CreateDocumentAsync(index, id, source, CancellationToken.None);
                return ProofAnswer.Acknowledged;
            }
            catch (ElasticsearchException e)
            {
                Bad(e);
                _warm.TrySetResult();
                // Only this proof uses the id, so an earlier try created the document, or this one did: when a primary's node leaves,
                // Elasticsearch repeats the write on the new primary, which may already have it. Nobody acknowledged the write, so it stays
                // unknown.
                if (e.Status == HttpStatusCode.Conflict) return ProofAnswer.Unknown;
                mayBeThere |= !e.HadNoEffect;
            }
            if (stop.IsCancellationRequested) return mayBeThere ? ProofAnswer.Unknown : null;
            if (Clock.Now >= deadline) return mayBeThere ? ProofAnswer.Unknown : ProofAnswer.Failed;
            await Clock.PauseAsync(options.RetryPause, stop);
        }
    }
}

/// <summary>Reads the writers' latest acknowledged document, from any copy.</summary>
internal sealed class ProofReader(
    int number, IReadOnlyList<ElasticsearchClient> nodes, IReadOnlyList<ProofWriter> writers, ProofOptions options, IClock clock)
    : ProofClient($"reader {number}", nodes, options.Outages, clock)
{
    internal override void Replay(int document, ElasticsearchException? failure)
    {
        if (failure is null) Good();
        else Bad(failure);
    }

    internal override async Task RunAsync(CancellationToken stop)
    {
        for (var n = 0; !stop.IsCancellationRequested; n++)
        {
            try
            {
                if (writers[n % writers.Count].Latest is { } latest)
                {
                    // Missing documents are counted at the end, from every copy: right after a fail-over, an outdated copy may answer.
                    await Node.GetDocumentAsync(latest.Index, latest.Id, stop);
                    Good();
                }
            }
            catch (ElasticsearchException e)
            {
                Bad(e);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            await Clock.PauseAsync(options.WritePause, stop);
        }
    }
}

internal static class Pauses
{
    /// <summary>Ends early, without an exception, when stopped.</summary>
    internal static async Task PauseAsync(this IClock clock, TimeSpan time, CancellationToken stop)
    {
        try
        {
            await clock.Delay(time, stop);
        }
        catch (OperationCanceledException)
        {
        }
    }
}
