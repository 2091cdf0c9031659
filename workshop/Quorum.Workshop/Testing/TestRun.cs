using System.Collections.Concurrent;
using System.Diagnostics;
using Quorum.Foundation;
using Quorum.Testing;

namespace Quorum.Workshop.Testing;

/// <summary>Compiles the test projects and runs the selected tests. Reports the failures and the duration of each part.</summary>
/// <param name="label">A suffix for the project name in output file names, so that two targets do not overwrite each other's files.</param>
internal sealed class TestRun(string root, string label, Action<string> log)
{
    /// <summary>The scenario test project. It runs one test at a time, so one process is started for each core.</summary>
    public const string ScenarioProject = "Scenario.Tests";

    private const int MaxFailureLines = 60;

    /// <summary>The slowest test projects. They start first, so that none of them is left running alone at the end.</summary>
    private static readonly string[] SlowestProjects =
        [ScenarioProject, "Quorum.Tests", "Build.Tests", "Team.Tests", "Quorum.LocalCloud.Tests"];

    private readonly ConcurrentQueue<TestResult> _results = new();

    /// <summary>The test project to run, or null for all projects.</summary>
    public string? Project { get; init; }

    /// <summary>
    /// How many test programs run in parallel. The default is the core count plus one, because tests spend some time waiting. With a value
    /// of 1, no project is split across cores.
    /// </summary>
    public int MaxConcurrency { get; init; } = Environment.ProcessorCount + 1;

    /// <summary>Whether to precompile the build, which saves time if the tests start it often.</summary>
    public bool Precompiles { get; init; }

    /// <summary>Whether the chosen tests also run with the seeds that <see cref="FailedBefore"/> lists for them.</summary>
    public bool IncludesPastFailures { get; init; }

    public Dictionary<string, string> Variables { get; } = new()
    {
        [SampleSeed.Variable] = $"{SampleSeed.Value}",
        [Tier.AllTiersVariable] = "1",
    };

    /// <summary>Called as soon as each test result is available.</summary>
    public Action<TestResult>? OnResult { get; init; }

    /// <summary>How many tests have a result so far.</summary>
    public int FinishedCount => _results.Select(result => result.Case).OfType<TestCase>().Distinct().Count();

    /// <summary>Compiles the tests, and lists them.</summary>
    /// <exception cref="StageException">The tests do not compile, or a test is not in exactly one tier.</exception>
    public async Task<List<(TestProgram Program, TestCase Test)>> ListAsync(CancellationToken cancellation)
    {
        var programs = Programs();
        await TimeAsync("compile", () => CompileAsync(Project is null ? "Quorum.slnx" : $"tests/{programs[0].Project}"));
        var lists = await Task.WhenAll(programs.Select(program => program.ListAsync(cancellation)));

        var problems = lists.SelectMany(list => list).Where(test => test.TierProblem is not null)
            .Select(test => $"{test.DisplayName}: {test.TierProblem}").ToList();
        if (problems.Count > 0)
            throw new StageException(string.Join('\n', problems), $"put each test in one tier: {Advice.Docs("testing")}");

        return [.. programs.Zip(lists).SelectMany(each => each.Second.Select(test => (each.First, test)))];
    }

    /// <summary>
    /// Returns the cases that have failed before. A case needs a separate process only if its seed differs from this run's seed.
    /// </summary>
    public IEnumerable<(TestProgram Program, TestCase Test)> PastFailuresAmong(List<(TestProgram Program, TestCase Test)> all) =>
        from test in FailedBefore.FindIn(all.Select(each => each.Test), File.ReadLines(Path.Combine(root, FailedBefore.FileName)))
        join listed in all on test.ID equals listed.Test.ID
        select test.Seed == SampleSeed.Value ? listed : (listed.Program, test);

    public async Task<TestReport> RunAsync(IEnumerable<(TestProgram Program, TestCase Test)> chosen, CancellationToken cancellation)
    {
        using var build = new PrecompiledBuild(root);
        if (Precompiles) await TimeAsync("precompile", () => build.TryCompileAsync(log));

        var parts = chosen
            .GroupBy(each => (each.Program, each.Test.Seed), each => each.Test)
            .SelectMany(tests => Split(tests.Key.Program, [.. tests]));
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency, CancellationToken = cancellation };
        await Parallel.ForEachAsync(parts, options, RunPartAsync);
        return new([.. _results]);
    }

    private List<TestProgram> Programs()
    {
        var all = Directory.GetDirectories(Path.Combine(root, "tests"), "*.Tests")
            .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
            .Select(file => Path.GetFileNameWithoutExtension(file))
            .OrderBy(name => SlowestProjects.TakeWhile(slow => slow != name).Count()).ThenBy(name => name, StringComparer.Ordinal)
            .ToList();
        var names = all.FindAll(name => name.Equals(Project ?? name, StringComparison.OrdinalIgnoreCase));
        if (names.Count == 0) throw new StageException($"No test project {Project} below tests.", $"choose among {Words.List(all)}");

        return names.ConvertAll(name => new TestProgram(root, name, Variables));
    }

    private async Task CompileAsync(string project)
    {
        // .ci/run sets QUORUM_COMPILED after the Test target, so that its later steps can run in parallel without compiling.
        if (Environment.GetEnvironmentVariable("QUORUM_COMPILED") == "1") return;

        log($"compiling {project}");

        // Use the same analyzer setting as build.sh. A different setting would recompile the build's own projects.
        var analyzers = File.Exists(Path.Combine(root, ".nuke", "temp", "analyzers")) ? "-p:RunAnalyzers=true" : "-p:RunAnalyzers=false";
        var (exit, output) = await DotNet.RunAsync(root, "build", project, analyzers, "-nologo", "-v", "q", "-clp:NoSummary;ErrorsOnly");
        if (exit != 0) throw new StageException($"The tests do not compile:{Environment.NewLine}{output}", "fix the compiler errors above");
    }

    private IEnumerable<Part> Split(TestProgram program, List<TestCase> tests)
    {
        var name = $"{program.Project}{label}";
        if (tests[0].Seed is { } seed)
        {
            var variables = new Dictionary<string, string>(Variables) { [SampleSeed.Variable] = $"{seed}" };
            return [new($"{name}.seed-{seed}", new(root, program.Project, variables), tests)];
        }

        if (program.Project != ScenarioProject || MaxConcurrency == 1) return [new(name, program, tests)];

        var cores = Environment.ProcessorCount;
        return Enumerable.Range(1, cores)
            .Select(core => new Part($"{name}.{core}", program, new TestPart(core, cores).SelectFrom(tests, test => test)))
            .Where(part => part.Tests.Count > 0);
    }

    private async ValueTask RunPartAsync(Part part, CancellationToken cancellation)
    {
        var watch = Stopwatch.StartNew();
        var partResults = new List<TestResult>();
        await part.Program.RunAsync(part.Name, part.Tests, AddResult, cancellation);
        log($"{part.Name}: {new TestReport(partResults).Counts} in {watch.Elapsed.TotalSeconds:0} s");

        void AddResult(TestResult result)
        {
            partResults.Add(result);
            _results.Enqueue(result);
            OnResult?.Invoke(result);
            if (result.Outcome != TestOutcome.Failed) return;

            log($"{result.Name} [FAIL]\n{string.Join('\n', result.Reason.Split('\n').Take(MaxFailureLines))}");
        }
    }

    private async Task TimeAsync(string step, Func<Task> work)
    {
        var watch = Stopwatch.StartNew();
        await work();
        log($"{step}: {watch.Elapsed.TotalSeconds:0} s");
    }

    private sealed record Part(string Name, TestProgram Program, List<TestCase> Tests);
}
