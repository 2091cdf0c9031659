namespace Quorum.Snapshots.Repair;

/// <summary>
/// Where a snapshot is restored beside an index that cannot be refilled. People may stop after that step, or have an
/// older copy under the usual name. Advice that ignored this would be refused, and lead back to itself.
/// </summary>
/// <param name="IsMade">The snapshot is restored under this prefix already. Otherwise the name is free.</param>
internal sealed record CopyBeside(string Prefix, bool IsMade)
{
    public static async Task<CopyBeside> FindAsync(MendSite site, DamagedIndex index, CancellationToken cancellation)
    {
        for (var number = 1; ; number++)
        {
            var prefix = number == 1 ? "restored-" : $"restored-{number}-";
            var copy = prefix + index.Name;
            if (!site.Seen.Names.Contains(copy)) return new(prefix, IsMade: false);

            var origins = await site.Client.RestoredShardsAsync([copy], cancellation);
            var primaries = await site.PrimariesAsync(copy, cancellation);
            var isOfTheSnapshot = origins[copy].Any(origin => origin.Snapshot == index.Snapshot.Snapshot);
            if (isOfTheSnapshot && primaries.TrueForAll(primary => primary.Serves)) return new(prefix, IsMade: true);
        }
    }
}
