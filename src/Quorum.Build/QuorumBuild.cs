using System.Linq.Expressions;
using Nuke.Common;
using Nuke.Common.IO;
using Quorum.Build.Engine;

namespace Quorum.Build;

/// <summary>
/// A build with all of Quorum's targets. To take only some, implement their interfaces in any Nuke build instead.
/// </summary>
/// <remarks>The engine's headers, table and list of errors would repeat what the stages say.</remarks>
[DisableDefaultOutput(
    DefaultOutput.Logo,
    DefaultOutput.TargetHeader,
    DefaultOutput.TargetCollapse,
    DefaultOutput.ErrorsAndWarnings,
    DefaultOutput.TargetOutcome,
    DefaultOutput.BuildOutcome)]
[PlanAsText]
public abstract class QuorumBuild
    : NukeBuild, ISmokeTestCluster, IInspect, ISnapshots, IOperate, IApplications, IDestroy, IDrill, IRecover
{
    private AbsolutePath? _logFolder;

    /// <summary>The whole pipeline.</summary>
    public Target Deploy => _ => _
        .Description("Brings the cluster up to date: builds, pushes, provisions, restarts and tests what changed")
        .DependsOn<ISmokeTestCluster>(stage => stage.SmokeTestCluster);

    // The next targets stand in the class and in no interface. A team may have private targets of these names,
    // and Nuke refuses one that is named like the target of an interface.

    /// <summary>Follows a change of <c>QuorumVersion</c>.</summary>
    public Target Update => _ => _
        .Description(
            "Brings build.sh, the project files and the workflows to the packages' version, "
            + "and keeps your edits")
        .Executes(() => Session.RunAsync(Session.Commands.Update));

    /// <summary>Writes hand-made definitions into <c>cluster/</c>.</summary>
    public Target Export => _ => _
        .Description("Writes what was made by hand in the cluster into cluster/, without secrets; overwrites no file")
        .Executes(() => Session.RunAsync(Session.Commands.Export));

    /// <summary>Tries the way from CloudWatch to the people who get the alarms.</summary>
    public Target TestAlarm => _ => _
        .Description("Sends a test alarm through CloudWatch, and says whom it went to")
        .Executes(() => Session.RunAsync(Session.Commands.TestAlarm));

    /// <summary>Brings another cluster's indices here.</summary>
    public Target MoveIn => _ => _
        .Description("Brings another cluster's indices here in rounds; only the last needs its writers stopped")
        .Executes(() => Session.RunAsync(Session.Commands.MoveIn));

    /// <summary>Lets a team's own monitoring in.</summary>
    public Target Monitoring => _ => _
        .Description("Gives a metrics collector a login that sees no document, and prints what it needs")
        .After<ISmokeTestCluster>(test => test.SmokeTestCluster)
        .Executes(() => Session.RunAsync(Session.Commands.Monitoring));

    /// <summary>Opens Kibana on this machine.</summary>
    public Target Kibana => _ => _
        .Description("Opens Kibana on 127.0.0.1 until Ctrl+C; --connect-as NAME gives you that person's login")
        .Executes(() => Session.RunAsync(Session.Commands.Kibana));

    /// <summary>Changes what the next deployment puts into the keystore.</summary>
    public Target Keystore => _ => _
        .Description("Stores a secure setting of Elasticsearch or Kibana in SSM, for the next deployment")
        .After<IProvisionInfra>(stack => stack.ProvisionInfra)
        .Executes(() => Session.RunAsync(Session.Commands.Keystore));

    /// <summary>Starts stopped slots, from any checkout.</summary>
    public Target StartSlots => _ => _
        .Description("Starts stopped slots with what is deployed; applies nothing of this checkout")
        .Executes(() => Session.RunAsync(Session.Commands.StartSlots));

    /// <summary>Restarts nodes, from any checkout.</summary>
    public Target Restart => _ => _
        .Description("Restarts all nodes, or those of --slot-to-restart, in a rolling restart; applies nothing of this checkout")
        .Executes(() => Session.RunAsync(Session.Commands.Restart));

    /// <summary>Leads out when a certificate has expired.</summary>
    public Target RenewCertificates => _ => _
        .Description("After a certificate has expired: makes valid ones, and restarts the slots at once")
        .Executes(() => Session.RunAsync(Session.Commands.RenewCertificates));

    /// <summary>Renews certificates before they expire, from any checkout.</summary>
    public Target RenewDue => _ => _
        .Description("Renews the certificates that are due, in a rolling restart; applies nothing of this checkout")
        .Executes(() => Session.RunAsync(Session.Commands.RenewDue));

    /// <summary>Shows what was deployed.</summary>
    public Target History => _ => _
        .Description("Lists the last 20 deployments: when, who, which commit, what changed, and how each ended")
        .Executes(() => Session.RunAsync(Session.Commands.History));

    /// <summary>For targets of your own, e.g. <c>Parameters.ClusterName</c> and <c>Parameters.DryRun</c>.</summary>
    protected IClusterParameters Parameters => this;

    private static BuildSession Session => QuorumRun.Session;

    /// <summary>
    /// An engine that knows its project file would replace our schema with its own, in which every value is text.
    /// </summary>
    AbsolutePath? INukeBuild.BuildProjectFile => null;

    AbsolutePath INukeBuild.TemporaryDirectory =>
        _logFolder ??= LogFolder.Claim(TemporaryDirectory, QuorumRun.Input(GetType()));

    /// <summary>
    /// Like Nuke's <c>Execute</c>, but checks the command line, environment and files before Nuke has seen any of them.
    /// </summary>
    /// <returns>The exit code.</returns>
    public static int Run<T>(params Expression<Func<T, Target>>[] defaultTargets) where T : NukeBuild, IStage, new()
    {
        JitProfile.Start();
        QuorumRun.Input(typeof(T));
        OwnTargets.PreferOwnShipper(typeof(T));
        return Execute(defaultTargets);
    }
}
