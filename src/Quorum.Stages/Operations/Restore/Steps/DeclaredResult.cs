using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Steps;

/// <summary>
/// Records the declared indices that a restore or a move has brought, and finds those that clients cannot reach under their name.
/// </summary>
/// <param name="brought">The indices that have arrived.</param>
internal sealed class DeclaredResult(CommandRun run, ElasticsearchClient client, IndexStore store, IReadOnlyCollection<string> brought)
{
    private readonly IndexAdvice _advice = new(run.Settings.ClusterName);

    /// <summary>The prefix of the restored names. Such copies are checked only if their original is lost, and its name is taken.</summary>
    public string Prefix { get; init; } = "";

    public async Task<List<Problem>> RecordAndCheckAsync()
    {
        if (store.Indices.Count == 0) return [];

        var live = await LiveIndices.ReadAsync(client, run.Cancellation);
        var now = await LiveIndices.ReadClockAsync(client, run.Cancellation);
        var faults = new IndexFaults(live, run.Settings);
        var problems = new List<Problem?>();
        foreach (var (alias, record) in store.Indices.ToList())
        {
            var holder = live.HolderOf(alias, record: null);
            if (holder is null || !brought.Contains(holder.Name))
            {
                problems.Add(FindUnreachable(alias, record, holder, live));
                continue;
            }

            // A snapshot from the middle of a rebuild has the index with its write block.
            store.Indices[alias] = record.HeldBy(holder, now);
            if (faults.OfIndex(alias, holder) is { } fault) problems.Add(Problem.Warning($"{fault}", fault.Next));
        }

        await store.SaveAsync();
        return [.. problems.OfType<Problem>()];
    }

    /// <param name="holder">The index that takes the clients' requests, although it has not just arrived.</param>
    private Problem? FindUnreachable(string alias, IndexRecord record, IndexSettings? holder, LiveIndices live)
    {
        var arrived = brought.Where(IsOfThisAlias).Select(live.Indices.GetValueOrDefault).OfType<IndexSettings>();
        var index = arrived.MaxBy(each => (each.Name == record.Index, !each.IsOn(IndexCopy.HiddenSetting), RestoreRecord.CreationOf(each)));
        if (index is null)
            return record.IsPending && !live.IsTaken(alias)
                ? Problem.Warning($"no restored index has the declared name {alias}", $"to create it empty, run {Advice.Deploy}")
                : null;

        // Beside an intact index, a user only wants to look at older data. One that Deploy started empty lacks that data.
        var isStray = holder is not null && holder.Name == alias && !record.IsOf(holder);
        var startedEmpty = holder is not null && record.IsCreatedByQuorum && RestoreRecord.CreationOf(index) < record.CreationDate;
        if (!isStray && (Prefix != "" || (live.IsTaken(alias) && !startedEmpty))) return null;

        var what = $"{index.Name} has arrived without the alias {alias}";
        if (index.IsOn(IndexCopy.HiddenSetting))
            return new(
                $"{what}. It is hidden, so it is the old index of a rebuild, or only a part of the new one",
                $"restore the index that had the alias instead: {Advice.To("RestoreData").With("--restore-indices", alias)}");

        return holder is null
            ? new($"{what}, so clients cannot use it", _advice.AddAlias(alias, index.Name))
            : new($"{what}, because {holder.Name} has taken writes meanwhile", _advice.SaveStrayWrites(alias, holder.Name, index.Name));

        bool IsOfThisAlias(string name) => name == Prefix + record.Index || IndexRecord.IsVersionOf(Prefix + alias, name);
    }
}
