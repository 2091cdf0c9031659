using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Kibana;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Infra.Kibana;
using Quorum.Operations.Restore.Choice;
using Quorum.Operations.Restore.Lifecycles;
using Quorum.Operations.Restore.Steps;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;
using Quorum.Rollout.Rules;

namespace Quorum.Operations.Restore;

/// <summary>Describes what is lost when a restore replaces the cluster state.</summary>
/// <param name="Lines">The lines to print in the plan.</param>
/// <param name="NeedsConfirm">True when the current state cannot be saved in a snapshot first.</param>
internal sealed record StateRestoreImpact(IReadOnlyList<string> Lines, bool NeedsConfirm);

/// <summary>Restores the global state and the feature states, and keeps Quorum's logins working afterwards.</summary>
internal sealed class StateRestore(RestoreSession session)
{
    private const string KibanaFeature = "kibana";

    private IProgress<StageProgress> Progress => session.Run.Progress;

    private CancellationToken Cancellation => session.Run.Cancellation;

    /// <summary>Describes what would be lost by restoring Elasticsearch's global state and feature states. Changes nothing.</summary>
    /// <exception cref="StageException">The restore could not finish, for example because shard allocation is disabled.</exception>
    public async Task<StateRestoreImpact> PreviewAsync(RestorePlan plan)
    {
        var lines = new List<string>();
        if (plan.Target.Placeholders.Count > 0)
            lines.Add($"  delete  the empty {Words.ShortList(plan.Target.Placeholders)}, to be replaced from the snapshot");
        if (plan.Features.Count == 0 || session.Record is { HasState: true }) return new(lines, NeedsConfirm: false);

        await RequireFinishableAsync(plan);

        var isRed = (await session.Client.HealthAsync(Cancellation)).Status == HealthStatus.Red;
        var hasUndoSnapshot = session.Record is null ? !isRed : session.Record.Undo is not null;
        var changes = $"all changes to {Words.List(plan.Features)} since the snapshot";
        lines.Add(hasUndoSnapshot
            ? $"  discard {changes}; the current state will be saved in snapshot quorum-{RestoreSelection.Undo}-…"
            : $"  discard {changes}, permanently: no snapshot can save them first, because the cluster is red");

        if (!plan.Request.IsWholeCluster && plan.Features.Intersect([RestoreRequest.GlobalState, RestoreRequest.Security]).Any())
            lines.Add("  note    before you restore, stop each log shipper (such as Filebeat) that was set up after the snapshot. "
                + "The restore can remove its ingest pipeline or permissions, and the shipper would then drop log lines");
        if (plan.Features.Contains(RestoreRequest.GlobalState)) lines.AddRange(LiveRetentions.PlanLines(plan.Target));
        if (LacksKibanaKeys(plan)) lines.Add($"  note    {KibanaKeysWarning}");
        return new(lines, NeedsConfirm: !hasUndoSnapshot && session.Record is null);
    }

    /// <summary>Runs the restore, and restarts Kibana if the restore fails or is interrupted.</summary>
    public async Task<T> RestartKibanaOnFailureAsync<T>(RestorePlan plan, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception) when (session.Cluster.Kibana is not null && StopsKibana(plan))
        {
            await ResumeKibanaAsync();
            throw;
        }
    }

    /// <returns>The restore's progress, updated to show that the cluster state is restored.</returns>
    public async Task<RestoreRecord> RunAsync(RestorePlan plan, RestoreRecord record)
    {
        // Kibana must not write while its indices are replaced.
        var kibana = session.Cluster.Kibana;
        if (kibana is not null && StopsKibana(plan)) await kibana.Service.StopAsync(Cancellation);
        await HiddenIndices.DeleteAsync(session.Client, plan.Target, Cancellation);
        if (LacksKibanaKeys(plan)) session.Warn(KibanaKeysWarning);

        if (plan.Features.Count > 0 && !record.HasState)
        {
            // This comes first, because the global state replaces the list of the roles that cluster/ declares.
            if (session.Logins is not null) await session.NoteSecurityAsync();
            if (plan.Features.Contains(RestoreRequest.GlobalState)) await RestoreGlobalStateAsync(record);
            await RestoreFeaturesAsync(plan, record);

            record = record with
            {
                HasState = true,
                SnapshotPolicies = record.SnapshotPolicies is null ? null : [],
                EnabledUsers = record.EnabledUsers is null ? null : [],
            };
            await session.SaveAsync(record);
        }
        else
        {
            // An earlier release has left the snapshot's policies and users in place.
            if (plan.Features.Contains(RestoreRequest.GlobalState) && record.SnapshotPolicies is null)
                await new LiveSnapshotPolicies(session).PutBackAsync(former: null);
            if (session.Logins is not null && record.EnabledUsers is null)
                await new RestoredUsers(session).DisableRevivedAsync(record, reverted: null, await IsFromThisClusterAsync(plan));
        }

        if (session.Logins is null) return record;

        await session.Logins.DeleteSnapshotPasswordAsync(Cancellation);
        await SecurityNote.DeleteAsync(session.Client, Cancellation);
        return record;
    }

    private string KibanaKeysWarning =>
        "Kibana can read the restored connectors, rules and reports only with the encryption keys "
        + "of the other cluster, which took the snapshot. "
        + $"Copy that cluster's SSM parameters {KibanaComponent.Name}/*-key "
        + $"to the same names under {session.Cluster.Infra.ParameterPath}/, "
        + "unless you have already done so. "
        + "If the keys are lost, enter the connectors' secrets again, and switch each rule off and on to give it a new API key";

    private bool LacksKibanaKeys(RestorePlan plan) =>
        !session.IsFromOwnRepository && plan.Features.Contains(KibanaFeature);

    private static bool StopsKibana(RestorePlan plan) =>
        plan.Features.Contains(KibanaFeature) || plan.Target.Placeholders.Count > 0;

    private async Task ResumeKibanaAsync()
    {
        try
        {
            await session.Cluster.Kibana!.Service.ResumeAsync(CancellationToken.None);
        }
        catch (Exception e) when (e.IsRemoteFailure)
        {
            // Do not throw, because that would hide the restore's own failure. Running the restore again also starts Kibana.
            session.Run.Output.Say($"Kibana was stopped for the restore, and could not be started again: {e.Message}\n"
                + "Kibana stays stopped until you run the restore again.");
        }
    }

    private async Task RequireFinishableAsync(RestorePlan plan)
    {
        var needsShards = plan.Pending.Count > 0 || plan.Features.Any(name => name != RestoreRequest.GlobalState);
        var settings = await session.Client.EffectiveSettingsAsync(Cancellation);
        if (needsShards && settings.Find(DisablingSettings.Enable) is { } allocation && allocation.Value.ToLowerInvariant() == "none")
            throw new StageException(
                $"Nothing was changed: the cluster setting {allocation.Name} is none, so no restored shard would start.",
                $"unless somebody still needs the setting, reset it: {Superuser.ResetSetting(allocation, "all")}, then run {Advice.Rerun}");

        var losesKibanasToken = !session.IsFromOwnRepository && plan.Features.Contains(RestoreRequest.Security);
        if (losesKibanasToken && session.Cluster.Kibana is not null && session.Client.UsesRunCommand)
            throw new StageException(
                "Nothing was changed: Kibana would need a new service token after the restore. "
                    + "Creating it requires a Session Manager tunnel, because RunCommand would keep the token in its history.",
                $"install session-manager-plugin, then run {Advice.Rerun}");
    }

    /// <summary>
    /// Restores the global state before any index, because data streams need its templates. This cluster's allocation settings are then
    /// reapplied, because the restored settings could prevent shards from starting.
    /// </summary>
    private async Task RestoreGlobalStateAsync(RestoreRecord record)
    {
        // An interrupted restore may have left the snapshot's block. Only a request that does nothing else can lift it.
        var blocks = (await session.ReadKeptSettingsAsync()).Keys.Where(RestoreSession.IsBlock).Except(record.Placement.Keys).ToList();
        if (blocks.Count > 0) await session.Client.PutSettingsAsync(blocks.ToDictionary(name => name, string? (_) => null), Cancellation);

        await new LiveRetentions(session).RunStoppedAsync(
            record, () => session.Client.RestoreAsync(session.Repository, record.Snapshot, new([]) { GlobalState = true }, Cancellation));
        Progress.Report(new(RestoreRequest.GlobalState, "restored"));

        var restored = await session.ReadKeptSettingsAsync();
        var names = restored.Keys.Union(record.Placement.Keys);
        var previous = names.ToDictionary(name => name, name => record.Placement.GetValueOrDefault(name));
        await ArchivedSettings.UpdateClusterAsync(session.Client, previous, session.Warn, Cancellation);
        await new LiveSnapshotPolicies(session).PutBackAsync(record.SnapshotPolicies);
        if (previous.Keys.Any(Exclusions.Includes)) await session.Client.ReapplyExclusionsAsync(Cancellation);

        // A snapshot from the middle of a roll has its shutdown records, which would take those nodes out of the load balancer.
        var shutdowns = await session.Client.ShutdownsAsync(Cancellation) ?? [];
        foreach (var node in shutdowns.Select(shutdown => shutdown.NodeId).Except(record.Shutdowns ?? []))
            await session.Client.DeleteShutdownAsync(node, Cancellation);

        await session.OwnSnapshots.EnsureAsync(Progress, Cancellation);
        await ReapplyBackupAsync(arePoliciesBack: record.SnapshotPolicies is not null);
    }

    /// <summary>Sets up the backup repository again. An unreachable bucket does not stop the restore.</summary>
    private async Task ReapplyBackupAsync(bool arePoliciesBack)
    {
        var goal = RepositoryGoal.ForBackup(session.Run.Settings, session.Cluster.Infra, session.ClusterUuid);
        if (goal is null) return;

        try
        {
            await new ClusterSnapshots(session.Client, goal, session.Run.Context.Clock).EnsureAsync(Progress, Cancellation);
        }
        catch (StageException failure)
        {
            Remedy remedy = $"when the repository works, set it up again with its snapshot policies: {Advice.Snapshot}";
            session.Note(new Problem(failure.Message, remedy) { IsWarning = arePoliciesBack });
        }
    }

    private async Task RestoreFeaturesAsync(RestorePlan plan, RestoreRecord record)
    {
        var features = plan.Snapshot.FeatureStates.Where(each => plan.Features.Contains(each.FeatureName)).ToList();
        if (features.Count == 0) return;

        var logins = session.Logins;
        var restoreRequest = new RestoreOrder([]) { Features = [.. features.Select(each => each.FeatureName)] };
        await session.Client.RestoreAsync(session.Repository, plan.Snapshot.Snapshot, restoreRequest, Cancellation);
        Progress.Report(new("features", "restoring", Detail: Words.List(restoreRequest.Features)));

        if (logins is not null) await logins.RecoverSuperuserAsync(Cancellation);
        await session.Watch.PrimariesAsync(features.SelectMany(each => each.Indices), Cancellation);

        if (logins is not null) await new RestoredAccess(session, plan, record).RepairAsync(await IsFromThisClusterAsync(plan));
        session.Cluster.ForgetLogins();
    }

    /// <summary>
    /// A recreated cluster reuses the previous cluster's repository. A snapshot there therefore belongs to this cluster only if it was
    /// taken after this cluster formed.
    /// </summary>
    private async Task<bool> IsFromThisClusterAsync(RestorePlan plan) =>
        session.IsFromOwnBackup
        || (session.IsFromOwnRepository && await session.Cluster.Site.Store.BootstrappedAtAsync(Cancellation) <= plan.Snapshot.Started);
}
