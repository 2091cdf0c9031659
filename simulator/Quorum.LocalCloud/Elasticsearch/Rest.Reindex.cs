using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The _reindex API. A task reads its source at once, and then writes it in rounds on the world's queue, one batch of each slice a round.
internal sealed partial class Rest
{
    private const string SearchAction = "indices:data/read/search";
    private const int MostAutomaticSlices = 20, MostSlices = 1024;

    /// <summary>Even a small copy has several batches, so that something can happen in the middle of it.</summary>
    private const int FewestRounds = 4;

    private static readonly TimeSpan ReindexBaseTime = TimeSpan.FromSeconds(1), ReindexTimePerDocument = TimeSpan.FromMicroseconds(100);

    /// <summary>The running tasks, and those that have stored their result.</summary>
    private readonly List<ReindexTask> _reindexTasks = [];

    /// <param name="Number">Counts from 1 to <paramref name="Count"/>.</param>
    private sealed record Round(int Number, int Count, TimeSpan Length);

    private async Task<RestReply> ReindexAsync(RestCall call)
    {
        var request = ReindexRequest.Read(call);
        var task = world.Do(() => StartReindex(call, request));
        if (request.StoresResult) return RestReply.Of(new { task = task.Id });

        await UntilAsync(call, () => task.IsRunning ? null : task, Timeout.InfiniteTimeSpan);
        return world.Do(() =>
        {
            if (task.EndedAt is null) throw new OperationCanceledException();
            if (task.Error is { } error) throw error;

            return RestReply.Of(task.Response(), task.Failures.Max(failure => (int?)failure["status"]) ?? 200);
        });
    }

    private ReindexTask StartReindex(RestCall call, ReindexRequest request)
    {
        var task = new ReindexTask(Interlocked.Increment(ref _lastTaskId), call, request, model.Now);
        try
        {
            ReadSource(task);
            var largestSlice = task.Slices.Max(slice => slice.Documents.Count);
            var rounds = Math.Max(FewestRounds, (int)Math.Ceiling((double)largestSlice / request.BatchSize));
            var duration = ReindexBaseTime + ReindexTimePerDocument * task.Slices.Sum(slice => slice.Documents.Count);
            ScheduleRound(task, new(1, rounds, duration / rounds));
        }
        catch (RestError e) when (!e.IsNotModelled)
        {
            // The task exists before it looks at any index, so a client that does not wait finds the error only in its result.
            task.Error = e;
            task.EndedAt = model.Now;
        }

        _reindexTasks.RemoveAll(each => !each.IsRunning && !HasStoredResult(each));
        _reindexTasks.Add(task);
        return task;
    }

    private static bool HasStoredResult(ReindexTask task) => task.EndedAt is not null && task.Request.StoresResult;

    private void ReadSource(ReindexTask task)
    {
        var (call, request) = (task.Call, task.Request);
        var indices = SourceIndices(call, request);
        var matches = Query(call, request.Query);
        var documents = new List<Document>();
        foreach (var shard in indices.SelectMany(index => index.Shards))
        {
            var copy = shard.Copies.Where(each => model.CanRead(call.Node, each)).MinBy(each => each.Node == call.Node ? 0 : 1)
                ?? throw new RestError(503, "search_phase_execution_exception", "Search rejected due to missing shards");
            task.Readers.Add((shard, copy.Node!));
            var mappings = Mappings.Parse(shard.Index.Outline.Mappings);
            var found = Searchable(shard.Index, copy.Stored!).Where(matches);
            documents.AddRange(mappings["_source"] is null ? found : found.Select(WithVisibleSource));

            Document WithVisibleSource(Document document) => document with
            {
                Source = Mappings.VisibleSource(mappings, document.Source, withVectors: true)?.ToJsonString()
                    ?? throw RestError.Argument($"[{shard.Index.Name}][{document.Id}] didn't store _source"),
            };
        }

        var count = request.Slices ?? Math.Min(MostAutomaticSlices, indices.Min(index => (int?)index.Shards.Length) ?? 1);
        if (count > MostSlices)
            throw RestError.Argument($"The number of slices [{count}] is too large. It must be less than [{MostSlices}].");

        var shares = documents.ToLookup(document => Models.Elasticsearch.Routing.Shard(document.Routing ?? document.Id, count));
        for (var slice = 0; slice < count; slice++)
            task.Slices.Add(new(count == 1 ? task.Number : Interlocked.Increment(ref _lastTaskId), [.. shares[slice]]));
    }

    /// <summary>Resolves and authorizes the source as a search of it would.</summary>
    private List<IndexState> SourceIndices(RestCall call, ReindexRequest request)
    {
        var state = View(call.Node);
        call.Set("index", string.Join(',', request.Sources));
        var expression = new IndexExpression(call, Routes.First(route => route.Actions is [SearchAction]));
        foreach (var name in expression.ExplicitNames)
        {
            if (name.Contains(':')) throw RestError.NotModelled(call, $"the source {name}");
            if (!IsNameInUse(state, name)) throw RestError.IndexNotFound(name);

            RequirePlainAlias(call, state, name);
        }

        var indices = expression.Of(state).ToList();
        var target = IntoAlias(call, new(WriteOperation.Index, request.Destination, "", "")).Index;
        if (indices.Exists(index => index.Name == target))
            throw RestError.Invalid($"reindex cannot write into an index its reading from [{target}]");

        Authorization.Require(call.Caller, SearchAction, [.. expression.ExplicitNames]);
        indices.ForEach(RequireOpen);
        return indices;
    }

    private void ScheduleRound(ReindexTask task, Round round) => world.Queue.After(round.Length, () => RunRound(task, round, model.Now));

    /// <param name="since">When the round was first tried. It is tried again while its writes wait for a shard or a master.</param>
    private void RunRound(ReindexTask task, Round round, TimeSpan since)
    {
        if (!task.IsRunning) return;

        try
        {
            if (task.Node.Paused || !CopyBatches(task, round, isLastAttempt: model.Now - since >= DefaultWriteTimeout))
            {
                world.Queue.After(LookInterval, () => RunRound(task, round, since));
                return;
            }
        }
        catch (RestError e)
        {
            task.Error = e;
        }

        if (task.Error is not null || task.Slices.TrueForAll(slice => slice.HasEnded)) EndReindex(task);
        else ScheduleRound(task, round with { Number = round.Number + 1 });
    }

    /// <returns>False if a write has to wait.</returns>
    private bool CopyBatches(ReindexTask task, Round round, bool isLastAttempt)
    {
        var lacksShards = NoteLostReaders(task);
        var isComplete = true;
        foreach (var slice in task.Slices.Where(slice => !slice.HasEnded))
        {
            var mustStop = slice.IsCancelled || lacksShards;
            var end = mustStop ? slice.Position : (int)Math.Ceiling((double)slice.Documents.Count * round.Number / round.Count);
            var isEmpty = slice.Position >= end;
            while (slice.Position < end && TryCopy(task, slice, slice.Documents[slice.Position], isLastAttempt)) slice.Position++;
            if (slice.Position < end)
            {
                isComplete = false;
                continue;
            }

            if (!isEmpty) slice.Batches++;
            slice.HasEnded = mustStop || slice.HasFailed || round.Number == round.Count;
        }

        return isComplete;
    }

    /// <summary>A point in time is lost with its node or its index. Such shards are listed as failures, unless all are lost.</summary>
    /// <returns>True if a shard can no longer be read.</returns>
    private static bool NoteLostReaders(ReindexTask task)
    {
        var lost = task.Readers.FindAll(reader =>
            !reader.Node.Alive || reader.Shard.Index.Outline.IsClosed || !task.Node.Cluster!.Indices.Contains(reader.Shard.Index));
        if (lost.Count == 0) return false;
        if (lost.Count == task.Readers.Count) throw new RestError(404, "search_phase_execution_exception", "all shards failed");

        var missing = new RestError(404, "search_context_missing_exception", "No search context found");
        task.Failures.AddRange(lost.Select(reader => new JsonObject
        {
            ["index"] = reader.Shard.Index.Name,
            ["shard"] = reader.Shard.Number,
            ["node"] = reader.Node.Id,
            ["status"] = missing.Status,
            ["reason"] = missing.Inner(withRoot: false),
        }));
        return true;
    }

    /// <returns>False if the write has to wait. A rejected document is noted as a failure, and its batch continues.</returns>
    private bool TryCopy(ReindexTask task, ReindexSlice slice, Document document, bool isLastAttempt)
    {
        var (call, request) = (task.Call, task.Request);
        var version = request.VersionType == "internal" ? (long?)null : document.Version;
        var operation = request.OnlyCreates ? WriteOperation.Create : WriteOperation.Index;
        var write = new Write(operation, request.Destination, document.Id, document.Source)
        {
            Options = new(document.Routing, version, TakesSameVersion: request.VersionType == "external_gte"),
        };
        try
        {
            WriteResult result = default;
            var hasIndex = TryAutoCreate(call, write.Index);
            if (hasIndex) write = Admit(call, write);
            if (hasIndex && TryWrite(call, write, wait: null, ref result))
            {
                task.Written.Add(result.Group.Index);
                if (result.Created) slice.Created++;
                else slice.Updated++;
                return true;
            }

            return isLastAttempt ? throw TimedOut(result, write, wait: null, DefaultWriteTimeout) : false;
        }
        catch (RestError e) when (!e.IsNotModelled)
        {
            var isConflict = e.Status == 409;
            if (isConflict) slice.Conflicts++;
            if (isConflict && request.ProceedsOnConflicts) return true;

            slice.HasFailed = true;
            task.Failures.Add(new() { ["index"] = write.Index, ["id"] = write.Id, ["cause"] = e.Inner(false), ["status"] = e.Status });
            return true;
        }
    }

    /// <returns>False if the index is missing, and no master can create it now.</returns>
    private bool TryAutoCreate(RestCall call, string name)
    {
        if (IsNameInUse(call.Node.Cluster, name)) return true;
        if (!model.HasMaster(call.Node)) return false;

        RequireAutoCreateAllowed(call, name);
        return CreateIndex(call, call.Node.Cluster!, name, []) == UpdateOutcome.Done;
    }

    private void EndReindex(ReindexTask task)
    {
        if (task.Request.Refreshes && !task.IsCancelled && task.Error is null)
            foreach (var copy in Copies(task.Written)) copy.Stored?.Refresh();

        task.EndedAt = model.Now;
        Wake();
    }
}
