using Quorum.Base.Input.Settings;

namespace Quorum.Build;

/// <summary>Recovers data from a snapshot or from the other nodes.</summary>
public interface IRecover : ILocalCloud
{
    [Parameter(
        "RestoreData: the snapshot's name, or a prefix of the name; "
        + "defaults to the newest snapshot that contains the requested data")]
    sealed string? RestoreSnapshot => TryGetValue(() => RestoreSnapshot);

    [Parameter("RestoreData: indices and data streams, joined by +, e.g. books+logs-*; without options, RestoreData restores all")]
    [ReadAs(ParameterKind.Names)]
    sealed string? RestoreIndices => TryGetValue(() => RestoreIndices);

    [Parameter(
        "RestoreData: the feature states to restore, joined by +, e.g. kibana+security. Each overwrites that feature's system indices. "
        + "Add global-state to also overwrite persistent settings, templates, scripts, pipelines and lifecycle policies")]
    [ReadAs(ParameterKind.Names)]
    sealed string? RestoreFeatures => TryGetValue(() => RestoreFeatures);

    [Parameter("RestoreData: a prefix to add to each restored name, e.g. restored-")]
    sealed string? RestorePrefix => TryGetValue(() => RestorePrefix);

    [Parameter(
        "RestoreData: where the snapshots are. Pass one of: another cluster's name; an S3 location as BUCKET/FOLDER/@REGION; "
        + "FOLDER/ for snapshots that you copied into this cluster's bucket; or 'backup' for backupBucket in InfraOptions")]
    sealed string? RestoreFrom => TryGetValue(() => RestoreFrom);

    [Parameter("RestoreData: uses the last snapshot that finished before this time, e.g. 2027-01-31T14:05Z")]
    sealed string? RestoreBefore => TryGetValue(() => RestoreBefore);

    [Parameter("RestoreData: deletes all of this cluster's indices and data streams (or only those that match --restore-indices), "
        + "then restores from --restore-from; needs --confirm")]
    sealed bool RestoreReplace => TryGetValue<bool?>(() => RestoreReplace) ?? false;

    [Parameter("MoveIn: the bucket, folder and region of the old cluster's snapshots, e.g. my-backups/prod/@eu-west-1")]
    sealed string? MoveFrom => TryGetValue(() => MoveFrom);

    [Parameter("MoveIn: the indices to move, joined by +, e.g. books+shop-*; defaults to all")]
    [ReadAs(ParameterKind.Names)]
    sealed string? MoveIndices => TryGetValue(() => MoveIndices);

    [Parameter("MoveIn: the indices and aliases to exclude, joined by +, e.g. shop-test-*")]
    [ReadAs(ParameterKind.Names)]
    sealed string? MoveExcept => TryGetValue(() => MoveExcept);

    [Parameter("MoveIn: which of the old cluster's snapshots this run restores; defaults to the newest")]
    sealed string? MoveSnapshot => TryGetValue(() => MoveSnapshot);

    [Parameter("MoveIn: the old cluster's URL without credentials; used to plan the move and to compare the indices")]
    sealed string? MoveOldCluster => TryGetValue(() => MoveOldCluster);

    [Parameter("MoveIn: finishes the migration by copying the last changes, verifying the copied indices and making them writable; "
        + "stop all writes to the old cluster first")]
    sealed bool MoveLast => TryGetValue<bool?>(() => MoveLast) ?? false;

    [Parameter("MoveIn: abandons the move; choose whether to 'delete' or 'keep' the indices that were already copied")]
    sealed string? MoveGiveUp => TryGetValue(() => MoveGiveUp);

    [Parameter("WipeSlot: the slot whose volume to erase, e.g. es-a1")]
    sealed string? SlotToWipe => TryGetValue(() => SlotToWipe);

    [Parameter(
        "WipeSlot: marks the slot's volume for replacement instead of erasing it. The next ProvisionInfra creates the new volume. "
        + "The old volume is kept, and billed, until you delete it")]
    sealed bool NewVolume => TryGetValue<bool?>(() => NewVolume) ?? false;

    // The target is not named "Restore", because most Nuke builds use that name for restoring packages.
    Target RestoreData => _ => _
        .Description(
            "Restores indices, feature states or an entire cluster from a snapshot and checks them; "
            + "can also repair a red index by restoring only its lost shards")
        .Executes(() => Session.RunAsync(Session.Commands.RestoreData));

    Target WipeSlot => _ => _
        .Description(
            "Erases the data of a node that cannot join, so that it gets fresh shard copies; "
            + "never erases a shard's only copy")
        .Executes(() => Session.RunAsync(Session.Commands.WipeSlot));
}
