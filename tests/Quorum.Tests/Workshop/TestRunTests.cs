using Quorum.Foundation;
using Quorum.Workshop.Testing;
using TestResult = Quorum.Workshop.Testing.TestResult;

namespace Quorum.Workshop.Tests;

public sealed class TestRunTests
{
    [Theory]
    [InlineData("", "", null)]
    [InlineData("Scheduled", "config-roll", null)]
    [InlineData("Nightly", "", "there is no tier Nightly")]
    [InlineData("Ci Scheduled", "", "it is in the tiers Ci and Scheduled")]
    [InlineData("", "config-roll", "it needs a Docker engine, which Test does not have")]
    public void Test_ThatNotExactlyOneJobWouldPlay_IsRefused(string tiers, string trial, string? problem)
    {
        var test = new TestCase("1", "A.B", "A", new() { [Tier.Name] = Words(tiers), ["Trial"] = Words(trial) });

        Assert.Equal(problem, test.TierProblem);

        static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    [Fact]
    public void Test_ThatIsChosenAndHasNoResult_Fails()
    {
        var reader = new ResultReader([new("1", "N.A.Plain", "N.A"), new("2", "N.A.Other", "N.A")]);

        var passed = reader.Read("""{"$type":"test-passed","TestCaseUniqueID":"1","ExecutionTime":0.5}""");

        Assert.True(passed is { Name: "A.Plain", End: TestEnd.Passed, Seconds: 0.5 });
        Assert.True(Assert.Single(reader.Missing) is { Name: "A.Other", End: TestEnd.Failed });
    }

    [Fact]
    public void Report_OfSkippedTests_HasEachReasonOnceAndIsNoSuccess()
    {
        var report = new TestReport(
            [Skip("ShellTests.A", "no fish"), Skip("EcsTests.A", "no boto"), Skip("EcsTests.B", "no boto"), Skip("EcrTests.A", "no boto")]);

        Assert.Equal(
            ["Skipped 3 tests: no boto", "  in EcrTests, EcsTests", "Skipped 1 test: no fish", "  in ShellTests"], report.Skipped());
        Assert.Throws<StageException>(report.RequireSuccess);

        static TestResult Skip(string name, string reason) => new(name, TestEnd.Skipped, reason);
    }

    [Fact]
    public void Report_OfALawInSeveralTests_AddsItsCasesUp()
    {
        var first = new TestResult("Law.A", TestEnd.Passed) { Output = "[COUNT] 12 points\n" };
        var report = new TestReport([first, first with { Output = "a line\n[COUNT] 30 points\n" }]);

        Assert.Equal(["Played 42 points"], report.Played());
        Assert.Empty(report.Skipped());
    }
}
