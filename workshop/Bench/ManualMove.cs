using Quorum.Base.Cluster.Slots;
using Quorum.Scenarios.EndToEnd.Moving;
using Quorum.Scenarios.EndToEnd.Seeds;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Bench;

/// <summary>
/// Repeats the last round of a finished move with Elasticsearch's restore API. It uses the move's own snapshots, so both have the same
/// changes to copy. The result is a write pause in seconds, which includes the time of the last snapshot.
/// </summary>
internal sealed class ManualMove(Lab lab, OldNode old, PlainClient newCluster, MoveTimes move)
{
    private const string Repository = "/_snapshot/manual";

    private string AllIndices => $"{move.Prefix}-*";

    public async Task RegisterRepositoryAsync()
    {
        var folder = await old.AddRepositoryAsync(move.Prefix);
        var location = $"{TaskDefinitionSpec.ContainerSnapshotPath}/{folder}";
        await newCluster.SendAsync("PUT", Repository, $$$"""{"type":"fs","settings":{"readonly":true,"location":"{{{location}}}"}}""");
    }

    /// <summary>Restores the previous snapshot before the pause. Elasticsearch then reuses the files of the closed index.</summary>
    public async Task<double> RestoreChangesAsync()
    {
        await CloseChangedIndexAsync();
        await RestoreAsync(move.PreviousSnapshot);
        await CloseChangedIndexAsync();
        return await MeasurePauseAsync();
    }

    public async Task CleanUpAsync(bool includesOldCluster)
    {
        await DeleteIndicesAsync(newCluster);
        if (includesOldCluster) await DeleteIndicesAsync(old.Client);
        await newCluster.SendAsync("DELETE", Repository);
    }

    private async Task CloseChangedIndexAsync()
    {
        await newCluster.SendAsync("POST", $"/{move.ChangedIndex}/_close");
        await UntilGreenAsync();
    }

    private async Task<double> MeasurePauseAsync()
    {
        var restoreSeconds = await Measurements.SecondsAsync(() => RestoreAsync(move.LastSnapshot));

        var expected = await CountAsync(old.Client);
        var restored = await CountAsync(newCluster);
        Require(restored == expected, $"the restore brought {restored} of {expected} documents");
        return move.SnapshotSeconds + restoreSeconds;
    }

    private async Task RestoreAsync(string snapshot)
    {
        await newCluster.SendAsync("POST", $"{Repository}/{snapshot}/_restore", $$"""{"indices":"{{move.ChangedIndex}}"}""");
        await UntilGreenAsync();
    }

    private Task UntilGreenAsync() => lab.UntilAsync(async () =>
    {
        var health = await newCluster.TrySendAsync("GET", "/_cluster/health?wait_for_status=green", null);
        return health.IsSuccess;
    });

    private async Task<int> CountAsync(PlainClient cluster)
    {
        await cluster.SendAsync("POST", $"/{AllIndices}/_refresh");
        var response = await cluster.GetAsync($"/{AllIndices}/_count");
        return (int)response["count"]!;
    }

    private async Task DeleteIndicesAsync(PlainClient cluster)
    {
        var indices = await cluster.IndexStatesAsync($"{move.Prefix}-");
        await cluster.SendAsync("DELETE", $"/{string.Join(',', indices.Keys)}");
    }
}
