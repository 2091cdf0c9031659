using System.Text;
using System.Text.Json.Nodes;
using Quorum.Build;
using Quorum.Build.Engine;
using Quorum.Build.Targets;
using Quorum.Commands;
using Quorum.Foundation;
using Quorum.Input.Settings;
using Quorum.Local;
using Quorum.Pipeline;
using Quorum.Reporting;
using Quorum.Settings;

namespace Quorum.Testing;

/// <param name="Command">As it was typed, without <c>./build.sh</c>.</param>
internal sealed record LabRun(string Command, bool Succeeded, string Output);

/// <summary>A checkout with an embedded AWS of its own. It runs command lines as the build does, but in this process.</summary>
/// <param name="borrowed">The checkout of somebody else, who also ends its cluster. Null for a new one.</param>
internal sealed partial class Lab(string runtime, CancellationToken cancellation, string? borrowed = null)
    : IAsyncDisposable
{
    public const string ClusterName = "quorum-days", ParameterFile = ".nuke/parameters.json";
    public const string ConfigFile = "images/elasticsearch/config/elasticsearch.yml";

    public const string DefaultProfile = "local";

    private static readonly BuildShape Shape = BuildMembers.ShapeOf(typeof(QuorumBuild));

    /// <summary>Targets that bring others along.</summary>
    private static readonly Dictionary<string, string> Plans = new()
    {
        ["Deploy"] = "LocalUp BuildImage PushToEcr ProvisionInfra RollService SmokeTestCluster",
        ["RollService"] = "LocalUp BuildImage PushToEcr ProvisionInfra RollService",
        ["ProvisionInfra"] = "LocalUp ProvisionInfra",
        ["Plan"] = "LocalUp Plan",
        ["Rollback"] = "Rollback Smoke",
    };

    private readonly StringBuilder _printed = new();
    private CancellationTokenSource _end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
    private LabRun? _last;

    public string Root { get; } = borrowed ?? Directory.CreateTempSubdirectory("quorum-day-").FullName;

    /// <summary>Every wait of the lab goes by this clock, so that it can run in virtual time.</summary>
    public IClock Clock { get; init; } = SystemClock.Instance;

    public bool IsReal => runtime != "simulated";

    public bool IsUp => File.Exists(Path.Combine(Settings.LocalFolder, "pid"));

    /// <summary>Of the last command that named one.</summary>
    public string Profile { get; private set; } = DefaultProfile;

    public QuorumSettings Settings => SettingsOf(Read(["--profile", Profile]));

    /// <summary>Every command, with its output.</summary>
    public string Printed => _printed.ToString();

    public CancellationToken Cancellation => _end.Token;

    /// <summary>Runs command lines on the cluster of another lab, which keeps its parameters in memory.</summary>
    public static Lab Beside(TestLab other, CancellationToken cancellation)
    {
        var lab = new Lab(other.Runtime, cancellation, other.Root);
        foreach (var (name, value) in other.Parameters) lab.Set(name, value);
        lab.Set("ElasticsearchVersion", other.Version);
        lab.Set("SlotsPerZone", $"{other.SlotsPerZone}");
        return lab;
    }

    public static void Copy(string from, string to)
    {
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy, overwrite: true);
        }
    }

    public string At(string relative) => Path.Combine(Root, relative);

    /// <summary>Begins a piece of work with a limit of its own, even if the last one ran into its limit.</summary>
    public void Begin(TimeSpan limit)
    {
        _end.Dispose();
        _end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        _end.CancelAfter(limit);
        ForgetPrinted();
    }

    public void ForgetPrinted()
    {
        _printed.Clear();
        _last = null;
    }

    /// <summary>Sets a parameter in a file.</summary>
    public void Set(string name, string value, string file = ParameterFile)
    {
        var parameters = JsonNode.Parse(File.ReadAllText(At(file)))!;
        parameters[name] = value;
        File.WriteAllText(At(file), parameters.ToJsonString());
    }

    /// <summary>Sets one line of <c>elasticsearch.yml</c>, in the place of an earlier one for the same setting.</summary>
    public void Configure(string line)
    {
        Unconfigure(line.Split(':')[0]);
        File.AppendAllLines(At(ConfigFile), [line]);
    }

    public void Unconfigure(string setting) => File.WriteAllLines(
        At(ConfigFile), [.. File.ReadAllLines(At(ConfigFile)).Where(line => !line.StartsWith($"{setting}:", StringComparison.Ordinal))]);

    /// <summary>Runs a command that must succeed.</summary>
    public async Task<LabRun> MustAsync(string command)
    {
        var run = await RunAsync(command);
        PromiseBrokenException.Require(run.Succeeded, $"{command} failed: {run.Output}");
        return run;
    }

    /// <param name="command">What follows <c>./build.sh</c>.</param>
    /// <param name="interruptAt">Ctrl+C comes as soon as these words are printed.</param>
    public async Task<LabRun> RunAsync(string command, string? interruptAt = null, CancellationToken ctrlC = default)
    {
        Cancellation.ThrowIfCancellationRequested();
        var words = PrintedAdvice.Words(command);
        if (words.SkipWhile(word => word != "--profile").ElementAtOrDefault(1) is { } named) Profile = named;
        else if (Profile != DefaultProfile) words = [.. words, "--profile", Profile];
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(Cancellation, ctrlC);
        using var typed = new TypedCommand(Profile, words);
        using var screen = new Screen(interruptAt, interrupt);
        var succeeded = await RunAsync(Read(words), screen, interrupt.Token);
        var run = new LabRun(command, succeeded, NextCommand.For(screen.ToString(), Profile, words));
        if (run != _last) _printed.Append($"$ ./build.sh {string.Join(' ', words)}\n{run.Output}\n");
        return _last = run;
    }

    public async ValueTask DisposeAsync()
    {
        _end.Dispose();
        if (borrowed is not null) return;

        var clouds = new DirectoryInfo(At(".nuke/temp/local"));
        foreach (var profile in clouds.Exists ? clouds.GetDirectories() : [])
        {
            Profile = profile.Name;
            await new LocalCloudProcess(Settings, Clock).StopAsync(forget: true, CancellationToken.None);
        }
        Directory.Delete(Root, recursive: true);
    }

    private static QuorumSettings SettingsOf(BuildInput input) =>
        input.Problems.Count > 0 ? throw new InputException(input.Problems) : LocalCloudProcess.Locate(GivenSettings.Read(input));

    private async Task<bool> RunAsync(BuildInput input, TextWriter screen, CancellationToken interrupt)
    {
        var console = Terminal.Create(screen, redirected: true, _ => null);
        var targets = input.Targets.SelectMany(target => Plans.GetValueOrDefault(target, target).Split(' ')).Distinct();
        var plan = new TargetCommands(input).Of(targets);
        if (CommandRunner.Problems(plan).ToList() is [_, ..] problems) throw new InputException(problems);
        var display = new ConsoleDisplay(console, console) { ShowsEverything = true };
        await using var runner = new CommandRunner(SettingsOf(input), Clock, plan, display)
        {
            DryRun = input.IsOn("DryRun"),
        };
        try
        {
            foreach (var command in plan) await runner.RunAsync(command, interrupt);
            return true;
        }
        catch (StageException)
        {
            return false;
        }
        finally
        {
            RunSummary.WriteEnd(console, [.. display.Outcomes, .. display.FailedViews], hasReport: false);
        }
    }

    private BuildInput Read(IReadOnlyList<string> words) => InputReader.Read(
        Shape, InputSources.OfThisProcess() with { Arguments = words, Variables = new Dictionary<string, string>(), WorkingFolder = Root });

    /// <summary>
    /// Inside the build, advice would repeat the command line of <c>TestContainers</c>. So the day's command takes its
    /// place for a while. There the days run one at a time; a test program, which runs several, has no such line.
    /// </summary>
    private sealed class TypedCommand : IDisposable
    {
        private readonly Invocation? _ofBuild = Invocation.OfThisProcess;

        public TypedCommand(string profile, string[] words)
        {
            if (_ofBuild is not null) Invocation.OfThisProcess = Setting.Run(profile, words);
        }

        public void Dispose() => Invocation.OfThisProcess = _ofBuild;
    }

    private sealed class Screen(string? interruptAt, CancellationTokenSource interrupt) : StringWriter
    {
        public override void Write(string? value)
        {
            base.Write(value);
            if (interruptAt is not null && value?.Contains(interruptAt, StringComparison.Ordinal) == true) _ = interrupt.CancelAsync();
        }
    }
}
