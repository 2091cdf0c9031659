using Nuke.Common;
using Quorum.Build;
using Quorum.Testing;
using Quorum.Workshop.Testing;
using Serilog;

namespace Quorum.Workshop;

/// <summary>The test targets. Each test project runs as a separate program.</summary>
public interface ITest : IStage
{
    [Parameter("Test, TestScenarios: name of one test project, e.g. Quorum.Tests; all when not given")]
    string? TestProject => TryGetValue(() => TestProject);

    [Parameter("Test: runs the tests of any tier whose name has this text, e.g. DestroyTests")]
    string? TestName => TryGetValue(() => TestName);

    [Parameter("TestScenarios, TestScheduled, TestContainers: one of several parts, e.g. 2/5, or share; all when not given")]
    string? TestPart => TryGetValue(() => TestPart);

    [Parameter("TestFormat: corrects the files")]
    bool Fix => TryGetValue<bool?>(() => Fix) ?? false;

    Target Test => _ => _
        .Description("Compiles everything, and runs the quick unit tests, scenarios and property tests")
        .Executes(() => RunTestsAsync(nameof(Test), "", TestProject is null ? [Tier.Test] : TestCase.AllTiers));

    Target TestScenarios => _ => _
        .Description("Runs the CI tests that start processes or take too long for the Test target")
        .After(Test)
        .Executes(() => RunTestsAsync(nameof(TestScenarios), ".Scenarios", Tier.EveryCommit, Tier.Ci));

    Target TestScheduled => _ => _
        .Description("Runs the slow tests that CI runs only on a schedule, except those that need real nodes")
        .After(TestScenarios)
        .Executes(() => RunTestsAsync(nameof(TestScheduled), ".Scheduled", Tier.Scheduled));

    Target TestFormat => _ => _
        .Description("Checks the formatting and the using directives of the C# files that changed since the first release")
        .Executes(() => Session.ShowAsync(nameof(TestFormat), async _ =>
        {
            var files = await FormatCheck.ChangedFilesAsync(RootDirectory);
            Log.Information("checking {Count} files", files.Count);
            await FormatCheck.RunAsync(RootDirectory, files, Fix);
            Session.PrintLast($"{files.Count} files are formatted");
        }));

    /// <param name="tiers">The tiers to run, without their end-to-end tests, which <c>TestContainers</c> runs. The complete interruption
    /// property test runs only when the scheduled tier alone is selected.</param>
    private Task RunTestsAsync(string target, string label, params string[] tiers) => Session.ShowAsync(target, command =>
    {
        var part = Testing.TestPart.Parse(TestPart);
        var run = new TestRun(RootDirectory, label, WorkshopCommands.Say)
        {
            Project = TestProject,
            // A narrowed run does not list every test, so it would refuse the file's other lines.
            IncludesPastFailures = TestProject is null && TestName is null && Environment.GetEnvironmentVariable("QUORUM_DAYS") is null,
            Precompiles = tiers is not [Tier.Test] && !part.IsCiSample,
        };
        return Session.RunAndReportAsync(run, IsChosen, part, command);

        bool IsChosen(TestCase test) =>
            test.EndToEndName is null && (TestName is null ? IsInChosenTiers(test) : test.DisplayName.Contains(TestName));

        bool IsInChosenTiers(TestCase test) => test.IsInterruptionTest ? tiers is [Tier.Scheduled] : tiers.Contains(test.Tier);
    });
}
