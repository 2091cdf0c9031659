using Nuke.Common.Execution;
using Quorum.Base.Clients.Local;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Updates;
using Quorum.Foundation;
using Quorum.Hosting.Input;
using Quorum.Hosting.Reports;
using Quorum.Hosting.Runner;
using Quorum.Pipeline.Plan;
using Quorum.Pipeline.ProvisionInfra;
using Quorum.Pipeline.RollService;

namespace Quorum.Build.Engine;

/// <summary>
/// The Nuke extension that validates Quorum's parameters before the first target, and prints the summary after the last. Its state can be
/// static, because Nuke runs one build per process.
/// </summary>
internal sealed class QuorumRun(NukeBuild build, BuildInput input)
    : IOnBuildCreated, IOnBuildInitialized, IOnTargetSucceeded, IOnTargetFailed, IOnBuildFinished
{
    private static BuildInput? _input;
    private static Lazy<BuildSession>? _session;

    private readonly IReadOnlyList<string> _ownTargets = BuildMembers.CustomMembersOf(build.GetType()).Targets;
    private (ConsoleDisplay Display, RunFile File)? _started;
    private OwnTargetRun? _ownTarget;

    /// <summary>A run of only the team's own targets has no session, and needs no valid settings, until one of them asks.</summary>
    public static BuildSession Session =>
        _session?.Value ?? throw new InvalidOperationException(
            "The settings are not available yet, because Quorum loads them just before the first target runs. "
            + "Move the code that uses them into a target's Executes block.");

    /// <summary>Runs this extension after Nuke has handled --help, and before the build's own <c>OnBuildInitialized</c>.</summary>
    public float Priority => -1000;

    private static bool HasSession => _session is { IsValueCreated: true };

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
        build.ExecutionPlan = executionPlan = InTypedOrder(executionPlan);
        var isDryRun = input.IsOn(nameof(IClusterParameters.DryRun));
        if (isDryRun) OwnTargets.Skip(executionPlan, _ownTargets.Except(input.Targets));

        var targets = executionPlan
            .Where(target => target.Status != ExecutionStatus.Skipped && !EarlierResults.IsSkipped(input, target.Name, target.Invoked))
            .Select(target => target.Name)
            .ToList();
        var commands = new TargetCommands(input) { OwnTargetsOfDeploy = OwnTargets.OfDeploy(executableTargets, _ownTargets) }.Of(targets);
        var needsSettings = targets.Except(_ownTargets).Any();

        // A custom target may have the same name as one of Quorum's targets. Do not apply Quorum's parameter checks to it.
        var ourCommands = commands.Where(command => !_ownTargets.Contains(command.Name)).ToList();
        var runFile = Begin(input, ourCommands);
        var display = CreateDisplay(needsSettings);
        try
        {
            OwnTargets.RefuseShadowedTargets(build.GetType(), executionPlan);
            BadInput.ValidateForPlan(executionPlan, ourCommands, input, executionPlan.Any(target => _ownTargets.Contains(target.Name)));
            if (ourCommands.Exists(command => command is PlanCommand or ProvisionInfraCommand or RollServiceCommand))
                TeamResources.RequireInTheBuild(input.Root);

            var hasOwnTargets = targets.Exists(_ownTargets.Contains);
            _session = new(() => new(ReadSettings(executionPlan, commands), input, commands, display, runFile, hasOwnTargets)
            {
                OwnTarget = () => _ownTarget,
            });
            OwnTargets.Wrap(executionPlan.IntersectBy(_ownTargets, target => target.Name), RunOwnTarget);
            if (needsSettings) _ = _session.Value;
            if (!isDryRun) JitProfile.SaveAtExit();
            _started = (display, runFile);
        }
        catch (StageException error)
        {
            throw BadInput.Report(input, error, runFile);
        }
    }

    public void OnTargetSucceeded(ExecutableTarget target)
    {
        if (_ownTargets.Contains(target.Name)) Show(OwnTargets.OutcomeOf(target, failure: null));
    }

    public void OnTargetFailed(ExecutableTarget target)
    {
        if (RedactedLog.Failures.TryGetValue(target.Name, out var failure)) Show(OwnTargets.OutcomeOf(target, failure));

        // Set the exit code as soon as a target fails. OnBuildFinished is too late, because Nuke has chosen the exit code by then.
        if (HasSession) build.ExitCode = Session.ExitCode ?? build.ExitCode;
    }

    public void OnBuildFinished()
    {
        if (_started is not var (display, runFile)) return;

        // Nuke also stops without a failed target, for example if a target lacks a parameter that it requires.
        var notRun = build.ExecutionPlan.Where(target => target.Status == ExecutionStatus.NotRun).Select(target => target.Name).ToList();
        var hasFailed = display.Failure is not "" || display.Outcomes.Exists(outcome => outcome.Result == StageResult.Incomplete);
        var isRefusedByNuke = notRun is not [] && !hasFailed;
        var why = RedactedLog.Failures.GetValueOrDefault("")?.Message ?? "its log says why";
        if (isRefusedByNuke) display.AddFailure($"The build stopped before {notRun[0]}: {why}");

        var kind = isRefusedByNuke ? FailureKind.BadInput : FailureKind.Failed;
        if (HasSession) Session.Finish([.. build.SkippedTargets.Select(target => target.Name)], notRun, kind);
        else if (build is QuorumBuild) runFile.Write(display.Outcomes, display.Failure, kind);
    }

    /// <summary>Returns the plan in the order of the command line, or refuses the run.</summary>
    private IReadOnlyCollection<ExecutableTarget> InTypedOrder(IReadOnlyCollection<ExecutableTarget> plan)
    {
        try
        {
            return TypedOrder.Of(plan, input.Targets, _ownTargets);
        }
        catch (InputException error)
        {
            throw BadInput.Report(input, error, new(input, new TargetCommands(input).Of(input.Targets), DataOutput.Original));
        }
    }

    private void RunOwnTarget(ExecutableTarget target, Action work)
    {
        var run = _ownTarget = new(target.Name);
        Exception? failure = null;
        try
        {
            if (HasSession && !target.AssuredAfterFailure) Session.Interrupted.ThrowIfCancellationRequested();
            work();
        }
        catch (OperationCanceledException cancelled) when (HasSession && Session.Interrupted.IsCancellationRequested)
        {
            throw failure = new StageException("The target was interrupted.", Advice.Rerun, cancelled);
        }
        catch (Exception error)
        {
            failure = error;
            throw;
        }
        finally
        {
            if (HasSession) Session.End(run, failure);
            _ownTarget = null;
        }
    }

    /// <summary>Removes the results that the run would write, and keeps the standard output free if its result will be printed.</summary>
    private static RunFile Begin(BuildInput input, IReadOnlyList<Command> commands)
    {
        // Nobody knows which results a mistyped target would have replaced.
        var isMistyped = input.Problems.Any(problem => problem.Right.StartsWith(BuildShape.NotATarget, StringComparison.Ordinal));
        if (EarlierResults.IsInRepository(input) && !isMistyped) EarlierResults.Remove(input, commands);

        var runFile = new RunFile(input, commands, DataOutput.Original);
        if (runFile.IsPrinted) Console.SetOut(Console.Error);
        return runFile;
    }

    /// <param name="usesStdout">False if only the team's own targets run, whose standard output a program may read.</param>
    private static ConsoleDisplay CreateDisplay(bool usesStdout)
    {
        var console = Quorum.Base.Running.Display.Terminal.Create(Console.Out, Console.IsOutputRedirected, RunEnvironment.Get);
        return new(usesStdout ? console : DataOutput.Stderr, DataOutput.Stdout)
        {
            DocumentConsole = DataOutput.Documents,

            // QUORUM_PROGRESS lets tests see every step without also getting Nuke's verbose output.
            ShowsAllProgress = NukeBuild.Verbosity == Verbosity.Verbose || RunEnvironment.Get("QUORUM_PROGRESS") == "all",
        };
    }

    private QuorumSettings ReadSettings(IReadOnlyCollection<ExecutableTarget> plan, IReadOnlyList<Command> commands)
    {
        var settings = GivenSettings.Read(input);
        BadInput.Warn(settings, input, commands);
        if (build is QuorumBuild && !input.Targets.Contains(nameof(QuorumBuild.Update)))
            new Update(input.Root).WarnIfOutdated(Console.Error);

        if (UsesExistingClusterName(plan)) settings = LocalClusterName.Adopt(settings);
        return LocalCloudProcess.Locate(settings);
    }

    /// <summary>Adds the outcome of a target that has run no command. An application's own run has only Nuke's summary.</summary>
    private void Show(StageOutcome outcome)
    {
        var display = _started!.Value.Display;
        lock (display.Gate) display.Outcomes.Add(outcome);
        if (outcome.Result == StageResult.Failed) display.AddFailure($"{outcome.Stage} failed: {outcome.Summary}");
        if (HasSession || build is QuorumBuild) RunSummary.WriteStage(display.Screen, outcome);
    }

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

        // Nuke crashes unless exactly one variable is named PATH, in any case. Programs use only PATH itself, except on Windows.
        var pathNames = RunEnvironment.OfProcess().Keys.Where(name => name.Equals("PATH", StringComparison.OrdinalIgnoreCase));
        foreach (var name in pathNames.Order(StringComparer.Ordinal).Skip(1)) Environment.SetEnvironmentVariable(name, null);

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
            var onlyExplains = input.IsOn(BuildShape.Help) || input.IsOn(nameof(NukeBuild.Plan));
            var commands = EarlierResults.AssumedPlan(input, BuildMembers.CustomMembersOf(build).Targets);
            Environment.Exit(BadInput.Refuse(input, error, onlyExplains ? null : Begin(input, commands)));
        }
    }
}
