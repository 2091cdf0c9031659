using Quorum.Cluster;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Snapshots;
using Quorum.Snapshots.Repair;

namespace Quorum.Restore;

/// <summary>
/// The part of a restore that mends indices which exist and have lost shards. It saves each that can be saved, and
/// names the others with their own next steps.
/// </summary>
internal sealed class InPlaceRestore(RestoreSession session, MendSite site, MendStore store, MendPlan plan)
{
    private readonly List<LeftIndex> _left = [.. plan.Left];

    public MendPlan Plan => plan;

    /// <summary>The request for all that is not mended in place. It is null when there is nothing else.</summary>
    public RestoreRequest? Others { get; private init; }

    /// <summary>What each mended index holds now.</summary>
    public List<string> Results { get; } = [];

    private CancellationToken Cancellation => session.Run.Cancellation;

    public static async Task<InPlaceRestore> PlanAsync(
        RestoreSession session, RestoreRequest request, RestoreSite seen)
    {
        var run = session.Run;
        var infra = session.Cluster.Infra;
        var slots = infra.Slots.Select(slot => slot.Name).ToList();
        var site = new MendSite(session.Client, seen, run.Settings.ClusterName, slots, run.Context.Clock)
        {
            Progress = run.Progress,
            ByCommands = session.Cluster.Connections.ByCommands,
            ByTunnel = session.Cluster.ThroughSsm,
        };
        var store = new MendStore(run.Context.Aws.Ssm, infra.ParameterPath, session.ClusterUuid);
        var record = await store.ReadAsync(seen.Names.Contains, run.Cancellation);
        if (!AskedIndices.MayMend(request)) return new(session, site, store, new()) { Others = request };

        var catalogue = await session.CatalogueAsync();
        var snapshots = await catalogue.ForAsync(request, seen.Oldest, until: null, run.Cancellation);
        var asked = AskedIndices.Split(request, seen, record, snapshots, session.Record, session.Resumes);
        var planner = new MendPlanner(site, record, catalogue, request.Snapshot);
        var plan = await planner.PlanAsync(asked.ToMend, run.Cancellation);
        plan.Whole.AddRange(asked.Whole);
        return new(session, site, store, plan) { Others = asked.Rest };
    }

    /// <exception cref="StageException">A shard would be given up, and the cluster's name was not given.</exception>
    public void RequireConfirmed(string? confirm)
    {
        if (plan.Damaged.Count == 0 || session.Run.Settings.Consent.Confirms(confirm)) return;

        var shards = RestoreSelection.Listed(plan.Damaged.Select(index => $"{index}"));
        var refusing = plan.Damaged.Where(index => index.Stream is null).Select(index => index.Name).ToList();
        var stopped = refusing is [] ? "" : $", and the shippers of {RestoreSelection.Listed(refusing)} are stopped";
        throw new StageException(
            $"Nothing was changed: what {shards} got after the snapshot would be given up for good.",
            $"if no volume has it any more{stopped}: {session.Run.Settings.Consent.Confirming}");
    }

    /// <inheritdoc cref="RestoreSession.AdoptRefillsAsync"/>
    public Task AdoptRefillsAsync() => session.AdoptRefillsAsync(store);

    public async Task RunAsync()
    {
        foreach (var mend in plan.Replaced) await FinishAsync(mend.Index, resumes: true);
        foreach (var mend in plan.Abandoned) await AbandonAsync(mend.Index);
        foreach (var index in plan.Damaged) await MendAsync(index);

        string[] names = [.. plan.Replaced.Select(mend => mend.Index), .. plan.Damaged.Select(index => index.Name)];
        var mended = names.Except(_left.Select(left => left.Name)).ToList();
        var whyYellow = mended.Count == 0 ? null : await session.Watch.ReplicasAsync(mended, Cancellation);
        if (whyYellow is not null) session.Warn(whyYellow);
    }

    /// <exception cref="StageException">An index is not mended. Each has its own next step.</exception>
    public void RequireAllMended()
    {
        if (_left.Count == 0) return;

        foreach (var warning in session.Warnings) session.Run.Output.Say(warning.Value);
        var names = RestoreSelection.Listed(_left.Select(left => left.Name));
        var reasons = string.Concat(_left.Select(left => $"{Environment.NewLine}  {left.Problem.What}"));
        var remedies = _left.Select(left => left.Problem.Remedy).DistinctBy(remedy => remedy.ToString());
        throw new StageException($"Not mended: {names}{reasons}", Remedy.Join(remedies));
    }

    private async Task MendAsync(DamagedIndex index)
    {
        // A mend that is cut off must begin again, and would have refused writes for nothing.
        RunEnd.Current?.Require(site.Clock.Now, index.Time?.Mend ?? TimeSpan.Zero, $"the mend of {index}");

        var mend = MendOf(index.Name);
        try
        {
            await PrepareAsync(mend, index);
            await mend.ReplaceAsync(Cancellation);
        }
        catch (Exception failure) when (failure is StageException || IsRefusal(failure))
        {
            // Once the index is replaced, only the proved copy has its surviving shards.
            if (store.Record.Of(index.Name) is null || await mend.HasReplacedAsync(Cancellation)) throw;

            _left.Add(failure is UnfaithfulCopyException
                ? await new OtherWays(site).UnfaithfulAsync(index, failure.Message, Cancellation)
                : Left(index.Name, failure));
            await AbandonAsync(index.Name);
            return;
        }

        await FinishAsync(index.Name, resumes: false);
        var taken = Durations.Day(index.Snapshot.Started);
        session.Warn($"the snapshot lacks what was written to {index} after {taken}; that is lost");
    }

    /// <summary>After a call without a whole answer, nobody knows what it has done. The record then stays.</summary>
    private static bool IsRefusal(Exception failure) =>
        failure is ElasticsearchException { Status: not null, Type: not ElasticsearchException.TypePartial };

    private static LeftIndex Left(string index, Exception failure)
    {
        Remedy tryAgain = $"remove the cause, then {Advice.Again}";
        var remedy = (failure as StageException)?.Remedy ?? tryAgain;
        return new(index, new($"{index}: {failure.Message}", remedy));
    }

    /// <summary>The next run begins anew, so clients need not wait for it after Ctrl+C or a lost answer.</summary>
    private async Task PrepareAsync(IndexMend mend, DamagedIndex index)
    {
        try
        {
            await mend.PrepareAsync(index, Cancellation);
        }
        catch (Exception failure) when (failure is not StageException && !IsRefusal(failure))
        {
            // A run that has taken over the lock may be holding the writes itself. The first failure matters more.
            if (session.Run.Context.Lock.LostTo is null)
                await mend.ReleaseAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>An index that is stuck keeps its record and its copy, and the others go on.</summary>
    private async Task FinishAsync(string index, bool resumes)
    {
        var mend = MendOf(index);
        try
        {
            if (resumes) await mend.ResumeAsync(Cancellation);
            var result = await mend.FinishAsync(Cancellation);
            session.Run.Output.Say(result);
            Results.Add(result);
        }
        catch (Exception failure) when (failure is StageException || IsRefusal(failure))
        {
            _left.Add(Left(index, failure));
        }
    }

    private Task AbandonAsync(string index)
    {
        var left = _left.Find(each => each.Name == index);
        if (left is { KeepsCopy: true }) return store.RemoveAsync(index, Cancellation);

        return MendOf(index).TakeBackAsync(keepsRefill: left is { IsForGood: false }, Cancellation);
    }

    private IndexMend MendOf(string index) => new(site, store, index, session.Warn);
}
