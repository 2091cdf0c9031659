using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Stories.Real.Seeds;

namespace Quorum.Stories.Real;

/// <summary>
/// The bad days and the seeds of restores as trials of one run of <c>TestContainers</c>, which share their clusters.
/// </summary>
internal sealed partial class DayTrials(ContainerTestOptions options) : IAsyncDisposable
{
    /// <summary>Among the trials, this word gives the days nodes of the next major version.</summary>
    public const string OnNextMajor = "on-9.5";

    private readonly SettledClusters _clusters = new(options.Repository, options.Runtime)
    {
        Shares = true,
        Version = options.Only.Contains(OnNextMajor) ? TestLab.NextMajor : TestLab.UsualVersion,
    };

    public static IEnumerable<string> Names => [.. Days.Select(NameOf), OnNextMajor];

    /// <summary>Days with the same parameters stand together, in the order in which they were named.</summary>
    public IEnumerable<IReadOnlyList<ContainerTest>> Sequences => Days
        .OrderBy(day => string.Join(' ', day.Parameters), StringComparer.Ordinal)
        .ThenBy(day => options.Only.ToList().IndexOf(NameOf(day)))
        .Select(day => (ContainerTest[])[TrialOf(day)])
        .Concat(options.Only.SelectMany(SeedsOf).Distinct().Select(seed => (ContainerTest[])[TrialOf(seed)]));

    private static IEnumerable<BadDay> Days => BadDay.All.Where(day => day.OnRealNodes);

    public ValueTask DisposeAsync() => _clusters.DisposeAsync();

    /// <summary>
    /// The seeds that <c>restore-seed-7</c> or <c>restore-seed-7-20</c> means; none for any other name.
    /// </summary>
    public static IEnumerable<int> SeedsOf(string trial)
    {
        var numbers = SeedTrial().Match(trial).Groups["number"].Captures
            .Select(number => int.Parse(number.Value, CultureInfo.InvariantCulture))
            .ToList();
        return numbers is [] ? [] : Enumerable.Range(numbers[0], Math.Max(0, numbers[^1] - numbers[0] + 1));
    }

    public static string NameOf(int seed) => $"restore-seed-{seed}";

    [GeneratedRegex(@"\Arestore-seed(-(?<number>[0-9]{1,5})){1,2}\z")]
    private static partial Regex SeedTrial();

    private ContainerTest TrialOf(int seed) => new(NameOf(seed), RestoreSeed.Promise, async (_, cancellation) =>
    {
        _clusters.KeepsStreams = true;
        return new Sight(await _clusters.LendAsync(
            [], lab => new RestoreSeed(seed, lab, options.Repository).PlayAsync(cancellation), cancellation));
    });

    private static string NameOf(BadDay day) => $"day-{day.Name}";

    private ContainerTest TrialOf(BadDay day) => new(
        NameOf(day),
        $"{day.Story}: the printed commands lead to a green cluster",
        async (_, cancellation) => new Sight(await day.PlayAsync(_clusters, cancellation)));
}
