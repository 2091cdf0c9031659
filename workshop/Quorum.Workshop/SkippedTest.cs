using System.Xml.Linq;
using Quorum.Foundation;

namespace Quorum.Workshop;

/// <summary>A test that did not run, and why.</summary>
/// <param name="Class">Without its namespace.</param>
internal sealed record SkippedTest(string Class, string Reason)
{
    private const string Explicit = "it runs only when it is asked for by name";

    /// <param name="results">What a test program writes for <c>-xml</c>.</param>
    public static IReadOnlyList<SkippedTest> In(XElement results) =>
    [
        .. from test in results.Descendants("test")
           where (string?)test.Attribute("result") is "Skip" or "NotRun"
           let type = (string?)test.Attribute("type") ?? ""
           select new SkippedTest(type.Split('.')[^1], (string?)test.Element("reason") ?? Explicit),
    ];

    /// <summary>Each reason once, with the classes that it concerns. The reason that cost the most tests comes first.</summary>
    public static IEnumerable<string> Summary(IEnumerable<SkippedTest> skipped)
    {
        var reasons = skipped.GroupBy(test => test.Reason)
            .OrderByDescending(tests => tests.Count())
            .ThenBy(tests => tests.Key, StringComparer.Ordinal);

        foreach (var tests in reasons)
        {
            var classes = tests.Select(test => test.Class).Distinct().Order(StringComparer.Ordinal);
            yield return $"Skipped {Durations.Count(tests.Count(), "test")}: {tests.Key}";
            yield return $"  in {string.Join(", ", classes)}";
        }
    }
}
