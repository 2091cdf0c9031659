using System.Collections.Concurrent;
using System.Diagnostics;
using Quorum.Foundation;
using Quorum.Testing;

namespace Quorum.Workshop.Testing;

/// <summary>Compiles the tests, and runs the chosen ones of each program. It says how long each part took, and what failed.</summary>
/// <param name="label">Follows a project's name in the names of its parts, so that two targets keep their files apart.</param>
internal sealed class TestRun(string root, string label, Action<string> say)
{
    /// <summary>Its program runs one test at a time, so it is started once for each core.</summary>
    public const string Stories = "Story.Tests";

    private const int FailureLines = 60;

    /// <summary>These begin first: one that begins last would run alone at the end.</summary>
    private static readonly string[] Longest =
        [Stories, "Quorum.Tests", "Build.Tests", "Team.Tests", "Quorum.LocalCloud.Tests"];

    private readonly ConcurrentQueue<TestResult> _results = new();

    /// <summary>Null for all.</summary>
    public string? Project { get; init; }

    /// <summary>Tests also wait, so there is one program more than there are cores. With 1, no program is split.</summary>
    public int AtOnce { get; init; } = Environment.ProcessorCount + 1;

    /// <summary>The tests start the build so often that machine code for it pays.</summary>
    public bool Precompiles { get; init; }

    /// <summary>The run also has the cases of <see cref="FailedBefore"/>.</summary>
    public bool RepeatsFailures { get; init; }

    public Dictionary<string, string> Variables { get; } = new() { [SampleSeed.Variable] = $"{SampleSeed.Value}" };

    /// <summary>Is told each result at once.</summary>
    public Action<TestResult>? Ended { get; init; }

    /// <summary>Compiles the tests, and lists them.</summary>
    /// <exception cref="StageException">They do not compile, or a test is not in exactly one tier.</exception>
    public async Task<List<(TestProgram Program, TestCase Test)>> ListAsync(CancellationToken cancellation)
    {
        var programs = Programs();
        await TimeAsync("compile", () => CompileAsync(Project is null ? "Quorum.slnx" : $"tests/{programs[0].Project}"));
        var lists = await Task.WhenAll(programs.Select(program => program.ListAsync(cancellation)));

        var problems = lists.SelectMany(list => list).Where(test => test.TierProblem is not null)
            .Select(test => $"{test.DisplayName}: {test.TierProblem}").ToList();
        if (problems.Count > 0) throw new StageException(string.Join('\n', problems), "give each one tier: ./build.sh Docs testing");

        return [.. programs.Zip(lists).SelectMany(each => each.Second.Select(test => (each.First, test)))];
    }

    /// <summary>Returns the cases that have failed before. One with the seed of this run needs no process of its own.</summary>
    public IEnumerable<(TestProgram Program, TestCase Test)> FailuresAmong(List<(TestProgram Program, TestCase Test)> all) =>
        from test in FailedBefore.Among(all.Select(each => each.Test), File.ReadLines(Path.Combine(root, FailedBefore.FileName)))
        join listed in all on test.ID equals listed.Test.ID
        select test.Seed == SampleSeed.Value ? listed : (listed.Program, test);

    public async Task<TestReport> RunAsync(IEnumerable<(TestProgram Program, TestCase Test)> chosen, CancellationToken cancellation)
    {
        using var build = new PrecompiledBuild(root);
        if (Precompiles) await TimeAsync("precompile", () => build.TryCompileAsync(say));

        var parts = chosen
            .GroupBy(each => (each.Program, each.Test.Seed), each => each.Test)
            .SelectMany(tests => Split(tests.Key.Program, [.. tests]));
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellation };
        await Parallel.ForEachAsync(parts, options, RunPartAsync);
        return new([.. _results]);
    }

    private List<TestProgram> Programs()
    {
        // BadDay.Tests is the released name of the stories.
        var wanted = Project?.Replace("BadDay.Tests", Stories, StringComparison.OrdinalIgnoreCase);
        var all = Directory.GetDirectories(Path.Combine(root, "tests"), "*.Tests")
            .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
            .Select(file => Path.GetFileNameWithoutExtension(file))
            .OrderBy(name => Longest.TakeWhile(longer => longer != name).Count()).ThenBy(name => name, StringComparer.Ordinal)
            .ToList();
        var names = all.FindAll(name => name.Equals(wanted ?? name, StringComparison.OrdinalIgnoreCase));
        if (names.Count == 0) throw new StageException($"No test project {Project} below tests.", $"choose among {Words.List(all)}");

        return names.ConvertAll(name => new TestProgram(root, name, Variables));
    }

    private async Task CompileAsync(string project)
    {
        // .ci/run sets this after Test, so that its later parts can run side by side.
        if (Environment.GetEnvironmentVariable("QUORUM_COMPILED") == "1") return;

        say($"compiling {project}");

        // With another choice than build.sh has made, the build's own projects would be compiled again.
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

        if (program.Project != Stories || AtOnce == 1) return [new(name, program, tests)];

        var cores = Environment.ProcessorCount;
        return Enumerable.Range(1, cores)
            .Select(core => new Part($"{name}.{core}", program, new TestPart(core, cores).Of(tests, test => test)))
            .Where(part => part.Tests.Count > 0);
    }

    private async ValueTask RunPartAsync(Part part, CancellationToken cancellation)
    {
        var watch = Stopwatch.StartNew();
        var own = new List<TestResult>();
        await part.Program.RunAsync(part.Name, part.Tests, Take, cancellation);
        say($"{part.Name}: {new TestReport(own).Counts} in {watch.Elapsed.TotalSeconds:0} s");

        void Take(TestResult result)
        {
            own.Add(result);
            _results.Enqueue(result);
            Ended?.Invoke(result);
            if (result.End != TestEnd.Failed) return;

            say($"{result.Name} [FAIL]\n{string.Join('\n', result.Reason.Split('\n').Take(FailureLines))}");
        }
    }

    private async Task TimeAsync(string step, Func<Task> work)
    {
        var watch = Stopwatch.StartNew();
        await work();
        say($"{step}: {watch.Elapsed.TotalSeconds:0} s");
    }

    private sealed record Part(string Name, TestProgram Program, List<TestCase> Tests);
}
