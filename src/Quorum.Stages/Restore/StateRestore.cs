using Quorum.Clients.Aws;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra.Kibana;
using Quorum.Kibana;
using Quorum.Rollout;
using Quorum.Snapshots;
using Quorum.Snapshots.Choice;
using Quorum.Snapshots.Restore;

namespace Quorum.Restore;

/// <summary>What replacing the cluster's state will cost.</summary>
/// <param name="Lines">For the plan.</param>
/// <param name="NeedsConfirm">No snapshot can keep what is replaced.</param>
internal sealed record StateOutlook(IReadOnlyList<string> Lines, bool NeedsConfirm);

/// <summary>Restores the global state and the feature states, and keeps Quorum's logins working afterwards.</summary>
internal sealed class StateRestore(RestoreSession session)
{
    private const string KibanaFeature = "kibana", Allocation = "cluster.routing.allocation.enable";

    private IProgress<StageProgress> Progress => session.Run.Progress;

    private CancellationToken Cancellation => session.Run.Cancellation;

    /// <summary>Checks what could fail after the state is replaced, and says what will be gone.</summary>
    /// <exception cref="StageException">The restore could not be finished, and nothing was changed.</exception>
    public async Task<StateOutlook> LookAsync(RestorePlan plan)
    {
        var lines = new List<string>();
        if (plan.Site.Placeholders.Count > 0)
            lines.Add($"  delete  the empty {RestoreSelection.Listed(plan.Site.Placeholders)}, for the snapshot's");
        if (plan.Features.Count == 0 || session.Record is { HasState: true }) return new(lines, NeedsConfirm: false);

        await RequireFinishableAsync(plan);

        var isRed = (await session.Client.HealthAsync(Cancellation)).Status == HealthStatus.Red;
        var isKept = session.Record is null ? !isRed : session.Record.Undo is not null;
        var changes = $"what was made or changed in {Words.List(plan.Features)} since the snapshot";
        lines.Add(isKept
            ? $"  gone    {changes}; the snapshot quorum-{RestoreSelection.Undo}-… keeps it"
            : $"  gone    for good: {changes}, because no snapshot of a red cluster can keep it");

        if (!plan.Request.IsWholeCluster && plan.Features.Intersect([RestoreRequest.GlobalState, RestoreRequest.Security]).Any())
            lines.Add("  first   stop each shipper whose pipeline or rights are younger than that: it would drop its lines");
        if (LacksKibanasKeys(plan)) lines.Add($"  note    {KibanasKeys}");
        return new(lines, NeedsConfirm: !isKept && session.Record is null);
    }

    /// <summary>Does the work, and lets Kibana start again if the work fails or is interrupted.</summary>
    public async Task<T> WithKibanaBackAsync<T>(RestorePlan plan, Func<Task<T>> work)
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

    /// <returns>The record, which says afterwards that the state is restored.</returns>
    public async Task<RestoreRecord> RunAsync(RestorePlan plan, RestoreRecord record)
    {
        // Kibana must not write while its indices are replaced.
        var kibana = session.Cluster.Kibana;
        if (kibana is not null && StopsKibana(plan)) await kibana.Service.StopAsync(Cancellation);
        await HiddenIndices.DeleteAsync(session.Client, plan.Site, Cancellation);
        if (LacksKibanasKeys(plan)) session.Warn(KibanasKeys);

        if (plan.Features.Count > 0 && !record.HasState)
        {
            if (plan.Features.Contains(RestoreRequest.GlobalState)) await RestoreGlobalStateAsync(record);
            await RestoreFeaturesAsync(plan, record);

            record = record with { HasState = true };
            await session.SaveAsync(record);
        }

        if (session.Logins is not null) await session.Logins.ForgetFormerAsync(Cancellation);
        return record;
    }

    private string KibanasKeys =>
        "Kibana can read the restored connectors, rules and reports only with the other cluster's keys. "
        + $"Copy its parameters {KibanaComponent.Name}/*-key to {session.Cluster.Infra.ParameterPath}/ first. "
        + "If they are lost, enter the connectors' secrets again, and switch each rule off and on";

    private bool LacksKibanasKeys(RestorePlan plan) =>
        !session.IsFromOwnRepository && plan.Features.Contains(KibanaFeature);

    private static bool StopsKibana(RestorePlan plan) =>
        plan.Features.Contains(KibanaFeature) || plan.Site.Placeholders.Count > 0;

    private async Task ResumeKibanaAsync()
    {
        try
        {
            await session.Cluster.Kibana!.Service.ResumeAsync(CancellationToken.None);
        }
        catch (Exception e) when (e is StageException or TransientPortException or RefusedPortException)
        {
            // The failure of the restore is the one to tell, and the same command starts Kibana at its end.
            session.Run.Output.Say($"Kibana stays stopped until the restore is finished: {e.Message}");
        }
    }

    private async Task RequireFinishableAsync(RestorePlan plan)
    {
        var needsShards = plan.Pending.Count > 0 || plan.Features.Any(name => name != RestoreRequest.GlobalState);
        var settings = await session.Client.SettingsAsync(Cancellation);
        if (needsShards && settings.Given(Allocation) == "none")
            throw new StageException(
                $"Nothing was changed: {Allocation} is none, so no restored shard would start.",
                $"{Advice.Status} shows how to clear the setting; then {Advice.Again}");

        var losesKibanasToken = !session.IsFromOwnRepository && plan.Features.Contains(RestoreRequest.Security);
        if (losesKibanasToken && session.Cluster.Kibana is not null && session.Client.ByCommands)
            throw new StageException(
                "Nothing was changed: Kibana would need a new service token, "
                    + "and RunCommand would keep it in its history.",
                $"install session-manager-plugin, then {Advice.Again}");
    }

    /// <summary>
    /// The global state comes alone and first. Its allocation settings could keep shards from starting, so ours are put
    /// back. Data streams need its templates.
    /// </summary>
    private async Task RestoreGlobalStateAsync(RestoreRecord record)
    {
        await session.Client.RestoreAsync(
            session.Repository, record.Snapshot, new([]) { GlobalState = true }, Cancellation);
        Progress.Report(new(RestoreRequest.GlobalState, "restored"));

        var restored = await session.PlacementAsync();
        var names = restored.Keys.Union(record.Placement.Keys);
        var former = names.ToDictionary(name => name, name => record.Placement.GetValueOrDefault(name));
        if (former.Count > 0) await session.Client.PutSettingsAsync(former, Cancellation);

        await session.OwnSnapshots.EnsureAsync(Progress, Cancellation);
        await PutBackBackupAsync();
    }

    /// <summary>A bucket that cannot be reached must not keep the data from coming back.</summary>
    private async Task PutBackBackupAsync()
    {
        var goal = RepositoryGoal.ForBackup(session.Run.Settings, session.Cluster.Infra, session.ClusterUuid);
        if (goal is null) return;

        try
        {
            await new ClusterSnapshots(session.Client, goal, session.Run.Context.Clock).EnsureAsync(Progress, Cancellation);
        }
        catch (StageException unusable)
        {
            session.Warn($"{unusable.Message} Its policies may be the snapshot's, until {Advice.Snapshot} sets them again");
        }
    }

    private async Task RestoreFeaturesAsync(RestorePlan plan, RestoreRecord record)
    {
        var features = plan.Snapshot.FeatureStates.Where(each => plan.Features.Contains(each.FeatureName)).ToList();
        if (features.Count == 0) return;

        var logins = session.Logins;
        if (logins is not null) await logins.NoteAsync(Cancellation);

        var order = new RestoreOrder([]) { Features = [.. features.Select(each => each.FeatureName)] };
        await session.Client.RestoreAsync(session.Repository, plan.Snapshot.Snapshot, order, Cancellation);
        Progress.Report(new("features", "restoring", Detail: Words.List(order.Features)));

        if (logins is not null) await logins.RegainAsync(Cancellation);
        await session.Watch.PrimariesAsync(features.SelectMany(each => each.Indices), Cancellation);

        if (logins is not null) await PutBackLoginsAsync(logins, plan, record);
        session.Cluster.ForgetLogins();
    }

    private async Task PutBackLoginsAsync(RestoredLogins logins, RestorePlan plan, RestoreRecord record)
    {
        // A cluster that was formed anew finds the snapshots of the former one in its own repository.
        var formed = await session.Cluster.Site.Store.BootstrappedAtAsync(Cancellation);
        var isOfThisCluster = session.IsFromOwnRepository && formed <= plan.Snapshot.Started;

        var keyWarnings = await session.Keys!.EndAgainAsync(record.WorkingKeys, isOfThisCluster, Cancellation);
        var loginWarnings = await logins.PutBackAsync(isOfThisCluster, IsOlderThanSnapshotAsync, Cancellation);
        foreach (var warning in loginWarnings.Concat(keyWarnings)) session.Warn(warning);

        async Task<bool> IsOlderThanSnapshotAsync(string name)
        {
            var parameter = await session.Run.Context.Aws.Ssm.FindAsync(name, Cancellation);
            return parameter?.LastModifiedDate?.ToUniversalTime() < plan.Snapshot.Started.UtcDateTime;
        }
    }
}
