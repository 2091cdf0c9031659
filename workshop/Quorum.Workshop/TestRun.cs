using System.Collections.Concurrent;
using System.Xml.Linq;
using Quorum.Foundation;

namespace Quorum.Workshop;

/// <summary>Counts of one or several test programs.</summary>
/// <param name="Left">Test methods of the other part.</param>
internal sealed record TestCounts(int Passed, int Failed, int Skipped, int Left = 0)
{
    public static TestCounts operator +(TestCounts a, TestCounts b) =>
        new(a.Passed + b.Passed, a.Failed + b.Failed, a.Skipped + b.Skipped, a.Left + b.Left);
}

/// <summary>
/// Builds the solution and runs one part of every test program, most of them two at a time.
/// Output and times of each test go to files; what failed is shown.
/// </summary>
internal sealed class TestRun(string root, TestPart part, Action<string> say)
{
    private const int AtOnce = 2, FailureLines = 400, LastLines = 20;

    /// <summary>A test that has run this long is named in the output, so that one that never ends has a name.</summary>
    private const string LongRunningSeconds = "120";

    /// <summary>It keeps every core busy by itself. The others wait for it, or their clusters would starve.</summary>
    private const string Busy = "Build.Tests";

    /// <summary>Of the others, these begin first: one that begins last would run alone at the end.</summary>
    private static readonly string[] Longest = ["Team.Tests", "BadDay.Tests", "Quorum.Tests", "Quorum.LocalCloud.Tests"];

    private readonly ConcurrentQueue<SkippedTest> _skipped = new();

    /// <summary>Of the programs that have ended.</summary>
    public IEnumerable<SkippedTest> Skipped => _skipped;

    /// <exception cref="StageException">The solution does not compile, or no test ran.</exception>
    public async Task<TestCounts> RunAsync(string? only)
    {
        var names = Directory.GetDirectories(Path.Combine(root, "tests")).Select(folder => Path.GetFileName(folder))
            .Where(name => File.Exists(Project(name)) && (only ?? name).Equals(name, StringComparison.OrdinalIgnoreCase))
            .OrderBy(name => Longest.TakeWhile(longer => longer != name).Count()).ThenBy(name => name, StringComparer.Ordinal).ToList();
        if (names.Count == 0)
            throw new StageException($"No test project {only ?? ""} below tests.", $"./build.sh {part.Target} runs all of them");

        say($"compiling {only ?? "the solution"}");
        var solution = only is null ? "Quorum.slnx" : Project(names[0]);
        var (exit, output) = await DotNet.RunAsync(root, "build", solution, "-nologo", "-v", "q", "-clp:NoSummary;ErrorsOnly");
        if (exit != 0) throw new StageException($"The tests do not compile:{Environment.NewLine}{output}", "fix the compiler errors above");

        using var build = new PrecompiledBuild(root);
        if (names.Contains(Busy)) await build.TryCompileAsync(say);

        using var free = new SemaphoreSlim(AtOnce);
        var busy = names.Contains(Busy) ? await InTurnAsync(Busy) : new(0, 0, 0);
        var others = await Task.WhenAll(names.Except([Busy]).Select(InTurnAsync));
        var counts = others.Aggregate(busy, (a, b) => a + b);
        return counts.Passed + counts.Failed > 0
            ? counts
            : throw new StageException($"{part.Target} ran no test of {only ?? "any project"}.", "./build.sh Test runs the quick tests");

        string Project(string name) => Path.Combine(root, "tests", name, name + ".csproj");

        async Task<TestCounts> InTurnAsync(string name)
        {
            await free.WaitAsync();
            try
            {
                return await RunProjectAsync(name);
            }
            finally
            {
                free.Release();
            }
        }
    }

    /// <summary>A program that reads nothing is a failure of its own; the other projects still tell theirs.</summary>
    private async Task<TestCounts> RunProjectAsync(string project)
    {
        var name = part == TestPart.Scenarios ? $"{project}.Scenarios" : project;
        var results = Path.Combine(Directory.CreateDirectory(Path.Combine(root, "artifacts", "tests")).FullName, name + ".xml");
        File.Delete(results);
        var program = Path.Combine(root, "tests", project, "bin", "Debug", "net10.0", project + ".dll");
        var (exit, output) = await DotNet.RunAsync(root, program, "-noColor", "-list", "full/json");
        var listing = output.Split('\n').FirstOrDefault(line => line.StartsWith("[{", StringComparison.Ordinal));
        if (exit != 0 || listing is null) return RanNothing();
        var (chosen, left) = part.Split(listing);
        if (chosen.Count == 0) return new(0, 0, 0, left);

        (exit, output) = await DotNet.RunAsync(
            root, [program, "-noColor", "-noLogo", "-longRunning", LongRunningSeconds, "-diagnostics", "-xml", results, .. part.Filter]);
        await File.WriteAllTextAsync(Path.ChangeExtension(results, "log"), output);

        var run = File.Exists(results) ? XDocument.Load(results).Root!.Element("assembly") : null;
        int Count(string attribute) => (int?)run?.Attribute(attribute) ?? 0;
        if (Count("total") == 0) return RanNothing();

        var missing = TestPart.Missing(chosen, run!);
        var failed = Count("failed") + Count("errors") + missing.Count;
        if (exit != 0 && failed == 0) failed = 1;
        var counts = new TestCounts(Count("passed"), failed, Count("skipped") + Count("not-run"), left);
        say($"{name}: {counts.Passed} passed, {counts.Failed} failed, {counts.Skipped} skipped in {run!.Attribute("time")!.Value} s");
        foreach (var test in SkippedTest.In(run)) _skipped.Enqueue(test);
        var lines = output.Split('\n');
        foreach (var line in lines.Where(line => line.Contains("[TIME]"))) say($"  {line.Trim()}");
        foreach (var test in missing) say($"  {test} [FAIL]: it belongs to {part.Target}, but did not run");
        if (failed > 0) say(string.Join('\n', lines.SkipWhile(line => !line.Contains("[FAIL]")).Take(FailureLines)));
        return counts;

        TestCounts RanNothing()
        {
            say($"{name} ran no test (exit code {exit}):{Environment.NewLine}{string.Join('\n', output.Split('\n').TakeLast(LastLines))}");
            return new(0, 1, 0);
        }
    }
}
