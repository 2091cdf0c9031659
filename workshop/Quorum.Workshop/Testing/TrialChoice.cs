using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Workshop.Testing;

/// <summary>What <c>--trials</c> chooses.</summary>
internal sealed partial class TrialChoice(string? given, bool isSimulated)
{
    public const string Variable = "QUORUM_NAMED_TRIALS";

    private const string SeedPrefix = "restore-seed-";

    private static readonly string[] Words = ["ci", "scheduled", "short", "on-9.5"];

    private static readonly string[] Short =
    [
        "first-deployment", "drill-node", "config-cannot-start",
        "first-deployment-8.16", "upgrade-8.16-8.17", "refuse-downgrade", "first-day-9.5",
    ];

    /// <summary>Trials whose names begin so need root or the test images. GitHub's own runners give a job neither.</summary>
    private static readonly string[] NeedOwnRunner =
    [
        "drill-disk", "drill-cut", "ecs-alone", "day-flood-stage", "laptop", "recorded-",
        "move-laws-", "move-refusals-", "move-million-", "version-cannot-start", "wipe-slot",
    ];

    private readonly string[] _names =
        [.. (given ?? "").Split('+', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).SelectMany(Expand).Distinct()];

    public bool IsHosted { get; init; } = Environment.GetEnvironmentVariable("RUNNER_ENVIRONMENT") == "github-hosted";

    public bool AsksFor(TestCase test) =>
        _names is [] || _names.Contains(test.Trial) || _names.Contains(test.Tier.ToLowerInvariant());

    /// <returns>Null when a trial that is asked for is played. One that is named always is.</returns>
    public string? WhyLeftOut(TestCase test)
    {
        if (_names.Contains(test.Trial)) return null;

        // Only a story, which has a promise, can be played on simulated nodes.
        if (isSimulated && test.Values("Promise") is []) return "it needs real nodes";

        var isBeyondTheRunner = IsHosted && NeedOwnRunner.Any(start => test.Trial!.StartsWith(start, StringComparison.Ordinal));
        return isBeyondTheRunner ? "it needs root or the test images" : null;
    }

    /// <exception cref="StageException">One of these would not be played on real nodes.</exception>
    public void RequireNoneLeftOut(IReadOnlyList<TestCase> asked)
    {
        if (isSimulated)
            throw new StageException("No trial was played, because the nodes would be simulated.", "leave --local-runtime out");

        var names = asked.Where(test => WhyLeftOut(test) is not null).Select(test => test.Trial!).ToList();
        if (names.Count == 0) return;

        throw new StageException(
            $"No trial was played, because GitHub's own runners have neither root nor the test images for {Foundation.Words.List(names)}.",
            "name a runner of your own in the repository variable TRIALS_RUNNER: ./build.sh Docs testing");
    }

    /// <summary>The stories make a row for each seed that is named, and choose their nodes.</summary>
    public void PassOn(Dictionary<string, string> variables)
    {
        var readable = _names.Where(name => !name.StartsWith(SeedPrefix, StringComparison.Ordinal) || SeedsOf(name).Any());
        variables[Variable] = string.Join('+', readable);
        variables["QUORUM_TRIAL_RUNTIME"] = isSimulated ? "simulated" : "containers";
    }

    /// <exception cref="InputException">A name is not that of a trial.</exception>
    public void RequireKnown(string[] trials)
    {
        string[] known = [.. Words, .. trials.Order(StringComparer.Ordinal)];
        var expected = $"expected one of {string.Join(", ", known)}";
        var problems = _names.Except(known).Select(name => new InputProblem("Trials", name, expected)).ToList();
        if (problems.Count > 0) throw new InputException(problems);
    }

    private static IEnumerable<string> Expand(string name) =>
        name == "short" ? Short : SeedsOf(name).Select(seed => $"{SeedPrefix}{seed}").DefaultIfEmpty(name);

    /// <summary>The seeds that <c>restore-seed-7</c> or <c>restore-seed-7-20</c> means; none for any other name.</summary>
    private static IEnumerable<int> SeedsOf(string name)
    {
        var numbers = Seeds.Match(name).Groups["number"].Captures
            .Select(number => int.Parse(number.Value, CultureInfo.InvariantCulture))
            .ToList();
        return numbers is [] ? [] : Enumerable.Range(numbers[0], Math.Max(0, numbers[^1] - numbers[0] + 1));
    }

    [GeneratedRegex(@"\Arestore-seed(-(?<number>[0-9]{1,5})){1,2}\z")]
    private static partial Regex Seeds { get; }
}
