using Nuke.Common;

namespace Quorum.Build;

/// <summary>Takes a snapshot, and proves that it can be restored.</summary>
public interface ISnapshots : ILocalCloud
{
    [Parameter("RestoreDrill: name of the index to restore; the largest that can be read when not given")]
    sealed string? DrillIndex => TryGetValue(() => DrillIndex);

    [Parameter(
        "Snapshot: notes document counts and checksums in the snapshot, for RestoreData to compare with; "
        + "stop the writers first")]
    sealed bool SnapshotChecksums => TryGetValue<bool?>(() => SnapshotChecksums) ?? false;

    [Parameter("Snapshot: lists the snapshots with their age and size, and takes none")]
    sealed bool SnapshotList => TryGetValue<bool?>(() => SnapshotList) ?? false;

    Target Snapshot => _ => _
        .Description("Takes a snapshot of everything and waits until it is complete")
        .Executes(() => Session.RunAsync(Session.Commands.Snapshot));

    Target RestoreDrill => _ => _
        .Description("Tests the backup: restores one index under another name, compares it and removes it")
        .Executes(() => Session.RunAsync(Session.Commands.RestoreDrill));
}
