namespace Quorum.Clients.Aws;

internal static class SideBySide
{
    /// <summary>This many reads stay far below the rate that ECS allows an account.</summary>
    private const int ReadsAtOnce = 8;

    /// <returns>The answers, in the order of the items.</returns>
    public static async Task<TRead[]> ReadAsync<T, TRead>(
        IEnumerable<T> items, Func<T, Task<TRead>> read, CancellationToken cancellation)
    {
        var all = items.ToList();
        var results = new TRead[all.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = ReadsAtOnce, CancellationToken = cancellation };
        await Parallel.ForAsync(0, all.Count, options, async (i, _) => results[i] = await read(all[i]));
        return results;
    }
}
