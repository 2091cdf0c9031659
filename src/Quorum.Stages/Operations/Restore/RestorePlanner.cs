using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Slots;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore;

/// <summary>Chooses the snapshots of a restore, and checks its plans. It changes nothing.</summary>
internal sealed class RestorePlanner(RestoreSession session)
{
    private RestoreRecord? Record => session.Record;

    private CancellationToken Cancellation => session.Run.Cancellation;

    /// <param name="request">What to restore. It excludes existing indices that only need their lost shards repaired.</param>
    /// <param name="unwritten">The indices that the restore may replace without asking.</param>
    /// <exception cref="StageException">The restore is refused, and nothing was changed.</exception>
    public async Task<RestorePlans> PlanAsync(RestoreRequest request, RestoreSite target, UnwrittenIndices unwritten)
    {
        if (Record is not null && !await ShouldResumeAsync(request, target.Without(unwritten.Names))) session.IgnoreRecord();

        // Delete the existing indices only on the first attempt. When a restore resumes, the indices with those names are already the
        // restored indices, and clients may have written to them.
        var replaced = ReplacedData.None;
        if (request.ReplacesExisting && Record is null)
            (replaced, target) = await ReplacedData.ReadAsync(session.Client, request, target, Cancellation);

        var (choice, snapshots) = await ChooseAsync(request, target);
        var catalogue = await session.CatalogueAsync();
        var oldestChosen = choice.Parts.Select(part => part.Snapshot).MinBy(snapshot => snapshot.StartTimeInMillis);
        if (Record is null) await catalogue.RequireNewestReadableAsync(request.Snapshot, oldestChosen, Cancellation);

        unwritten = SelectReplaced(unwritten, request, choice, target);
        var plans = await PlansOfAsync(choice, target.Without(unwritten.Names));
        if (!session.IsFromOwnRepository) await MountedIndices.RequireNoneAsync(session.Client, plans, Cancellation);

        if (Record is not { HasState: true }) await RequireSafeStateAsync(plans[0]);
        var state = await new StateRestore(session).PreviewAsync(plans[0]);
        var gaps = await FindGapsAsync(request, plans, catalogue);
        return new(plans, choice, state, snapshots.Max(each => each.EndTimeInMillis))
        {
            Replaced = replaced,
            Unwritten = unwritten,
            Gaps = gaps,
        };
    }

    /// <summary>A snapshot shows no aliases, so in a cluster that has nothing else, a wildcard replaces all unwritten indices.</summary>
    private static UnwrittenIndices SelectReplaced(
        UnwrittenIndices unwritten, RestoreRequest request, SnapshotChoice choice, RestoreSite target)
    {
        if (request.Prefix != "") return UnwrittenIndices.None;

        var isOtherwiseEmpty = !target.Without(unwritten.Names).Names.Any(RestoreSelection.IsUserData);
        if (request.IsWholeCluster || (isOtherwiseEmpty && request.Indices.Contains("*"))) return unwritten;

        var arriving = choice.Parts.SelectMany(part => RestoreSelection.Indices(part.Snapshot, part.Request));
        return unwritten.ReplacedBy([.. arriving.Select(index => index.Name)]);
    }

    /// <summary>
    /// Returns a problem for each snapshot that lacks requested indices of the snapshot before it. It is only a warning if the user has
    /// named the snapshot.
    /// </summary>
    private async Task<List<Problem>> FindGapsAsync(RestoreRequest request, List<RestorePlan> plans, SnapshotCatalogue catalogue)
    {
        var gaps = new List<Problem>();
        var planned = plans.SelectMany(plan => plan.Indices).Select(index => index.Name);

        // An index that is requested by its exact name comes from whichever snapshot has it.
        var hasWildcard = SnapshotChoice.NeedsFullSnapshot(request);
        foreach (var plan in plans.Where(plan => hasWildcard || plan.Indices.Any(index => index.Stream is not null)))
        {
            var previous = await catalogue.FindFirstAsync(SnapshotGap.Before(plan.Snapshot, catalogue.All), _ => true, Cancellation);
            if (previous is null) continue;

            var live = plan.Target.Indices.Keys.Select(IndexNameVariants.OriginalName).ToHashSet();
            var selected = RestoreSelection.Indices(previous, request)
                .Where(index => !live.Contains(IndexNameVariants.OriginalName(index.As)))
                .Select(index => index.Name)
                .Where(index => FullSnapshots.UserIndexNames([index]).Count > 0);
            var brought = plan.Indices.Select(index => index.Name).ToList();
            var missing = SnapshotGap.Find(selected, brought, plan.Snapshot.Indices.Concat(planned));
            if (missing is []) continue;

            var gap = SnapshotGap.Warning(plan.Snapshot, previous, missing, plan.CommandFor(missing, previous.Snapshot));
            gaps.Add(gap with { IsWarning = request.Snapshot is not null });
        }

        return gaps;
    }

    /// <summary>
    /// Returns whether this run should resume the interrupted restore that is recorded in SSM. Elasticsearch finishes a restore even after
    /// Quorum exits, so the recorded restore may have finished months ago. If data has been lost again since then, it must be restored from
    /// the newest snapshot instead of the recorded snapshot.
    /// </summary>
    private async Task<bool> ShouldResumeAsync(RestoreRequest request, RestoreSite target)
    {
        var catalogue = await session.CatalogueAsync();
        var recordedSnapshot =
            await catalogue.FindFirstAsync(catalogue.All.Where(each => each.Snapshot == Record!.Snapshot), _ => true, Cancellation);
        if (recordedSnapshot is null) return false;
        if (request.IsWholeCluster) return true;
        if (request.Features.Length > 0)
        {
            var all = await catalogue.LoadForAsync(request with { Snapshot = null }, target.Oldest, finishedByMillis: null, Cancellation);
            return !Record!.IsLostAgain(request.Features, target, recordedSnapshot, all);
        }

        var (choice, _) = await ChooseAsync(request, target);
        return (await PlansOfAsync(choice, target)).TrueForAll(plan => plan.Pending.Count == 0);
    }

    /// <summary>Chooses the snapshots to restore. A resumed run considers only the snapshots that the interrupted run could see.</summary>
    private async Task<(SnapshotChoice Choice, List<SnapshotContent> Candidates)> ChooseAsync(RestoreRequest request, RestoreSite target)
    {
        var requested = Record is { SnapshotsUntil: null } ? request with { Snapshot = Record.Snapshot } : request;
        var catalogue = await session.CatalogueAsync();
        var snapshots = await catalogue.LoadForAsync(requested, target.Oldest, Record?.SnapshotsUntil, Cancellation);
        return (SnapshotChoice.For(snapshots, requested, target.Oldest), snapshots);
    }

    private async Task<List<RestorePlan>> PlansOfAsync(SnapshotChoice choice, RestoreSite target)
    {
        var plans = new List<RestorePlan>();
        foreach (var part in choice.Parts)
        {
            var name = part.Snapshot.Snapshot;
            var found = await session.Client.SnapshotContentsAsync(session.Repository, name, Cancellation);
            var snapshot = found.Single();
            var withoutPlaceholders =
                await HiddenIndices.WithoutPlaceholdersAsync(session.Client, part.Request, snapshot, target, Cancellation);
            plans.Add(new(part.Request, snapshot, withoutPlaceholders, session.IsResuming));
        }

        return plans;
    }

    /// <summary>Refuses to restore a cluster state that would stop the nodes or lock Quorum out.</summary>
    private async Task RequireSafeStateAsync(RestorePlan plan)
    {
        if (plan.Features.Contains(RestoreRequest.GlobalState))
            await ReadinessPort.RequireSafeGlobalRestoreAsync(session.Run.Context.EcsCluster, session.Cluster.Infra, Cancellation);
        if (session.Logins is null) return;

        var isOlderThanSnapshot = await session.IsOlderThanSnapshotAsync(session.Cluster.Secrets.Names.ElasticPassword, plan);
        var keepsPassword = session.IsFromOwnRepository && isOlderThanSnapshot;
        if (!keepsPassword) await session.Logins.RequireFallbackLoginAsync(Cancellation);
    }
}
