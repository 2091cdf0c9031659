using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Workshop.Testing;

/// <summary>The end-to-end tests that <c>--trials</c> selects.</summary>
internal sealed partial class EndToEndChoice(string? given, bool isSimulated)
{
    public const string Variable = "QUORUM_NAMED_TRIALS";

    private const string SeedPrefix = "restore-seed-";

    private static readonly string[] Words = ["ci", "scheduled", "short", "on-9.5"];

    private static readonly string[] Short =
    [
        "first-deployment", "drill-node", "config-cannot-start",
        "first-deployment-8.16", "upgrade-8.16-8.17", "refuse-downgrade", "first-day-9.5",
    ];

    /// <summary>
    /// Name prefixes of the end-to-end tests that need root access or the test images. Jobs on GitHub-hosted runners have neither.
    /// </summary>
    private static readonly string[] NeedOwnRunner =
    [
        "drill-disk", "drill-cut", "ecs-alone", "day-flood-stage", "laptop", "recorded-",
        "move-laws-", "move-refusals-", "move-million-", "version-cannot-start", "wipe-slot",
    ];

    private readonly string[] _names =
        [.. (given ?? "").Split('+', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).SelectMany(Expand).Distinct()];

    public bool IsHosted { get; init; } = Environment.GetEnvironmentVariable("RUNNER_ENVIRONMENT") == "github-hosted";

    public bool Selects(TestCase test) =>
        _names is [] || _names.Contains(test.Trial) || _names.Contains(test.Tier.ToLowerInvariant());

    /// <returns>The reason why a selected test is skipped, or null if it runs. A test that is selected by name always runs.</returns>
    public string? WhyLeftOut(TestCase test)
    {
        if (_names.Contains(test.Trial)) return null;

        // Only scenarios can run on simulated nodes. They are identified by their Promise trait.
        if (isSimulated && test.Values("Promise") is []) return "it needs real nodes";

        var isBeyondTheRunner = IsHosted && NeedOwnRunner.Any(start => test.Trial!.StartsWith(start, StringComparison.Ordinal));
        return isBeyondTheRunner ? "it needs root or the test images" : null;
    }

    /// <exception cref="StageException">A selected test would not run on real nodes.</exception>
    public void RequireNoneLeftOut(IReadOnlyList<TestCase> asked)
    {
        if (isSimulated)
            throw new StageException("No end-to-end test ran, because the nodes would be simulated.", "leave --local-runtime out");

        var names = asked.Where(test => WhyLeftOut(test) is not null).Select(test => test.Trial!).ToList();
        if (names.Count == 0) return;

        throw new StageException(
            $"No end-to-end test ran, because GitHub-hosted runners lack root and the test images for {Foundation.Words.List(names)}.",
            "specify a self-hosted runner in the repository variable TRIALS_RUNNER: ./build.sh Docs testing");
    }

    /// <summary>
    /// Sets the environment variables that tell the scenario tests which seeds to run, and whether to use simulated nodes or containers.
    /// </summary>
    public void SetVariables(Dictionary<string, string> variables)
    {
        var readable = _names.Where(name => !name.StartsWith(SeedPrefix, StringComparison.Ordinal) || SeedsOf(name).Any());
        variables[Variable] = string.Join('+', readable);
        variables["QUORUM_TRIAL_RUNTIME"] = isSimulated ? "simulated" : "containers";
    }

    /// <exception cref="InputException">A name does not match any end-to-end test.</exception>
    public void RequireKnown(string[] trials)
    {
        string[] known = [.. Words, .. trials.Order(StringComparer.Ordinal)];
        var expected = $"expected one of {string.Join(", ", known)}";
        var problems = _names.Except(known).Select(name => new InputProblem("Trials", name, expected)).ToList();
        if (problems.Count > 0) throw new InputException(problems);
    }

    private static IEnumerable<string> Expand(string name) =>
        name == "short" ? Short : SeedsOf(name).Select(seed => $"{SeedPrefix}{seed}").DefaultIfEmpty(name);

    /// <summary>
    /// Returns the seeds in a name such as <c>restore-seed-7</c> or <c>restore-seed-7-20</c>, or no seeds for any other name.
    /// </summary>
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
