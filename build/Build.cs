using Nuke.Common;
using Nuke.Common.Execution;
using Nuke.Common.IO;
using Quorum.Foundation;
using Quorum.Local;
using Quorum.Pipeline;
using Quorum.Settings;

/// <summary>
/// The skin: which targets there are, in which order, with which parameters. What they do is in src/Quorum, which knows no build
/// engine. Each stage is a component interface in this folder.
/// </summary>
/// <remarks>The engine's headers, table and list of errors would say again what the session says.</remarks>
[DisableDefaultOutput(
    DefaultOutput.Logo,
    DefaultOutput.TargetHeader,
    DefaultOutput.TargetCollapse,
    DefaultOutput.ErrorsAndWarnings,
    DefaultOutput.TargetOutcome,
    DefaultOutput.BuildOutcome)]
[PlanAsText]
partial class Build : NukeBuild, IBuildImage, IPushToEcr, IProvisionInfra, IRollService, ISmokeTestCluster, IOperate, IDestroy, IDrill,
    IRehearse, ILocalCloud, ITest, ITestContainers, IMutate, IBench
{
    private static BuildInput _input = null!;
    private BuildSession? _session;
    private AbsolutePath? _logFolder;

    public Build() => EngineInput.RemoveOwnReaders(this);

    public static int Main()
    {
        // build.sh says it too, but an IDE and dotnet run do not go through it.
        Environment.SetEnvironmentVariable("NUKE_TELEMETRY_OPTOUT", "1");
        Quorum.Reporting.Terminal.TellEngine(Console.IsOutputRedirected);
        LoopbackBypass.Install();
        // The one redaction point: nothing is written to the console but through it.
        SecretVariables.Register(Redaction.Shared);
        Console.SetOut(new RedactingWriter(Console.Out, Redaction.Shared));
        Console.SetError(new RedactingWriter(Console.Error, Redaction.Shared));
        _input = EngineInput.Read(typeof(Build));
        try
        {
            if (_input.Problems.Count > 0) throw new InputException(GivenSettings.AllProblems(_input));
            EngineInput.HandOver(_input);
            return Execute<Build>(build => build.Deploy);
        }
        catch (StageException error)
        {
            return BadInput.Refuse(_input, error);
        }
    }

    /// <summary>
    /// The engine writes the schema when it knows its project file, at each run and in the shape of its version. The schema is a tracked
    /// file: only ./build.sh --shell-completion writes it.
    /// </summary>
    AbsolutePath? INukeBuild.BuildProjectFile => _input.IsOn("ShellCompletion") ? BuildProjectFile : null;

    AbsolutePath INukeBuild.TemporaryDirectory => _logFolder ??= LogFolder.Claim(TemporaryDirectory);

    Target Deploy => _ => _
        .Description("Builds, pushes, provisions, rolls and smoke-tests whatever is not as it should be")
        .DependsOn<ISmokeTestCluster>(stage => stage.SmokeTestCluster);

    public BuildSession Session => _session ?? throw new InvalidOperationException("The settings are read before the first target runs.");

    protected override void OnBuildInitialized()
    {
        RedactedLog.Install(Redaction.Shared);
        try
        {
            var settings = GivenSettings.Read(_input);
            BadInput.CheckAgainst(ExecutionPlan, _input);
            BadInput.Warn(settings);
            _session = new BuildSession(LocalCloudProcess.Locate(settings), _input.IsOn(nameof(DryRun)), ShowsEverything);
        }
        catch (StageException error)
        {
            throw BadInput.Told(_input, error);
        }
    }

    // The variable is for tests, which look for single steps: the engine's verbose output would be in their way.
    private bool ShowsEverything => Verbosity == Verbosity.Verbose || Environment.GetEnvironmentVariable("QUORUM_PROGRESS") == "all";

    // When the build has finished, the engine has chosen its exit code already.
    protected override void OnTargetFailed(string target) => ExitCode = _session?.ExitCode;

    protected override void OnBuildFinished() =>
        _session?.Finish(
            [.. SkippedTargets.Select(target => target.Name)],
            [.. ExecutionPlan.Where(target => target.Status == ExecutionStatus.NotRun).Select(target => target.Name)]);
}
