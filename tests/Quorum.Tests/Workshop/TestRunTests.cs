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
    public void Test_ThatNotExactlyOneJobWouldRun_IsRefused(string tiers, string testName, string? problem)
    {
        var test = new TestCase("1", "A.B", "A", new() { [Tier.Name] = Words(tiers), ["Trial"] = Words(testName) });

        Assert.Equal(problem, test.TierProblem);

        static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    [Fact]
    public void Parts_OfAnyTestsInAnyOrder_HaveEachOnceAndKeepFixturesTogether()
    {
        var random = new Random(1);
        for (var count = 1; count <= 12; count++)
        {
            var tests = Enumerable.Range(0, random.Next(60)).Select(RandomTest).ToArray();

            var parts = Enumerable.Range(1, count)
                .Select(number => new TestPart(number, count).SelectFrom(Shuffled(tests), test => test))
                .ToList();

            Assert.Equal(tests.Select(test => test.ID).Order(), parts.SelectMany(part => part).Select(test => test.ID).Order());
            Assert.Distinct(parts.SelectMany(part => part.Select(test => test.Fixture).Distinct()));
            var loads = parts.ConvertAll(part => part.Sum(test => test.Weight));
            var heaviest = tests.GroupBy(test => test.Fixture).Max(group => (int?)group.Sum(test => test.Weight)) ?? 0;
            Assert.InRange(loads.Max() - loads.Min(), 0, heaviest);
        }

        TestCase RandomTest(int id) => new($"{id}", $"A.{id}", "A", new()
        {
            ["Weight"] = [$"{random.Next(1, 9)}"],
            ["Fixture"] = random.Next(3) == 0 ? [$"shared {random.Next(4)}"] : [],
        });

        List<TestCase> Shuffled(TestCase[] tests) => [.. tests.OrderBy(_ => random.Next())];
    }

    [Fact]
    public void Share_OfManyNamespaces_HasATestOfEach()
    {
        var tests = Enumerable.Range(0, 20).Select(id => new TestCase($"{id}", $"N{id / 2}.A.{id}", $"N{id / 2}.A")).ToList();

        var selected = TestPart.Parse("share").SelectFrom(tests, test => test);

        Assert.Equal(tests.Select(test => test.Class).Distinct(), selected.Select(test => test.Class));
    }

    [Fact]
    public void FailedBefore_Lines_GiveTheirTestsTheSeedOrAreAllRefused()
    {
        TestCase[] tests = [new("1", "A.B(x: 1)", "A"), new("2", "A.B(x: 12)", "A")];

        Assert.Equal([tests[0] with { Seed = 7 }], FailedBefore.FindIn(tests, ["# why", "", "7 A.B(x: 1)"]));
        var refusal = Assert.Throws<StageException>(() => FailedBefore.FindIn(tests, ["7 A.B", "A.B(x: 1)", "-1 A.B(x: 1)", "7"]));
        Assert.Matches("(?s)line 1.*line 2.*line 3.*line 4", refusal.Message);
    }

    [Theory]
    [InlineData(Tier.Test, "1/1", 0)]
    [InlineData(Tier.Ci, "1/1", 1)]
    [InlineData(Tier.Ci, "share", 1)]
    [InlineData(Tier.Ci, "1/3 2/3 3/3", 1)]
    public void FailedBefore_Case_RunsOnceAndOnlyInItsOwnTier(string tier, string parts, int times)
    {
        var tests = Enumerable.Range(0, 10).Select(id => new TestCase($"{id}", $"A.{id}", "A", new() { [Tier.Name] = [Tier.Ci] })).ToList();
        TestCase[] pastFailures = [tests[3], tests[4] with { Seed = 7 }];

        var selected = parts.Split(' ')
            .SelectMany(part => TestPart.Parse(part).SelectFrom(tests, pastFailures, test => test, test => test.Tier == tier))
            .ToList();

        Assert.All(pastFailures, failure => Assert.Equal(times, selected.Count(failure.Equals)));
    }

    [Fact]
    public void Share_OfAnyCommit_HasAFifthAndTheTestsOfEveryCommit()
    {
        var marked = new TestCase("a", "A.a", "A", new() { [Tier.Name] = [Tier.EveryCommit] });
        TestCase[] everyCommit = [marked, marked with { ID = "b", DisplayName = "A.b" }];
        var others = Enumerable.Range(0, 50).Select(id => new TestCase($"{id}", $"A.{id}", "A"));

        var selected = TestPart.Parse("share").SelectFrom([.. everyCommit, .. others], test => test);

        Assert.Equal(everyCommit, selected.Take(2));
        Assert.Equal(12, selected.Count);
    }

    [Fact]
    public void Share_OfANamespaceWithATestOfEveryCommit_StillHasAnotherOfItsTests()
    {
        var everyCommit = new TestCase("1", "B.C.a", "B.C", new() { [Tier.Name] = [Tier.EveryCommit] });
        TestCase[] tests = [everyCommit, new("2", "A.C.b", "A.C"), new("3", "B.C.c", "B.C")];

        Assert.Equal(tests, TestPart.Parse("share").SelectFrom(tests, test => test));
    }

    [Theory]
    [InlineData("2")]
    [InlineData("0/5")]
    [InlineData("6/5")]
    [InlineData("1/101")]
    [InlineData("-1/5")]
    [InlineData("1/2/3")]
    public void Part_ThatDoesNotExist_IsRefused(string text) => Assert.Throws<InputException>(() => TestPart.Parse(text));

    [Theory]
    [InlineData("drill-disk", false, null)]
    [InlineData("wipe-slot", false, null)]
    [InlineData("recorded-voting", true, null)]
    [InlineData("recorded-voting", false, "it needs Quorum's test images")]
    public void EndToEndTest_OfARelease_IsLeftOutOnlyIfItNeedsMissingTestImages(string testName, bool hasTestImages, string? why)
    {
        var test = new TestCase("1", "A.B", "A", new() { ["Trial"] = [testName], ["Promise"] = ["it holds"] });
        var choice = new EndToEndChoice("scheduled", isSimulated: false) { HasTestImages = hasTestImages };

        choice.RequireRealNodes();

        Assert.Equal(why, choice.SkipReason(test));
    }

    [Fact]
    public void EndToEndTests_OfAReleaseOnSimulatedNodes_AreRefused()
    {
        var choice = new EndToEndChoice("scheduled", isSimulated: true);

        Assert.Contains("would be simulated", Assert.Throws<StageException>(choice.RequireRealNodes).Message);
    }

    [Fact]
    public void Test_ThatIsChosenAndHasNoResult_Fails()
    {
        var reader = new ResultReader([new("1", "N.A.Plain", "N.A"), new("2", "N.A.Other", "N.A")]);

        var passed = reader.Read("""{"$type":"test-passed","TestCaseUniqueID":"1","ExecutionTime":0.5}""");

        Assert.True(passed is { Name: "A.Plain", Outcome: TestOutcome.Passed, Seconds: 0.5 });
        Assert.True(Assert.Single(reader.MissingResults) is { Name: "A.Other", Outcome: TestOutcome.Failed });
    }

    [Fact]
    public void Report_OfSkippedTests_HasEachReasonOnceAndIsNoSuccess()
    {
        var report = new TestReport(
            [Skip("ShellTests.A", "no fish"), Skip("EcsTests.A", "no boto"), Skip("EcsTests.B", "no boto"), Skip("EcrTests.A", "no boto")]);

        Assert.Equal(
            ["Skipped 3 tests: no boto", "  in EcrTests, EcsTests", "Skipped 1 test: no fish", "  in ShellTests"],
            report.DescribeSkipped());
        Assert.Throws<StageException>(report.RequireSuccess);
        Assert.Throws<StageException>(report.RequireNoneSkipped);

        static TestResult Skip(string name, string reason) => new(name, TestOutcome.Skipped, reason);
    }

    [Fact]
    public void Report_OfAPropertyInSeveralTests_AddsItsCasesUp()
    {
        var first = new TestResult("Law.A", TestOutcome.Passed) { Output = "[COUNT] 12 points\n" };
        var report = new TestReport([first, first with { Output = "a line\n[COUNT] 30 points\n" }]);

        Assert.Equal(["Ran 42 points"], report.CaseCounts());
        Assert.Empty(report.DescribeSkipped());
    }
}
