using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>Finds the deployed indices that clients cannot use, although the cluster may be green. It reads no file.</summary>
internal sealed class IndexFaults(LiveIndices live, QuorumSettings settings)
{
    private const string NamePrefix = "index-", Rebuilding = "rebuilding";

    private static readonly string[] Blocks =
        ["index.blocks.write", "index.blocks.read_only", "index.blocks.read_only_allow_delete", "index.blocks.read"];

    private readonly IndexAdvice _advice = new(settings.ClusterName);

    /// <returns>Neither a value nor an error if the cluster has no declared index and no rollover alias.</returns>
    public static async Task<Reading<List<DiagnosedProblem>>> ReadAsync(
        ProvisionedCluster cluster, ElasticsearchClient client, CancellationToken cancellation)
    {
        try
        {
            var store = await IndexStore.OpenAsync(cluster.Context, cancellation);
            if (store.IsEmpty) return new Skipped("no index is declared");

            var live = await LiveIndices.ReadAsync(client, cancellation);
            var recoveries = await UnfinishedRecoveries.ReadAsync(cluster, live, cancellation);
            return new IndexFaults(live, cluster.Context.Settings).In(store, recoveries);
        }
        catch (Exception failure) when (failure.IsRemoteFailure)
        {
            return new Failed(failure.Message);
        }
    }

    public static bool Includes(string problemName) => problemName.StartsWith(NamePrefix, StringComparison.Ordinal);

    public static bool IsOfARebuild(DiagnosedProblem fault) => fault.Name == NamePrefix + Rebuilding;

    /// <summary>The name of the consent to start again without the documents.</summary>
    public static string EmptyStartName(string alias, IndexRecord? record) =>
        Consent.NameOf($"empty-{alias}", $"{record?.Index}", $"{record?.CreationDate}");

    public List<DiagnosedProblem> In(IndexStore store, UnfinishedRecoveries recoveries)
    {
        var ofIndices = store.Indices.Where(each => !recoveries.Include(each.Key, each.Value)).Select(each => Of(each.Key, each.Value));
        var plain = store.RolloverAliases.Where(each => live.Indices.ContainsKey(each.Key));
        return [.. ofIndices.OfType<DiagnosedProblem>(), .. plain.Select(each => Unrolled(each.Key, each.Value))];
    }

    /// <returns>Null if clients can use the index.</returns>
    public DiagnosedProblem? Of(string alias, IndexRecord record)
    {
        var holder = live.HolderOf(alias, record);
        if (record.Rebuild is not null)
        {
            var effect = holder?.IsOn(MoveMark.BlockSetting) == true
                ? $"{holder.Name} rejects writes, because it has {MoveMark.BlockSetting}"
                : "the index still takes writes";
            return Fault(Rebuilding, $"the rebuild of index {alias} is not finished", effect, $"to end it, run {Advice.Deploy}");
        }

        if (holder is not null) return OfIndex(alias, holder);

        return live.Aliases.Contains(alias) ? null : Absent(alias, record);
    }

    /// <returns>Null if the index is open, and has no block.</returns>
    public DiagnosedProblem? OfIndex(string alias, IndexSettings holder)
    {
        if (holder.IsClosed)
            return Fault("closed", $"index {alias} is unusable", $"{holder.Name} is closed", _advice.Open(holder.Name));

        if (Array.FindAll(Blocks, holder.IsOn) is not [_, ..] blocks) return null;

        Remedy remedy = $"unless a migration still needs the block, lift it: {_advice.Reset(holder.Name, blocks)}";
        return Fault("blocked", $"index {alias} rejects requests", $"{holder.Name} has {Words.List(blocks)}", remedy);
    }

    /// <summary>Explains a name that has no alias, although an index of it exists or has existed.</summary>
    public DiagnosedProblem Absent(string alias, IndexRecord? record)
    {
        var restore = Advice.To("RestoreData").With("--restore-indices", alias);
        var survivor = live.Indices.ContainsKey(record?.Index ?? "") && record!.Index != alias ? record.Index : null;
        if (live.Indices.TryGetValue(alias, out var stray))
        {
            var remedy = survivor is not null ? _advice.SaveStrayWrites(alias, alias, survivor)
                : record?.Index == alias ? RestoreBeside(restore, stray)
                : $"restore it, which then prints how to save the stray writes: {restore}";
            return Fault("stray", $"index {alias} lacks its documents", "a write has created a plain index in its place", remedy);
        }

        if (survivor is not null)
            return Fault("missing", $"the alias {alias} is missing", $"{survivor} exists without it", _advice.AddAlias(alias, survivor));

        if (record is { IsPending: true })
            return Fault("missing", $"index {alias} is missing", "no restore has brought it, and it is not created yet", Advice.Deploy);

        var startEmpty = settings.Consent.CommandAlsoAllowing([EmptyStartName(alias, record)], Advice.Deploy);
        if (record is not null)
            return Fault(
                "missing",
                $"index {alias} is missing",
                $"{record.Index} was deleted, and an empty index would hide the loss",
                $"restore it: {restore}\nor start it empty: {startEmpty}");

        return Fault(
            "missing",
            $"index {alias} was not created",
            $"{Words.ShortList(VersionsOf(alias))} may hold its documents, but lacks the alias",
            $"if so, add the alias: {_advice.AddAlias(alias, VersionsOf(alias).Last())}\nor start it empty: {startEmpty}");
    }

    public IEnumerable<string> VersionsOf(string alias) =>
        live.Indices.Keys.Where(index => IndexRecord.IsVersionOf(alias, index)).OrderBy(index => (index.Length, index));

    private static DiagnosedProblem Fault(string kind, string what, string why, Remedy next) =>
        new(NamePrefix + kind, what, why, next, IndexAdvice.Page);

    /// <summary>The lost index had the same name as the stray one, so only the time tells their snapshots apart.</summary>
    private static Remedy RestoreBeside(Advice restore, IndexSettings stray)
    {
        var created = DateTimeOffset.FromUnixTimeMilliseconds(RestoreRecord.CreationOf(stray));
        var copy = restore.With("--restore-prefix", $"{stray.Name}-restored-").With("--restore-before", RestoreRequest.TextOf(created));
        return $"restore it under another name, which then prints how to save the stray writes: {copy}";
    }

    private DiagnosedProblem Unrolled(string alias, string first)
    {
        Remedy create = live.IsTaken(first) ? "" : (Remedy)$"create the first index: {_advice.Request("PUT", $"/{first}")}";
        var why = "it was written to before the rollover alias had a first index, so no policy will ever roll it over or delete it";
        return Fault("stray", $"{alias} is a plain index", why, create.Then(_advice.SaveStrayWrites(alias, alias, first)));
    }
}
