using Quorum.Base.Input.Settings;

namespace Quorum.Build;

/// <summary>Deletes the infrastructure, except for what holds data.</summary>
public interface IDestroy : ILocalCloud
{
    [Parameter(
        "Destroy: also deletes these resources, joined by +, e.g. es-a1-data+snapshot-bucket; "
        + "by default, the data volumes, the snapshot bucket and the KMS key are kept")]
    [ReadAs(ParameterKind.Names)]
    sealed string? DeleteData => TryGetValue(() => DeleteData);

    [Parameter(
        "Destroy, Curl, Deploy, Rollback, RestoreData, MoveIn, WipeSlot, Bootstrap: "
        + "set this to the cluster's name to confirm a risky action. "
        + "Bootstrap, Destroy and Rollback then skip their prompt. Curl requires it for every write. "
        + "The other targets ask for it when they would discard data or undo a deployed change")]
    sealed string? Confirm => TryGetValue(() => Confirm);

    Target Destroy => _ => _
        .Description(
            "Deletes the infrastructure after you confirm; "
            + "keeps data volumes, snapshots and the KMS key unless you list them in --delete-data")
        .Executes(() => Session.RunAsync(Session.Commands.Destroy));
}
