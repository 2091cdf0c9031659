using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Workshop.Testing;

/// <summary>The summary that is printed at the end of a test run.</summary>
internal sealed partial record TestReport(IReadOnlyList<TestResult> Results)
{
    private const int SlowestShown = 10, NameColumns = 130;

    public string Counts => $"{Count(TestOutcome.Passed)} passed, {Count(TestOutcome.Failed)} failed, {Count(TestOutcome.Skipped)} skipped";

    public IEnumerable<string> Lines => [.. Slowest(), .. DescribeSkipped(), .. CaseCounts(), Counts];

    /// <exception cref="StageException">A test failed, or none ran.</exception>
    public void RequireSuccess()
    {
        if (Count(TestOutcome.Failed) is > 0 and var failed)
            throw new StageException($"{Words.Count(failed, "test")} failed.", "their output is in artifacts/tests");
        if (Count(TestOutcome.Passed) == 0) throw new StageException("No test ran.", $"{Advice.To("Test")} runs the quick tests");
    }

    /// <exception cref="StageException">A test was skipped.</exception>
    public void RequireNoneSkipped()
    {
        if (Count(TestOutcome.Skipped) is > 0 and var skipped)
            throw new StageException($"{Words.Count(skipped, "test")} did not run.", "the lines that begin with Skipped say why");
    }

    /// <summary>Lists each reason for skipping tests, with the affected test classes. The most frequent reason comes first.</summary>
    public IEnumerable<string> DescribeSkipped()
    {
        var reasons = Results.Where(test => test.Outcome == TestOutcome.Skipped).GroupBy(test => test.Reason)
            .OrderByDescending(tests => tests.Count())
            .ThenBy(tests => tests.Key, StringComparer.Ordinal);

        foreach (var tests in reasons)
        {
            var classes = tests.Select(test => test.Name.Split('.')[0]).Distinct().Order(StringComparer.Ordinal);
            yield return $"Skipped {Words.Count(tests.Count(), "test")}: {tests.Key}";
            yield return $"  in {string.Join(", ", classes)}";
        }
    }

    /// <summary>Adds up the case counts that property tests print in lines such as <c>[COUNT] 12 points</c>.</summary>
    public IEnumerable<string> CaseCounts() =>
        from result in Results
        from line in CaseCountPattern.Matches(result.Output)
        group int.Parse(line.Groups["count"].Value, CultureInfo.InvariantCulture) by line.Groups["what"].Value into counts
        select $"Ran {counts.Sum()} {counts.Key}";

    private int Count(TestOutcome outcome) => Results.Count(result => result.Outcome == outcome);

    private IEnumerable<string> Slowest() => Results.OrderByDescending(test => test.Seconds).Take(SlowestShown)
        .Select(test => $"{test.Seconds,6:0.0} s  {test.Name[..Math.Min(test.Name.Length, NameColumns)]}")
        .Prepend("The slowest tests:");

    [GeneratedRegex(@"(?m)^\[COUNT\] (?<count>\d+) (?<what>[^\r\n]+)")]
    private static partial Regex CaseCountPattern { get; }
}
