using Quorum.Foundation;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// Refreshes an index that lacks shards. Elasticsearch refreshes the available shards at once, but waits a minute for the missing shards
/// before it responds. That wait would prolong the repair's write block, so this class polls the refresh counters instead of waiting for
/// the response.
/// </summary>
internal sealed class RedIndexRefresh(RepairContext context, string index)
{
    public async Task RunAsync(CancellationToken cancellation)
    {
        var before = await context.Client.RefreshCountsAsync(index, cancellation);
        using var requestCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var response = context.Client.RefreshRedIndexAsync(index, requestCancellation.Token);
        try
        {
            await foreach (var _ in context.CreateWait($"the refresh of {index}", Wait.NoTimeout).PollsAsync(cancellation))
            {
                if (response.IsCompleted) break;

                var after = await context.Client.RefreshCountsAsync(index, cancellation);
                if (AreAllRefreshed(before, after)) return;
            }

            await response;
        }
        finally
        {
            await requestCancellation.CancelAsync();
            await response.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Returns true if every shard copy's refresh counter has increased. A copy that has moved or reports no counter counts as not
    /// refreshed.
    /// </summary>
    private static bool AreAllRefreshed(Dictionary<string, long?> before, Dictionary<string, long?> after) =>
        after.Count > 0 && after.All(copy => copy.Value > before.GetValueOrDefault(copy.Key));
}
