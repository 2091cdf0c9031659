using Amazon.SimpleSystemsManagement;
using Quorum.Clients.Changes;
using Quorum.Running;
using Quorum.Snapshots.Restore;

namespace Quorum.Snapshots.Repair;

/// <summary>
/// Stores the unfinished repairs (<see cref="RepairRecord"/>) in SSM. It also reads the unfinished repairs that earlier Quorum releases
/// stored in the <see cref="RestoreRecord"/>.
/// </summary>
internal sealed class RepairStore(IAmazonSimpleSystemsManagement ssm, string parameterPath, string clusterUuid)
{
    private readonly RecordStore _records = new(ssm, parameterPath);
    private bool _hasLegacyRepairs;

    public RepairRecord Record { get; private set; } = new(clusterUuid, []);

    /// <param name="hasIndex">Returns true if the cluster has an index with the specified name.</param>
    public async Task<RepairRecord> ReadAsync(Func<string, bool> hasIndex, CancellationToken cancellation)
    {
        Record = RepairRecord.Parse(await _records.ReadAsync(RecordName.Repair, cancellation), clusterUuid);

        var restore = RestoreRecord.Parse(await _records.ReadAsync(RecordName.Restore, cancellation));
        var isOurs = restore?.Request?.StartsWith(clusterUuid, StringComparison.Ordinal) == true;
        if (!isOurs || restore is not { Refilling.Count: > 0 }) return Record;

        _hasLegacyRepairs = true;
        foreach (var (index, shards) in restore.Refilling)
        {
            // An older Quorum release recorded this index repair, and may have finished it without clearing the record. Those releases
            // deleted their temporary index at the end, so the repair is unfinished only if that index exists.
            var isUnfinished = hasIndex(RepairWorkspace.RestoredCopyOf(index));
            if (isUnfinished && Record.Of(index) is null)
                Record = Record.With(new(index, restore.Snapshot, shards) { Emptied = shards });
        }

        return Record;
    }

    /// <summary>Migrates the list of unfinished index repairs from the SSM parameter of older Quorum releases to the current one.</summary>
    /// <returns>True if the old parameter listed any repairs. The caller can now remove them from that parameter.</returns>
    public async Task<bool> MigrateLegacyRepairsAsync(CancellationToken cancellation)
    {
        if (_hasLegacyRepairs) await WriteAsync(Record, cancellation);
        return _hasLegacyRepairs;
    }

    public Task SaveAsync(UnfinishedRepair repair, CancellationToken cancellation) => WriteAsync(Record.With(repair), cancellation);

    public Task RemoveAsync(string index, CancellationToken cancellation) =>
        WriteAsync(Record.Without(index), cancellation);

    private async Task WriteAsync(RepairRecord record, CancellationToken cancellation)
    {
        await _records.WriteAsync(RecordName.Repair, $"{record}", cancellation);
        Record = record;
    }
}
