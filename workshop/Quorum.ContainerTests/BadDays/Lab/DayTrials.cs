namespace Quorum.ContainerTests.BadDays.Lab;

/// <summary>The bad days as trials of one run of <c>TestContainers</c>, which share their clusters.</summary>
internal sealed class DayTrials(ContainerTestOptions options) : IAsyncDisposable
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
        .Select(day => (ContainerTest[])[TrialOf(day)]);

    private static IEnumerable<BadDay> Days => BadDay.All.Where(day => day.OnRealNodes);

    public ValueTask DisposeAsync() => _clusters.DisposeAsync();

    private static string NameOf(BadDay day) => $"day-{day.Name}";

    private ContainerTest TrialOf(BadDay day) => new(
        NameOf(day),
        $"{day.Story}: the printed commands lead to a green cluster",
        async (_, cancellation) => new Sight(await day.PlayAsync(_clusters, cancellation)));
}
