using Quorum.Base.Input.Settings;
using Quorum.Build.Engine;

namespace Quorum.Build;

/// <summary>
/// Starts the embedded AWS for a local profile, and leaves it running so that later commands find the cluster.
/// </summary>
public interface ILocalCloud : IDocs
{
    [Parameter("LocalDown: also deletes the embedded AWS's state, images and volumes")]
    sealed bool Forget => TryGetValue<bool?>(() => Forget) ?? false;

    // Defining LocalUp also initializes Quorum. This works because every build that uses Quorum's stages has LocalUp, and Nuke evaluates
    // target definitions before it reads the parameter files.
    Target LocalUp => _ => QuorumRun.AttachTo((NukeBuild)this, _)
        .Description("Starts the embedded AWS, unless it is running")
        .OnlyWhenDynamic(() => Session.Settings.Cloud == CloudKind.Local)
        .Executes(() => Session.RunAsync(Session.Commands.LocalUp));

    Target LocalDown => _ => _
        .Description("Stops the embedded AWS; --forget deletes its state, images and volumes too")
        .OnlyWhenDynamic(() => Session.Settings.Cloud == CloudKind.Local)
        .Executes(() => Session.RunAsync(Session.Commands.LocalDown));
}
