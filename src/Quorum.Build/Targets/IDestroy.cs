using Nuke.Common;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>Deletes the infrastructure, except for what holds data.</summary>
public interface IDestroy : ILocalCloud
{
    [Parameter(
        "Destroy: names of data volumes, the snapshot bucket or keys to delete too, joined by +; "
        + "without it they stay")]
    [ReadAs(ParameterKind.Names)]
    sealed string? DeleteData => TryGetValue(() => DeleteData);

    [Parameter(
        "Destroy, Curl, Deploy, RestoreData, MoveIn: the cluster's name; it answers Destroy's question, "
        + "lets Curl send a write, lets RestoreData, MoveIn and WipeSlot give up data, "
        + "and lets Deploy remove things from a checkout that is behind")]
    sealed string? Confirm => TryGetValue(() => Confirm);

    Target Destroy => _ => _
        .Description(
            "Deletes the infrastructure after asking; "
            + "data volumes, snapshots and keys stay unless --delete-data names them")
        .Executes(() => Session.RunAsync(Session.Commands.Destroy));
}
