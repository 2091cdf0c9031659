namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// The <c>--restore-prefix</c> to recommend when an index cannot be repaired and must be restored under another name. It is "restored-" by
/// default. If an older copy already has that name, it is "restored-2-", and so on.
/// </summary>
/// <param name="IsRestored">True if the snapshot is already restored under this prefix. False if the name is free.</param>
internal sealed record PrefixedCopy(string Prefix, bool IsRestored)
{
    public static async Task<PrefixedCopy> FindAsync(RepairContext context, DamagedIndex index, CancellationToken cancellation)
    {
        for (var number = 1; ; number++)
        {
            var prefix = number == 1 ? "restored-" : $"restored-{number}-";
            var copy = prefix + index.Name;
            if (!context.Observed.Names.Contains(copy)) return new(prefix, IsRestored: false);

            var origins = await context.Client.RestoredShardsAsync([copy], cancellation);
            var primaries = await context.PrimariesAsync(copy, cancellation);
            var isFromSnapshot = origins[copy].Any(origin => origin.Snapshot == index.Snapshot.Snapshot);
            if (isFromSnapshot && primaries.TrueForAll(primary => primary.Serves)) return new(prefix, IsRestored: true);
        }
    }
}
