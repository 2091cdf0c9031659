using Nuke.Common;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>Deletes the infrastructure, except for what holds data.</summary>
public interface IDestroy : ILocalCloud
{
    [Parameter(
        "Destroy: names of data volumes, the snapshot bucket or keys to delete too, joined by +; "
        + "by default they are kept")]
    [ReadAs(ParameterKind.Names)]
    sealed string? DeleteData => TryGetValue(() => DeleteData);

    [Parameter(
        "Destroy, Curl, Deploy, RestoreData, MoveIn, WipeSlot: the cluster's name, as a confirmation; it skips Destroy's prompt, "
        + "lets Curl send a write, lets RestoreData, MoveIn and WipeSlot discard data, "
        + "and lets Deploy undo deployed changes that the checkout does not contain")]
    sealed string? Confirm => TryGetValue(() => Confirm);

    Target Destroy => _ => _
        .Description(
            "Deletes the infrastructure after you confirm; "
            + "keeps data volumes, snapshots and keys unless you list them in --delete-data")
        .Executes(() => Session.RunAsync(Session.Commands.Destroy));
}
