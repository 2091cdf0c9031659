using Nuke.Common;

namespace Quorum.Build;

/// <summary>Takes a snapshot, and proves that it can be restored.</summary>
public interface ISnapshots : ILocalCloud
{
    [Parameter("RestoreDrill: name of the index to restore; defaults to the largest readable index")]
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
        .Description("Tests the backup: restores one index under another name, compares it and removes it")
        .Executes(() => Session.RunAsync(Session.Commands.RestoreDrill));
}
