using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Taking a snapshot, and proving that it can be restored.</summary>
public interface ISnapshots : ILocalCloud
{
    [Parameter("RestoreDrill: name of the index to restore; the largest that can be read when not given")]
    sealed string? DrillIndex => TryGetValue(() => DrillIndex);

    [Parameter("Snapshot: notes document counts and checksums in the snapshot, for RestoreData to compare with; stop the writers first")]
    sealed bool SnapshotChecksums => TryGetValue<bool?>(() => SnapshotChecksums) ?? false;

    Target Snapshot => _ => _
        .Description("Registers and verifies the snapshot repository, takes a snapshot of everything and waits until it is complete")
        .Executes(RunAsync<SnapshotCommand>);

    Target RestoreDrill => _ => _
        .Description(
            "Restores one index of the newest snapshot under another name, compares it with the original, removes it; --drill-index NAME")
        .Executes(RunAsync<RestoreDrillCommand>);
}
