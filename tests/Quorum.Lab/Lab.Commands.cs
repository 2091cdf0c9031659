using System.Text;
using Amazon.Runtime;
using Quorum.Base.Clients.Local;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Build;
using Quorum.Build.Engine;
using Quorum.Foundation;
using Quorum.Hosting.Input;
using Quorum.Hosting.Reports;
using Quorum.Hosting.Runner;
using Quorum.Pipeline.Plan;

namespace Quorum.Testing;

/// <param name="Command">The command line as it was typed, without <c>./build.sh</c>.</param>
internal sealed record LabRun(string Command, bool Succeeded, string Output);

/// <summary>The environment and the callbacks for one run of a command.</summary>
internal sealed record RunHooks
{
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>The width of the user's terminal. If null, the output is a log that shows every step.</summary>
    public int? Columns { get; init; }

    /// <summary>Whether a run without a terminal shows only what a user's log shows, instead of every step.</summary>
    public bool IsPlainLog { get; init; }

    /// <summary>Replies to the run's questions. By default, nobody is there to reply.</summary>
    public UserPrompt Prompt { get; init; } = new(_ => null, IsAtATerminal: false);

    public CancellationToken CtrlC { get; init; }

    /// <summary>Receives each piece of output as soon as it is printed.</summary>
    public Action<string>? OnOutput { get; init; }

    /// <summary>Receives the run's object for <c>--json</c>, which otherwise goes into the output with all other text.</summary>
    public TextWriter? JsonOutput { get; init; }

    /// <summary>Receives the run's results when the run finishes.</summary>
    public Action<RunResults>? OnEnded { get; init; }

    /// <summary>Receives the run's clients before <c>RollService</c> begins.</summary>
    public Action<StageContext>? BeforeRoll { get; init; }

    /// <summary>The run's clock, or null to use the lab's clock.</summary>
    public IClock? Clock { get; init; }

    /// <summary>A role's credentials, to use instead of the administrator's. The embedded AWS must already be running.</summary>
    public AWSCredentials? Role { get; init; }
}

// The lab runs command lines as the build does, but in this process.
internal sealed partial class Lab
{
    private static readonly BuildShape Build = BuildMembers.ShapeOf(typeof(QuorumBuild));

    private readonly StringBuilder _transcript = new();
    private LabRun? _lastRun;
    private Func<RunReport>? _createReport;
    private RunResults _results = new();

    /// <summary>The profile that was most recently specified on a command line.</summary>
    public string Profile { get; private set; } = DefaultProfile;

    public QuorumSettings Settings => SettingsOf(Read(["--profile", Profile]));

    /// <summary>A transcript of the commands that have run, with their output.</summary>
    public string Transcript => _transcript.ToString();

    /// <summary>
    /// Returns the last command's report. Call this before changing the checkout, because the report includes the current commit.
    /// </summary>
    public RunReport LastReport() => _createReport?.Invoke() ?? throw new InvalidOperationException("No command has run.");

    /// <summary>Returns the step outputs that the last command would pass to later jobs of a GitHub workflow.</summary>
    public string LastStepOutputs()
    {
        var file = PathOf(".nuke/temp/step-outputs");
        var variables = new Dictionary<string, string> { ["GITHUB_ACTIONS"] = "true", ["GITHUB_OUTPUT"] = file };
        File.WriteAllText(file, "");
        new StepOutputs(new(variables.GetValueOrDefault, TextWriter.Null, new()), _results).Write(LastReport());
        return File.ReadAllText(file);
    }

    public void ClearTranscript()
    {
        _transcript.Clear();
        _lastRun = null;
    }

    /// <summary>Runs a command that must succeed.</summary>
    public Task<LabRun> MustAsync(string command) => MustAsync(PrintedAdvice.SplitArguments(command));

    /// <inheritdoc cref="MustAsync(string)"/>
    public async Task<LabRun> MustAsync(params string[] arguments)
    {
        var run = await RunAsync(arguments);
        GuaranteeViolatedException.Require(run.Succeeded, $"{run.Command} failed: {run.Output}");
        return run;
    }

    /// <param name="command">The command line after <c>./build.sh</c>.</param>
    /// <param name="interruptAt">Simulates Ctrl+C as soon as this text is printed.</param>
    public async Task<LabRun> RunAsync(string command, string? interruptAt = null, CancellationToken ctrlC = default)
    {
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(ctrlC);
        var run = await RunAsync(PrintedAdvice.SplitArguments(command), new() { CtrlC = interrupt.Token, OnOutput = Interrupt });
        return run with { Command = command };

        void Interrupt(string text)
        {
            if (interruptAt is null || !text.Contains(interruptAt, StringComparison.Ordinal)) return;

            // An in-memory lab has only one thread, so an asynchronous cancellation would arrive after the command has finished.
            if (Mode == LabMode.Memory) interrupt.Cancel();
            else _ = interrupt.CancelAsync();
        }
    }

    public async Task<LabRun> RunAsync(string[] arguments, RunHooks? hooks = null)
    {
        Cancellation.ThrowIfCancellationRequested();
        if (Page.Given(arguments, "profile") is { } givenProfile) Profile = givenProfile;
        else if (Profile != DefaultProfile) arguments = [.. arguments, "--profile", Profile];

        var input = Read(arguments, hooks?.Variables);
        Invocation.Current = Invocations.Of(input);
        Invocation.Current.GetVariable = name => hooks?.Variables.GetValueOrDefault(name) ?? MachineVariable(name);
        Invocation.Current.Shell = ShellSyntax.FindByName(Invocation.Current.GetVariable(ShellSyntax.Variable) ?? "posix");
        using var screen = new OutputWriter(hooks?.OnOutput);
        var succeeded = await RunAsync(input, screen, hooks ?? new());
        var run = new LabRun(string.Join(' ', arguments), succeeded, screen.ToString().Replace("\r\n", "\n"));
        lock (_transcript)
        {
            if (run != _lastRun) _transcript.Append($"$ ./build.sh {run.Command}\n{run.Output}\n");
            return _lastRun = run;
        }
    }

    /// <summary>A lab uses the machine's programs, but it is not the GitHub job in which the tests may run.</summary>
    private static string? MachineVariable(string name) => name switch
    {
        ShellSyntax.Variable or RunDeadline.JobEndVariable or RunDeadline.CredentialExpiryVariable => null,
        _ => name.StartsWith("GITHUB_", StringComparison.Ordinal) ? null : Environment.GetEnvironmentVariable(name),
    };

    private static QuorumSettings SettingsOf(BuildInput input) =>
        input.Problems.Count > 0 ? throw new InputException(input.Problems) : LocalCloudProcess.Locate(GivenSettings.Read(input));

    private async Task<bool> RunAsync(BuildInput input, TextWriter screen, RunHooks hooks)
    {
        var settings = SettingsOf(input);
        var targets = TargetOrder.Of(input.Targets).Except(input.Items(BuildShape.Skip));
        string[] skipped = settings.Cloud == CloudKind.Aws ? [.. targets.Intersect(["LocalUp"])] : [];
        if (hooks.Role is not null || settings.Cloud == CloudKind.Aws) targets = targets.Except(["LocalUp"]);
        var plan = new TargetCommands(input).Of(targets);
        EarlierResults.Remove(input, plan);
        List<InputProblem> problems = [.. CommandRunner.Problems(plan), .. UnreadOptions.Of(input, plan)];
        if (problems.Count > 0) throw new InputException(problems);

        var warnings = SettingsWarnings.OfProfile(settings).Concat(SettingsWarnings.OfSlots(settings, plan));
        foreach (var warning in warnings) screen.Write($"Warning: {warning}\n");

        var console = Terminal.Create(screen, redirected: true, _ => null);
        if (hooks.Columns is { } columns) (console.Profile.Width, console.Profile.Capabilities.Interactive) = (columns, true);

        var isVerbose = hooks is { Columns: null, IsPlainLog: false } || input.Text("Verbosity")?.ToLowerInvariant() == "verbose";
        var display = new ConsoleDisplay(console, console) { ShowsAllProgress = isVerbose, Prompt = hooks.Prompt };
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(Cancellation, hooks.CtrlC);
        await using var runner = new CommandRunner(settings, hooks.Clock ?? Clock, plan, display)
        {
            DryRun = input.IsOn("DryRun"),
        };
        runner.Context.Aws.RoleCredentials = hooks.Role;
        try
        {
            foreach (var command in plan)
            {
                if (command.Name == "RollService") hooks.BeforeRoll?.Invoke(runner.Context);
                await runner.RunAsync(command, interrupt.Token);
            }
            return true;
        }
        catch (StageException)
        {
            return false;
        }
        finally
        {
            var github = new GitHubActions(hooks.Variables.GetValueOrDefault, TextWriter.Null, Redaction.Shared);
            var runFile = new RunFile(input, plan, hooks.JsonOutput ?? screen);
            var ending = new RunEnding(runner, display, console, github, runFile) { HasView = plan.Any(command => command.IsView) };
            ending.Tell(skipped, notRun: []);
            hooks.OnEnded?.Invoke(runner.Results);
            _results = runner.Results;
            _createReport = ending.CreateReport;
        }
    }

    private BuildInput Read(IReadOnlyList<string> arguments, Dictionary<string, string>? variables = null) => InputReader.Read(
        Build, InputSources.OfThisProcess() with { Arguments = arguments, Variables = variables ?? [], WorkingFolder = Root });

    private sealed class OutputWriter(Action<string>? onOutput) : StringWriter
    {
        public override void Write(string? value)
        {
            base.Write(value);
            if (value is not null) onOutput?.Invoke(value);
        }
    }
}
