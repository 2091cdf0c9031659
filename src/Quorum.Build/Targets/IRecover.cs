using Nuke.Common;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>Gets data back from a snapshot, or from the other nodes.</summary>
public interface IRecover : ILocalCloud
{
    [Parameter(
        "RestoreData: the snapshot's name, or its beginning; "
        + "when not given, the newest that holds what is asked for")]
    sealed string? RestoreSnapshot => TryGetValue(() => RestoreSnapshot);

    [Parameter("RestoreData: indices and data streams, joined by +, e.g. books+logs-*")]
    [ReadAs(ParameterKind.Names)]
    sealed string? RestoreIndices => TryGetValue(() => RestoreIndices);

    [Parameter(
        "RestoreData: feature states that replace the cluster's, joined by +, "
        + "e.g. kibana+security+global-state")]
    [ReadAs(ParameterKind.Names)]
    sealed string? RestoreFeatures => TryGetValue(() => RestoreFeatures);

    [Parameter("RestoreData: put before each restored name, e.g. restored-")]
    sealed string? RestorePrefix => TryGetValue(() => RestorePrefix);

    [Parameter(
        "RestoreData: another cluster's name, BUCKET/FOLDER/@REGION, "
        + "a folder of this cluster's bucket, e.g. moved/, or 'backup' for the backupBucket")]
    sealed string? RestoreFrom => TryGetValue(() => RestoreFrom);

    [Parameter("RestoreData: take the last snapshot that ended before this time, e.g. 2027-01-31T14:05Z")]
    sealed string? RestoreBefore => TryGetValue(() => RestoreBefore);

    [Parameter("RestoreData: first delete this cluster's indices and data streams, for those of --restore-from; needs --confirm")]
    sealed bool RestoreReplace => TryGetValue<bool?>(() => RestoreReplace) ?? false;

    [Parameter("MoveIn: the bucket, folder and region of the old cluster's snapshots, e.g. my-backups/prod/@eu-west-1")]
    sealed string? MoveFrom => TryGetValue(() => MoveFrom);

    [Parameter("MoveIn: the indices that move, joined by +, e.g. books+shop-*; all when not given")]
    [ReadAs(ParameterKind.Names)]
    sealed string? MoveIndices => TryGetValue(() => MoveIndices);

    [Parameter("MoveIn: the indices and aliases that are left out, joined by +, e.g. shop-test-*")]
    [ReadAs(ParameterKind.Names)]
    sealed string? MoveExcept => TryGetValue(() => MoveExcept);

    [Parameter("MoveIn: the snapshot of this round; the newest when not given")]
    sealed string? MoveSnapshot => TryGetValue(() => MoveSnapshot);

    [Parameter("MoveIn: the old cluster's address without a login, for the plan and the comparison")]
    sealed string? MoveOldCluster => TryGetValue(() => MoveOldCluster);

    [Parameter("MoveIn: the last round, which compares the indices and lets them take writes; stop the writers first")]
    sealed bool MoveLast => TryGetValue<bool?>(() => MoveLast) ?? false;

    [Parameter("MoveIn: gives the move up; 'delete' or 'keep' the indices that have come")]
    sealed string? MoveGiveUp => TryGetValue(() => MoveGiveUp);

    [Parameter("WipeSlot: the slot whose volume is emptied, e.g. es-a1")]
    sealed string? SlotToWipe => TryGetValue(() => SlotToWipe);

    [Parameter("WipeSlot: keeps the volume as it is, and lets ProvisionInfra give the slot a new one")]
    sealed bool NewVolume => TryGetValue<bool?>(() => NewVolume) ?? false;

    // Not "Restore": most Nuke builds have a target of that name, for their packages.
    Target RestoreData => _ => _
        .Description(
            "Restores indices, feature states or a whole cluster from a snapshot and checks them; "
            + "mends a red index in place")
        .Executes(() => Session.RunAsync(Session.Commands.RestoreData));

    Target WipeSlot => _ => _
        .Description(
            "Erases the data of a node that cannot join, so that it gets fresh copies; "
            + "never erases a shard's only copy")
        .Executes(() => Session.RunAsync(Session.Commands.WipeSlot));
}
