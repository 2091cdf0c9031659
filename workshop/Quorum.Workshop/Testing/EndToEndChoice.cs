using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Workshop.Testing;

/// <summary>The end-to-end tests that <c>--trials</c> selects.</summary>
internal sealed partial class EndToEndChoice(string? selection, bool isSimulated)
{
    public const string Variable = "QUORUM_NAMED_TRIALS";

    private const string SeedPrefix = "restore-seed-";

    private static readonly string[] Keywords = ["ci", "scheduled", "short", "on-9.5"];

    private static readonly string[] ShortTests =
    [
        "first-deployment", "drill-node", "config-cannot-start",
        "first-deployment-8.16", "upgrade-8.16-8.17", "refuse-downgrade", "first-day-9.5",
    ];

    /// <summary>
    /// Name prefixes of the end-to-end tests that cannot use Elastic's images. <c>docs/contributing/real-node-results.md</c> says why.
    /// </summary>
    private static readonly string[] TestImageOnlyPrefixes = ["laptop", "recorded-"];

    private readonly string[] _names =
    [
        .. (selection ?? "").Split('+', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .SelectMany(Expand)
            .Distinct()
    ];

    public bool HasTestImages { get; init; }

    public bool Selects(TestCase test) =>
        _names is [] || _names.Contains(test.EndToEndName) || _names.Contains(test.Tier.ToLowerInvariant());

    /// <returns>The reason why a selected test is skipped, or null if it runs. A test that is selected by name always runs.</returns>
    public string? SkipReason(TestCase test)
    {
        if (_names.Contains(test.EndToEndName)) return null;

        // Only scenarios can run on simulated nodes. They are identified by their Promise trait.
        if (isSimulated && test.TraitValues("Promise") is []) return "it needs real nodes";

        var needsTestImages = TestImageOnlyPrefixes.Any(prefix => test.EndToEndName!.StartsWith(prefix, StringComparison.Ordinal));
        return needsTestImages && !HasTestImages ? "it needs Quorum's test images" : null;
    }

    /// <exception cref="StageException">The nodes would be simulated.</exception>
    public void RequireRealNodes()
    {
        if (isSimulated)
            throw new StageException("No end-to-end test ran, because the nodes would be simulated.", "leave --local-runtime out");
    }

    /// <summary>
    /// Sets the environment variables that tell the scenario tests which seeds to run, and which nodes and images to use.
    /// </summary>
    public void SetVariables(Dictionary<string, string> variables)
    {
        var validNames = _names.Where(name => !name.StartsWith(SeedPrefix, StringComparison.Ordinal) || SeedsOf(name).Any());
        variables[Variable] = string.Join('+', validNames);
        variables["QUORUM_TRIAL_RUNTIME"] = isSimulated ? "simulated" : "containers";
        variables["QUORUM_TRIAL_IMAGES"] = HasTestImages ? "test" : "official";
    }

    /// <exception cref="InputException">A name does not match any end-to-end test.</exception>
    public void RequireKnown(string[] testNames)
    {
        string[] known = [.. Keywords, .. testNames.Order(StringComparer.Ordinal)];
        var expected = $"expected one of {string.Join(", ", known)}";
        var problems = _names.Except(known).Select(name => new InputProblem("Trials", name, expected)).ToList();
        if (problems.Count > 0) throw new InputException(problems);
    }

    private static IEnumerable<string> Expand(string name) =>
        name == "short" ? ShortTests : SeedsOf(name).Select(seed => $"{SeedPrefix}{seed}").DefaultIfEmpty(name);

    /// <summary>
    /// Returns the seeds in a name such as <c>restore-seed-7</c> or <c>restore-seed-7-20</c>, or no seeds for any other name.
    /// </summary>
    private static IEnumerable<int> SeedsOf(string name)
    {
        var numbers = SeedRangePattern.Match(name).Groups["number"].Captures
            .Select(number => int.Parse(number.Value, CultureInfo.InvariantCulture))
            .ToList();
        return numbers is [] ? [] : Enumerable.Range(numbers[0], Math.Max(0, numbers[^1] - numbers[0] + 1));
    }

    [GeneratedRegex(@"\Arestore-seed(-(?<number>[0-9]{1,5})){1,2}\z")]
    private static partial Regex SeedRangePattern { get; }
}
