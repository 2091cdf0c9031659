using Nuke.Common.Execution;
using Quorum.Base.Clients.Local;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running.Display;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Updates;
using Quorum.Foundation;
using Quorum.Pipeline.Plan;

namespace Quorum.Build.Engine;

/// <summary>
/// The Nuke extension that validates Quorum's parameters before the first target, and prints the summary after the last. Its state can be
/// static, because Nuke runs one build per process.
/// </summary>
internal sealed class QuorumRun(NukeBuild build, BuildInput input)
    : IOnBuildCreated, IOnBuildInitialized, IOnTargetFailed, IOnBuildFinished
{
    private static BuildInput? _input;
    private static BuildSession? _session;

    public static BuildSession Session =>
        _session ?? throw new InvalidOperationException(
            "The settings are not available yet, because Quorum loads them just before the first target runs. "
            + "Move the code that uses them into a target's Executes block.");

    /// <summary>Runs this extension after Nuke has handled --help, and before the build's own <c>OnBuildInitialized</c>.</summary>
    public float Priority => -1000;

    /// <summary>Returns this process's input. The first call reads the input, and exits the process if it is invalid.</summary>
    public static BuildInput Input(Type build) => _input ??= Read(build);

    /// <summary>Attaches Quorum to the build. Call this while the targets are being defined, before Nuke reads any file.</summary>
    public static ITargetDefinition AttachTo(NukeBuild build, ITargetDefinition target)
    {
        var input = Input(build.GetType());
        RedactedLog.Install(Redaction.Shared);
        EngineInput.ReplaceNukeExtensions(build, new QuorumRun(build, input), new ShortHelp(build.GetType(), input));
        return target;
    }

    public void OnBuildCreated(IReadOnlyCollection<ExecutableTarget> executableTargets) => build.NoLogo = true;

    public void OnBuildInitialized(
        IReadOnlyCollection<ExecutableTarget> executableTargets, IReadOnlyCollection<ExecutableTarget> executionPlan)
    {
        RedactedLog.Install(Redaction.Shared);
        // QUORUM_PROGRESS lets tests see every step without also getting Nuke's verbose output.
        var showsAllProgress = NukeBuild.Verbosity == Verbosity.Verbose
            || RunEnvironment.Get("QUORUM_PROGRESS") == "all";
        try
        {
            var customTargets = BuildMembers.CustomMembersOf(build.GetType()).Targets;
            var isDryRun = input.IsOn(nameof(IClusterParameters.DryRun));
            if (isDryRun) OwnTargets.Skip(executionPlan, customTargets.Except(input.Targets));

            var scheduled = executionPlan.Where(target => target.Status != ExecutionStatus.Skipped);
            var targets = scheduled.Select(target => target.Name).Except(input.Items(BuildShape.Skip));
            var commands = new TargetCommands(input).Of(targets);
            EarlierResults.Remove(input, commands);
            OwnTargets.RefuseShadowedTargets(build.GetType(), executionPlan);

            // A custom target may have the same name as one of Quorum's targets. Do not apply Quorum's parameter checks to it.
            BadInput.ValidateForPlan(executionPlan, commands.Where(command => !customTargets.Contains(command.Name)), input);

            var settings = GivenSettings.Read(input);
            BadInput.Warn(settings, input, commands);
            if (build is QuorumBuild && !input.Targets.Contains(nameof(QuorumBuild.Update)))
                new Update(input.Root).WarnIfOutdated(Console.Error);
            if (!isDryRun) JitProfile.SaveAtExit();

            if (UsesExistingClusterName(executionPlan)) settings = LocalClusterName.Adopt(settings);
            var hasCustomTargets = targets.Any(customTargets.Contains);
            _session = new BuildSession(LocalCloudProcess.Locate(settings), input, commands, showsAllProgress, hasCustomTargets);
        }
        catch (StageException error)
        {
            throw BadInput.Report(input, error);
        }
    }

    // Set the exit code as soon as a target fails. OnBuildFinished is too late, because Nuke has chosen the exit code by then.
    public void OnTargetFailed(ExecutableTarget target) => build.ExitCode = _session?.ExitCode ?? build.ExitCode;

    public void OnBuildFinished() => _session?.Finish(
        RedactedLog.Failures.IntersectBy(TargetsThatAre(ExecutionStatus.Failed), failure => failure.Target),
        [.. build.SkippedTargets.Select(target => target.Name)],
        TargetsThatAre(ExecutionStatus.NotRun));

    private List<string> TargetsThatAre(ExecutionStatus status) =>
        [.. build.ExecutionPlan.Where(target => target.Status == status).Select(target => target.Name)];

    // After "Deploy --cluster-name x", a plain "Status" or "LocalDown" applies to cluster x.
    private bool UsesExistingClusterName(IReadOnlyCollection<ExecutableTarget> plan) =>
        input.Of(nameof(QuorumSettings.ClusterName)).All(name => name.Place.IsFile)
        && plan.All(target => target.Name != nameof(ILocalCloud.LocalUp));

    private static BuildInput Read(Type build)
    {
        PrepareProcess();

        var shape = BuildMembers.ShapeOf(build);
        var input = EngineInput.Read(shape);
        Invocation.Current = Invocations.Of(input);
        Invocation.Current.Shell = ShellSyntax.FindByName(RunEnvironment.Get(ShellSyntax.Variable));

        DataOutput.ReserveFor(input);
        PassInputOrExit(build, input);

        // Update .nuke/build.schema.json only for a build that derives from QuorumBuild. For other builds, Nuke writes that file.
        if (build.IsSubclassOf(typeof(QuorumBuild))) ParameterSchema.Update(input.Root, GivenSettings.Schema(shape));
        return input;
    }

    private static void PrepareProcess()
    {
        // build.sh also disables Nuke's telemetry, but an IDE and dotnet run do not use build.sh.
        Environment.SetEnvironmentVariable("NUKE_TELEMETRY_OPTOUT", "1");

        // build.ps1 passes the arguments through this variable. They can hold a document, which other programs must not inherit.
        Environment.SetEnvironmentVariable("QUORUM_COMMAND_LINE", null);

        // Enable BinaryFormatter, which .NET disables by default. Nuke 8 needs it to copy the settings of tools such as DotNetBuild.
        if (typeof(NukeBuild).Assembly.GetName().Version is { Major: 8 })
            AppContext.SetSwitch("System.Runtime.Serialization.EnableUnsafeBinaryFormatterSerialization", true);

        Quorum.Base.Running.Display.Terminal.TellEngine(Console.IsOutputRedirected);
        LoopbackBypass.Install();

        // Redact secrets in the console's output and error writers, because all console output passes through them.
        SecretVariables.Register(Redaction.Shared);
        DataOutput.Install(RunnerSafeWriter.WrapIfInGitHubActions(Console.Out));
        Console.SetError(new RedactingWriter(RunnerSafeWriter.WrapIfInGitHubActions(Console.Error), Redaction.Shared));
    }

    /// <summary>Passes the input to Nuke. Exits the process instead if only the manual was requested or the input is invalid.</summary>
    private static void PassInputOrExit(Type build, BuildInput input)
    {
        try
        {
            if (IDocs.IsOnlyTarget(input))
            {
                IDocs.Print(input.Root, input.Text(nameof(IDocs.DocsPage)));
                Environment.Exit(0);
            }

            if (input.Problems.Count > 0) throw new InputException(GivenSettings.AllProblems(input));
            EngineInput.PassToNuke(input);
        }
        catch (StageException error)
        {
            EarlierResults.RemoveWithoutPlan(input, BuildMembers.CustomMembersOf(build).Targets);
            Environment.Exit(BadInput.Refuse(input, error));
        }
    }
}
