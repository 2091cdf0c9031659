using Quorum.Elasticsearch;
using Quorum.Features.Snapshots.Restore;
using Quorum.Foundation;
using Quorum.Snapshots;

namespace Quorum.Commands.Recover;

/// <summary>Restores the global state and the feature states, and keeps Quorum's logins working afterwards.</summary>
internal sealed class StateRestore(RestoreSession session)
{
    private IProgress<StageProgress> Progress => session.Run.Progress;

    private CancellationToken Cancellation => session.Run.Cancellation;

    /// <returns>The record, which says afterwards that the state is restored.</returns>
    public async Task<RestoreRecord> RunAsync(RestorePlan plan, RestoreRecord record)
    {
        if (plan.Features.Count > 0 && !record.HasState)
        {
            // Kibana must not write while its indices are replaced.
            var kibana = session.Cluster.Kibana;
            if (kibana is not null && plan.Features.Contains("kibana")) await kibana.Service.StopAsync(Cancellation);

            if (plan.Features.Contains(RestoreRequest.GlobalState)) await RestoreGlobalStateAsync(record);
            await RestoreFeaturesAsync(plan, record);

            record = record with { HasState = true };
            await session.SaveAsync(record);
        }

        if (session.Logins is not null) await session.Logins.ForgetFormerAsync(Cancellation);
        return record;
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
        var loginWarnings = await logins.PutBackAsync(isOfThisCluster, Cancellation);
        foreach (var warning in loginWarnings.Concat(keyWarnings)) session.Warn(warning);
    }
}
