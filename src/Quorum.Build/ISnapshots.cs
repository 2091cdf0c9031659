namespace Quorum.Build;

/// <summary>Takes a snapshot, and proves that it can be restored.</summary>
public interface ISnapshots : ILocalCloud
{
    [Parameter("RestoreDrill: name of the index to restore; by default, Quorum chooses one regular index "
        + "and one backing index of a data stream")]
    sealed string? DrillIndex => TryGetValue(() => DrillIndex);

    [Parameter(
        "Snapshot: records document counts and checksums in the snapshot, so that RestoreData can verify a restore; "
        + "stop the writers first")]
    sealed bool SnapshotChecksums => TryGetValue<bool?>(() => SnapshotChecksums) ?? false;

    [Parameter("Snapshot: lists the snapshots with their age and size, instead of taking one")]
    sealed bool SnapshotList => TryGetValue<bool?>(() => SnapshotList) ?? false;

    Target Snapshot => _ => _
        .Description("Takes a snapshot of everything and waits until it is complete")
        .Executes(() => Session.RunAsync(Session.Commands.Snapshot));

    Target RestoreDrill => _ => _
        .Description("Tests a snapshot: restores an index under another name, compares the copy with the original, then deletes the copy")
        .Executes(() => Session.RunAsync(Session.Commands.RestoreDrill));
}
