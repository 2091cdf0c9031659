using System.Globalization;
using Quorum.Foundation;

namespace Quorum.Workshop.Testing;

/// <summary>One of several subsets of the tests that take about equally long. Each test belongs to exactly one part.</summary>
/// <param name="Number">The part's number, starting at 1.</param>
internal sealed record TestPart(int Number, int Count)
{
    private const int MaxParts = 100, CiPartCount = 5;

    public static TestPart Whole { get; } = new(1, 1);

    /// <summary>
    /// Whether this is <c>share</c>, the part that CI runs. It also includes the whole tier EveryCommit, and at least one other test from
    /// each namespace.
    /// </summary>
    public bool IsCiSample { get; private init; }

    /// <param name="text">A part such as <c>2/5</c>, <c>share</c> for the part that CI runs, or null for all tests.</param>
    /// <exception cref="InputException">The text is not a valid part.</exception>
    public static TestPart Parse(string? text)
    {
        if (text is null) return Whole;
        if (text == "share") return new(1, CiPartCount) { IsCiSample = true };

        var numbers = text.Split('/').Select(word => int.TryParse(word, NumberStyles.None, null, out var number) ? number : 0).ToList();
        if (numbers is [> 0 and var part, <= MaxParts and var count] && part <= count) return new(part, count);

        throw new InputException([new("TestPart", text, $"expected share, or one of at most {MaxParts} parts, e.g. 2/5")]);
    }

    /// <summary>
    /// Returns the chosen tests of this part, with their cases that have failed before. CI's sample has all of these cases, and other parts
    /// divide them up.
    /// </summary>
    public List<T> SelectFrom<T>(IEnumerable<T> all, IEnumerable<T> pastFailures, Func<T, TestCase> testOf, Func<TestCase, bool> isChosen)
    {
        var tests = all.Where(item => isChosen(testOf(item))).ToList();
        var repeated = pastFailures.Where(item => isChosen(testOf(item)));
        return IsCiSample ? [.. SelectFrom(tests, testOf).Union(repeated)] : SelectFrom([.. tests.Union(repeated)], testOf);
    }

    /// <summary>Returns the tests of this part. The split depends only on names and weights, so it is the same on every machine.</summary>
    public List<T> SelectFrom<T>(IReadOnlyList<T> items, Func<T, TestCase> testOf)
    {
        var selected = items.Where(item => IsCiSample && testOf(item).IsOfEveryCommit).ToHashSet();
        var itemsToSplit = items.Except(selected).ToList();

        // Keep tests that share a fixture in the same part, so that the fixture is created only once.
        var groups = itemsToSplit.GroupBy(item => testOf(item).Fixture)
            .Select(group => (group.Key, Items: group, Weight: group.Sum(item => testOf(item).Weight)))
            .OrderByDescending(group => group.Weight)
            .ThenBy(group => group.Key, StringComparer.Ordinal);

        var loads = new int[Count];
        foreach (var group in groups)
        {
            var lightest = Array.IndexOf(loads, loads.Min());
            loads[lightest] += group.Weight;
            if (lightest + 1 == Number) selected.UnionWith(group.Items);
        }

        var uncoveredNamespaces = itemsToSplit.GroupBy(item => testOf(item).Namespace)
            .Where(tests => IsCiSample && !selected.Overlaps(tests));
        foreach (var tests in uncoveredNamespaces)
            selected.Add(tests.OrderBy(item => testOf(item).DisplayName, StringComparer.Ordinal).MinBy(item => testOf(item).Weight)!);

        return [.. items.Where(selected.Contains)];
    }
}
