using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Operations.Restore.Choice;

/// <summary>Replaces each declared name in a restore's request with the index that had that alias. A snapshot shows no aliases.</summary>
/// <param name="isOwnRepository">False for the snapshots of another cluster, of which the records know nothing.</param>
internal sealed class DeclaredNames(IndexStore store, SnapshotCatalogue catalogue, bool isOwnRepository, CancellationToken cancellation)
{
    /// <exception cref="StageException">The record does not cover the snapshot, so the user must name an index.</exception>
    public async Task<RestoreRequest> ResolveAsync(RestoreRequest request, ElasticsearchVersion oldestNodeVersion)
    {
        var names = new List<string>();
        foreach (var name in request.Indices)
            names.Add(store[name] is { } record && record.Index != name ? await ResolveAsync(name, record) : name);

        return request with { Indices = [.. names.Distinct()] };

        async Task<string> ResolveAsync(string alias, IndexRecord record)
        {
            var candidates = RestoreSelection.Candidates(catalogue.All, request, oldestNodeVersion);
            var newest = await catalogue.FindFirstAsync(candidates, each => each.HasCompleteCopy(record.Index), cancellation);

            // A newer index may have got the alias from an application, or from a run that was killed before it could record that.
            if (isOwnRepository && newest?.Started >= record.Since && IndicesIn(newest, alias, record).First() == record.Index)
                return record.Index;

            // A plain index of that name is the last choice, because a write creates one after the declared index is lost.
            var snapshot = await catalogue.FindFirstAsync(candidates, each => IndicesIn(each, alias, record).Any(), cancellation);
            if (snapshot is null) return catalogue.All.Any(each => each.Indices.Contains(alias)) ? alias : record.Index;

            var choices =
                from index in IndicesIn(snapshot, alias, record)
                let indices = JoinedNames.Join(request.Indices.Select(name => name == alias ? index : name))
                select (Remedy)Advice.Rerun.With("--restore-indices", indices).With("--restore-snapshot", snapshot.Snapshot);
            throw new StageException(
                $"Nothing was changed: Quorum cannot tell which index had the alias {alias} in snapshot {snapshot.Snapshot}, "
                    + $"taken {Durations.Day(snapshot.Started)}. It has {Words.ShortList(IndicesIn(snapshot, alias, record))}. "
                    + "A higher number is usually newer, but a snapshot from the middle of a rebuild has only a part of that index.",
                Remedy.Join(choices));
        }
    }

    private static IEnumerable<string> IndicesIn(SnapshotContent snapshot, string alias, IndexRecord record) =>
        snapshot.Indices.Where(index => index == record.Index || IndexRecord.IsVersionOf(alias, index)).OrderDescending(IndexSeries.ByAge);
}
