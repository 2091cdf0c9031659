namespace Quorum.Clients.Aws;

internal static class ConcurrentReads
{
    /// <summary>The limit on concurrent reads, which keeps them far below the ECS rate limit of an account.</summary>
    private const int MaxConcurrentReads = 8;

    /// <returns>The results, in the same order as the items.</returns>
    public static async Task<TRead[]> ReadAsync<T, TRead>(
        IEnumerable<T> items, Func<T, Task<TRead>> read, CancellationToken cancellation)
    {
        var all = items.ToList();
        var results = new TRead[all.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentReads, CancellationToken = cancellation };
        await Parallel.ForAsync(0, all.Count, options, async (i, _) => results[i] = await read(all[i]));
        return results;
    }
}
