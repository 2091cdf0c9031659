using System.Globalization;
using Quorum.Foundation;

namespace Quorum.Workshop.Testing;

/// <summary>Reads the list of cases that have failed before. Each of them runs with its own tier.</summary>
internal static class FailedBefore
{
    public const string FileName = "tests/cases/failed-before.txt";

    /// <param name="lines">The lines of the file. Each line is a comment, or a seed followed by a test name.</param>
    /// <exception cref="StageException">A line does not match any test, for example because the test was renamed.</exception>
    public static List<TestCase> FindIn(IEnumerable<TestCase> tests, IEnumerable<string> lines)
    {
        var byName = tests.Where(test => test.EndToEndName is null).ToLookup(test => test.DisplayName);
        var (cases, problems) = (new List<TestCase>(), new List<string>());
        foreach (var (index, line) in lines.Select(line => line.Trim()).Index().Where(line => line.Item is not ("" or ['#', ..])))
        {
            var words = line.Split(' ', 2);
            if (words is [var seed, var name] && ulong.TryParse(seed, NumberStyles.None, null, out var number) && byName.Contains(name))
                cases.AddRange(byName[name].Select(test => test with { Seed = number }));
            else
                problems.Add($"{FileName}, line {index + 1}: expected a seed and the full name of a test that needs no real nodes.");
        }

        return problems is [] ? cases : throw new StageException(string.Join('\n', problems), "copy the seed and name from the failed run");
    }
}
