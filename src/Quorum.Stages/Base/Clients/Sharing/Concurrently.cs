namespace Quorum.Base.Clients.Sharing;

/// <summary>
/// Overlaps requests: either two different ones, or one for each of many items, a few at a time. After a failure, no further request
/// begins. The first failure is thrown when the requests that are under way have ended.
/// </summary>
internal static class Concurrently
{
    /// <summary>This limit keeps the requests far below the ECS rate limit of an account, and the master's task queue short.</summary>
    public const int MaxRequests = 8;

    /// <summary>Waits for two requests that have begun. If both fail, the failure of the first is thrown.</summary>
    public static async Task<(TFirst, TSecond)> BothAsync<TFirst, TSecond>(Task<TFirst> first, Task<TSecond> second)
    {
        await Task.WhenAll(first, second).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (await first, await second);
    }

    /// <returns>The results, in the same order as the items.</returns>
    public static async Task<TResult[]> SelectAsync<T, TResult>(
        IEnumerable<T> items, Func<T, Task<TResult>> send, CancellationToken cancellation)
    {
        var all = items.ToList();
        var results = new TResult[all.Count];
        await ForEachAsync(all.Index(), async each => results[each.Index] = await send(each.Item), cancellation);
        return results;
    }

    public static Task ForEachAsync<T>(IEnumerable<T> items, Func<T, Task> send, CancellationToken cancellation)
    {
        var all = items.ToList();
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxRequests, CancellationToken = cancellation };
        return Parallel.ForAsync(0, all.Count, options, async (position, _) => await send(all[position]));
    }
}
