using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations.Fit;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>
/// Compares the files of <c>cluster/indices</c> with the cluster. A plan and a deployment both use it, and it changes nothing.
/// </summary>
internal sealed class IndexReview(QuorumSettings settings, IndexStore store, LiveIndices live, UnfinishedRecoveries recoveries)
{
    private readonly IndexFaults _faults = new(live, settings);
    private readonly IndexAdvice _advice = new(settings.ClusterName);

    public List<IndexStep> Steps { get; } = [];

    /// <summary>The deployed indices whose file was deleted.</summary>
    public List<Change> Releases =>
    [
        .. from alias in store.Indices.Keys.Except(Steps.Select(step => step.Alias))
           select new Change(Verb.Release, new(Kind.Index, alias), null, null, null, "it has no file now, and stays in the cluster"),
    ];

    public IEnumerable<Problem> Faults => _faults.In(store, recoveries);

    /// <summary>A team that uses none of this pays no request for it.</summary>
    public static bool IsNeeded(IndexStore store, IEnumerable<Definition> declared, IndexRules rules) =>
        !store.IsEmpty || declared.Any(each => each.Id.Kind == Kind.Index) || rules.RolloverAliases.Any();

    public static async Task<IndexReview> ReadAsync(
        ProvisionedCluster cluster, ElasticsearchClient client, IndexStore store, IEnumerable<Definition> declared,
        CancellationToken cancellation)
    {
        var live = await LiveIndices.ReadAsync(client, cancellation);
        var files = declared.Where(each => each.Id.Kind == Kind.Index).ToList();
        var holders = files.Select(file => live.HolderOf(file.Id.Name, store[file.Id.Name])?.Name).OfType<string>();
        var describing = client.DescribeIndicesAsync(holders.Distinct(), cancellation);
        var recoveries = await UnfinishedRecoveries.ReadAsync(cluster, live, cancellation);
        var review = new IndexReview(cluster.Context.Settings, store, live, recoveries);
        var descriptions = await describing;
        review.Steps.AddRange(files.Select(file => review.StepFor(file, descriptions)));
        return review;
    }

    public bool Has(string index) => live.IsTaken(index);

    public IEnumerable<Incompatibility> RefusalsOf(IndexStep step, IndexRules rules) =>
    [
        .. step.Live is var (index, _) ? IndexRules.CheckLive(step.File, index.Settings, _advice) : [],
        .. step.Verb is Verb.Create or Verb.Rebuild ? rules.Check(step.File, step.NewName) : [],
    ];

    /// <summary>Returns a warning for each rollover alias that does not exist yet.</summary>
    public IEnumerable<Problem> MissingFirstIndices(IndexRules rules) =>
        from rollover in rules.RolloverAliases
        where !live.IsTaken(rollover.Alias)
        select Problem.Warning(
            $"the rollover alias {rollover.Alias} has no index yet, so a write would create a plain index that no policy deletes",
            $"before the first write, create its first index: {_advice.CreateFirstIndex(rollover.Alias, rollover.First)}");

    private IndexStep StepFor(Definition file, Dictionary<string, IndexDescription> descriptions)
    {
        var alias = file.Id.Name;
        var record = store[alias];
        var holder = live.HolderOf(alias, record);

        // A name that was never used is taken again, so that a first index keeps the number 1 after an interruption or a restore.
        var lastNumber = record is { IsPending: true, LastNumber: 1 } && holder is null ? 0 : record?.LastNumber ?? 0;
        var step = new IndexStep(file, record, live.FreeNumberAfter(alias, Math.Max(lastNumber, NumberOf(alias, holder?.Name))));
        if (recoveries.Include(alias, record))
            return step with { Obstacle = Problem.Warning($"index {alias} waits until the unfinished restore or move has ended") };

        if (live.Aliases[alias].Count() > 1)
            return step with { Obstacle = new($"the alias {alias} has several indices", $"leave it only one, then run {Advice.Deploy}") };

        if (holder is null) return MayCreate(alias, record) ? step : step with { Obstacle = InFull(_faults.Absent(alias, record)) };

        if (holder.IsClosed) return step with { Obstacle = InFull(_faults.OfIndex(alias, holder)) };

        var index = descriptions[holder.Name];
        var diff = IndexDiff.Between(IndexShape.Of(index.Definition), IndexShape.Of(file), record?.Declared ?? []);
        return step with { Live = (index, diff) };
    }

    private bool MayCreate(string alias, IndexRecord? record)
    {
        if (live.IsTaken(alias) || live.IsTaken(record?.Index ?? "")) return false;

        var isFirst = record?.IsPending ?? !_faults.VersionsOf(alias).Any();
        return isFirst || settings.Consent.AllowsThisRun(IndexFaults.EmptyStartName(alias, record));
    }

    private static Problem? InFull(Problem? fault) => fault is null ? null : new($"{fault}", fault.Remedy);

    private static int NumberOf(string alias, string? index) =>
        index?.StartsWith($"{alias}-", StringComparison.Ordinal) == true ? NewIndex.ToNumber(index[(alias.Length + 1)..]) ?? 0 : 0;
}
