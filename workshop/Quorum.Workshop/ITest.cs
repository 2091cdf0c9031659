using Nuke.Common;
using Quorum.Build;
using Quorum.Foundation;
using Serilog;

namespace Quorum.Workshop;

/// <summary>All tests, each project a program of its own.</summary>
public interface ITest : IStage
{
    [Parameter("Test, TestScenarios: name of one test project, e.g. Quorum.Tests; all when not given")]
    string? TestProject => TryGetValue(() => TestProject);

    [Parameter("TestFormat: corrects the files")]
    bool Fix => TryGetValue<bool?>(() => Fix) ?? false;

    Target Test => _ => _
        .Description("Compiles everything and runs the tests, without the long scenarios; with --test-project, all tests of that project")
        .Executes(() => RunTestsAsync(TestProject is null ? TestPart.Quick : TestPart.Whole));

    Target TestScenarios => _ => _
        .Description("Compiles everything and plays the long scenarios that Test leaves out")
        .After(Test)
        .Executes(() => RunTestsAsync(TestPart.Scenarios));

    Target TestFormat => _ => _
        .Description("Checks the formatting and the using lines of the C# files that changed since the first release")
        .Executes(() => Session.ShowAsync(nameof(TestFormat), async _ =>
        {
            var files = await FormatCheck.ChangedFilesAsync(RootDirectory);
            Log.Information("checking {Count} files", files.Count);
            await FormatCheck.RunAsync(RootDirectory, files, Fix);
            Session.SayLast($"{files.Count} files are formatted");
        }));

    private Task RunTestsAsync(TestPart part) => Session.ShowAsync(part.Target, async _ =>
    {
        var run = new TestRun(RootDirectory, part, line => Log.Information("{Line}", line));
        var counts = await run.RunAsync(TestProject);

        foreach (var line in SkippedTest.Summary(run.Skipped)) Session.SayLast(line);
        if (part == TestPart.Quick)
            Session.SayLast($"{counts.Left} scenarios were left out: ./build.sh {nameof(TestScenarios)} plays them");
        Session.SayLast($"{counts.Passed} passed, {counts.Failed} failed, {counts.Skipped} skipped");
        if (counts.Failed > 0)
            throw new StageException($"{Durations.Count(counts.Failed, "test")} failed.", "their output is in artifacts/tests");
    });
}
