using System.Text.Json;
using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Running;

namespace Quorum.Features.Snapshots.Unfinished;

/// <summary>
/// Stores the unfinished repairs (<see cref="RepairRecord"/>) in SSM. It also reads the unfinished repairs that earlier Quorum releases
/// stored in the <see cref="RestoreRecord"/>.
/// </summary>
internal sealed class RepairStore(IAmazonSimpleSystemsManagement ssm, string parameterPath, string clusterUuid)
{
    private readonly RecordStore _records = new(ssm, parameterPath);
    private string? _convertedRestoreText;

    public RepairRecord Record { get; private set; } = new(clusterUuid, []);

    /// <param name="hasIndex">Returns true if the cluster has an index with the specified name.</param>
    public async Task<RepairRecord> ReadAsync(Func<string, bool> hasIndex, CancellationToken cancellation)
    {
        Record = RepairRecord.Parse(await _records.ReadAsync(RecordName.Repair, cancellation), clusterUuid);

        var restoreText = await _records.ReadAsync(RecordName.Restore, cancellation);
        var restore = RecordStore.Parse<OldRestore>(restoreText, JsonSerializerOptions.Default);
        var isOurs = restore?.Request?.StartsWith(clusterUuid, StringComparison.Ordinal) == true;
        if (!isOurs || restore is not { Refilling.Count: > 0 }) return Record;

        _convertedRestoreText = RestoreRecord.Parse(restoreText)?.ToString() ?? RestoreRecord.None;
        foreach (var (index, shards) in restore.Refilling)
        {
            // An older Quorum release recorded this index repair, and may have finished it without clearing the record. Those releases
            // deleted their temporary index at the end, so the repair is unfinished only if that index exists.
            var isUnfinished = hasIndex(UnfinishedRepair.RestoredCopyOf(index));
            if (isUnfinished && Record.Of(index) is null)
                Record = Record.With(new(index, restore.Snapshot, shards) { Emptied = shards });
        }

        return Record;
    }

    /// <summary>Moves an earlier release's repairs out of the restore's record. Call this before a restore saves any progress.</summary>
    public async Task SaveConvertedAsync(CancellationToken cancellation)
    {
        if (_convertedRestoreText is null) return;

        await WriteAsync(Record, cancellation);
        await _records.WriteAsync(RecordName.Restore, _convertedRestoreText, cancellation);
    }

    public Task SaveAsync(UnfinishedRepair repair, CancellationToken cancellation) => WriteAsync(Record.With(repair), cancellation);

    public Task RemoveAsync(string index, CancellationToken cancellation) =>
        WriteAsync(Record.Without(index), cancellation);

    private async Task WriteAsync(RepairRecord record, CancellationToken cancellation)
    {
        await _records.WriteAsync(RecordName.Repair, $"{record}", cancellation);
        Record = record;
    }

    /// <param name="Refilling">The lost shards, by index, that an earlier release recreated empty and had not finished filling.</param>
    private sealed record OldRestore(string? Request, string Snapshot, Dictionary<string, int[]>? Refilling = null);
}
