namespace Quorum.Snapshots.Repair;

/// <summary>
/// The prefix to recommend for restoring a copy of an index that cannot be repaired. The user may already have restored that copy, or an
/// older copy may have the default name. Recommending a name that is taken would fail with the same advice again.
/// </summary>
/// <param name="IsRestored">True if the snapshot is already restored under this prefix. False if the name is free.</param>
internal sealed record PrefixedCopy(string Prefix, bool IsRestored)
{
    public static async Task<PrefixedCopy> FindAsync(RepairSite site, DamagedIndex index, CancellationToken cancellation)
    {
        for (var number = 1; ; number++)
        {
            var prefix = number == 1 ? "restored-" : $"restored-{number}-";
            var copy = prefix + index.Name;
            if (!site.Seen.Names.Contains(copy)) return new(prefix, IsRestored: false);

            var origins = await site.Client.RestoredShardsAsync([copy], cancellation);
            var primaries = await site.PrimariesAsync(copy, cancellation);
            var isOfTheSnapshot = origins[copy].Any(origin => origin.Snapshot == index.Snapshot.Snapshot);
            if (isOfTheSnapshot && primaries.TrueForAll(primary => primary.Serves)) return new(prefix, IsRestored: true);
        }
    }
}
