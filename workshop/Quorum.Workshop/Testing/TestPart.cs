using System.Globalization;
using Quorum.Foundation;

namespace Quorum.Workshop.Testing;

/// <summary>One of several parts that take about the same time. Together they have each test once.</summary>
/// <param name="Number">Counts from 1.</param>
internal sealed record TestPart(int Number, int Count)
{
    private const int MostParts = 100, Shares = 5;

    public static TestPart Whole { get; } = new(1, 1);

    /// <summary>The share also has the tests that are marked for every commit, and a test of each namespace.</summary>
    public bool IsAShare { get; private init; }

    /// <param name="text">As in <c>2/5</c>, or <c>share</c> for the part that CI runs. Null means the whole.</param>
    /// <exception cref="InputException">It is something else.</exception>
    public static TestPart Parse(string? text)
    {
        if (text is null) return Whole;
        if (text == "share") return new(1, Shares) { IsAShare = true };

        var numbers = text.Split('/').Select(word => int.TryParse(word, NumberStyles.None, null, out var number) ? number : 0).ToList();
        if (numbers is [> 0 and var part, <= MostParts and var count] && part <= count) return new(part, count);

        throw new InputException([new("TestPart", text, $"expected share, or one of at most {MostParts} parts, e.g. 2/5")]);
    }

    /// <summary>Goes by names and weights only, so that jobs on different machines agree.</summary>
    public List<T> Of<T>(IReadOnlyList<T> items, Func<T, TestCase> testOf)
    {
        var own = items.Where(item => IsAShare && testOf(item).IsOfEveryCommit).ToHashSet();

        // Tests that share a fixture stay together, or each part would make it again.
        var groups = items.Except(own).GroupBy(item => testOf(item).Fixture)
            .Select(group => (group.Key, Items: group, Weight: group.Sum(item => testOf(item).Weight)))
            .OrderByDescending(group => group.Weight)
            .ThenBy(group => group.Key, StringComparer.Ordinal);

        var loads = new int[Count];
        foreach (var group in groups)
        {
            var lightest = Array.IndexOf(loads, loads.Min());
            loads[lightest] += group.Weight;
            if (lightest + 1 == Number) own.UnionWith(group.Items);
        }

        var untouched = items.GroupBy(item => testOf(item).Namespace).Where(tests => IsAShare && !own.Overlaps(tests));
        foreach (var tests in untouched)
            own.Add(tests.OrderBy(item => testOf(item).DisplayName, StringComparer.Ordinal).MinBy(item => testOf(item).Weight)!);

        return [.. items.Where(own.Contains)];
    }
}
