using System.Linq.Expressions;
using Nuke.Common.IO;
using Quorum.Build.Engine;

namespace Quorum.Build;

/// <summary>
/// A build with all of Quorum's targets. To use only some targets, implement their interfaces in any Nuke build instead.
/// </summary>
/// <remarks>Nuke's headers, summary table and error list are disabled, because they would repeat the stages' output.</remarks>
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

    /// <summary>Runs the complete pipeline.</summary>
    public Target Deploy => _ => _
        .Description("Brings the cluster up to date: builds and pushes the image, updates the infrastructure "
            + "and restarts the nodes as needed, then tests the cluster")
        .DependsOn<ISmokeTestCluster>(stage => stage.SmokeTestCluster);

    // The following targets are declared in the class, not in an interface, because a team may have private targets with the same names.
    // Nuke refuses a private target that has the same name as an interface's target.

    /// <summary>Prepares an AWS account and a profile for the first deployment.</summary>
    public Target Bootstrap => _ => _
        .Description("Creates the bucket and key for Pulumi's state, and fills in the profile; "
            + "for a cluster that exists, only prints the commands that set GitHub's variables")
        .Executes(() => Session.RunAsync(Session.Commands.Bootstrap));

    /// <summary>Updates the repository's files after <c>QuorumVersion</c> has changed.</summary>
    public Target Update => _ => _
        .Description(
            "Updates build.sh, the project files and the workflows after you change the Quorum version, "
            + "and keeps your edits")
        .Executes(() => Session.RunAsync(Session.Commands.Update));

    /// <summary>Exports definitions that were created manually in Elasticsearch, such as templates, to <c>cluster/</c>.</summary>
    public Target Export => _ => _
        .Description("Saves the cluster's manually created definitions, such as templates and policies, as files in cluster/; "
            + "omits secrets and never overwrites a file")
        .Executes(() => Session.RunAsync(Session.Commands.Export));

    /// <summary>Tests that CloudWatch alarms reach their recipients.</summary>
    public Target TestAlarm => _ => _
        .Description("Sends a test alarm through CloudWatch, and lists its recipients")
        .Executes(() => Session.RunAsync(Session.Commands.TestAlarm));

    /// <summary>Migrates another cluster's indices into this cluster.</summary>
    public Target MoveIn => _ => _
        .Description("Migrates another cluster's indices into this one in rounds; writes must stop only for the last round")
        .Executes(() => Session.RunAsync(Session.Commands.MoveIn));

    /// <summary>Creates a login for a log shipper.</summary>
    public Target Shipper => _ => _
        .Description("Gives a log shipper an append-only login for selected indices, and prints the connection settings")
        .After<ISmokeTestCluster>(test => test.SmokeTestCluster)
        .Executes(() => Session.RunAsync(Session.Commands.Shipper));

    /// <summary>Creates a login for a team's own monitoring.</summary>
    public Target Monitoring => _ => _
        .Description("Gives a metrics collector a login that cannot read documents, and prints the connection settings")
        .After<ISmokeTestCluster>(test => test.SmokeTestCluster)
        .Executes(() => Session.RunAsync(Session.Commands.Monitoring));

    /// <summary>Opens Kibana on this machine.</summary>
    public Target Kibana => _ => _
        .Description("Opens Kibana on 127.0.0.1 until Ctrl+C; --connect-as NAME saves that login in a file, for you to sign in with")
        .Executes(() => Session.RunAsync(Session.Commands.Kibana));

    /// <summary>Changes what the next deployment puts into the keystore.</summary>
    public Target Keystore => _ => _
        .Description("Stores a secure setting of Elasticsearch or Kibana in SSM, for the next deployment")
        .After<IProvisionInfra>(stack => stack.ProvisionInfra)
        .Executes(() => Session.RunAsync(Session.Commands.Keystore));

    /// <summary>Starts stopped slots with the deployed configuration, regardless of which commit is checked out.</summary>
    public Target StartSlots => _ => _
        .Description("Starts stopped slots with the deployed configuration; deploys no changes from this checkout")
        .Executes(() => Session.RunAsync(Session.Commands.StartSlots));

    /// <summary>Restarts nodes with the deployed configuration, regardless of which commit is checked out.</summary>
    public Target Restart => _ => _
        .Description("Does a rolling restart of all nodes, or of the slots in --slot-to-restart; "
            + "deploys no changes from this checkout")
        .Executes(() => Session.RunAsync(Session.Commands.Restart));

    /// <summary>Recovers the cluster after a certificate has expired.</summary>
    public Target RenewCertificates => _ => _
        .Description("Recovers from an expired certificate: issues new certificates, then restarts all affected nodes at the same time")
        .Executes(() => Session.RunAsync(Session.Commands.RenewCertificates));

    /// <summary>Renews certificates before they expire, without deploying any change from the checkout.</summary>
    public Target RenewDue => _ => _
        .Description("Renews certificates that expire soon, in a rolling restart; ignores undeployed changes in this checkout")
        .Executes(() => Session.RunAsync(Session.Commands.RenewDue));

    /// <summary>Shows what was deployed.</summary>
    public Target History => _ => _
        .Description("Lists the last 20 deployments and 20 other changes, such as restarts: when, who, what changed, and how each ended")
        .Executes(() => Session.RunAsync(Session.Commands.History));

    /// <summary>
    /// The shared parameters, for use in your own targets, e.g. <c>Parameters.ClusterName</c> and <c>Parameters.DryRun</c>.
    /// </summary>
    protected IClusterParameters Parameters => this;

    private static BuildSession Session => QuorumRun.Session;

    /// <summary>
    /// Hides the project file from Nuke. If Nuke finds a project file, it overwrites Quorum's JSON schema of the parameters with a schema
    /// in which every value is a string.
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

        // Nuke returns -1 for a failure, which only Linux and macOS turn into 255.
        var exitCode = Execute(defaultTargets);
        return exitCode == -1 ? byte.MaxValue : exitCode;
    }
}
