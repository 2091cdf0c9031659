using Tiers = Quorum.Testing.Tier;

namespace Quorum.Workshop.Testing;

/// <summary>A test, or one row of an xunit theory, as listed by the test program.</summary>
internal sealed record TestCase(string ID, string DisplayName, string Class, Dictionary<string, string[]>? Traits = null)
{
    public static readonly string[] AllTiers = [Tiers.Test, Tiers.EveryCommit, Tiers.Ci, Tiers.Scheduled];

    public string Tier => TraitValues(Tiers.Name).FirstOrDefault(Tiers.Test);

    /// <summary>The tests of one capability share a namespace.</summary>
    public string Namespace => string.Join('.', Class.Split('.')[..^1]);

    /// <summary>The seed with which the test failed before, or null to use the current run's seed.</summary>
    public ulong? Seed { get; init; }

    /// <summary>The test's name for <c>--trials</c>, or null if the test does not need a Docker engine.</summary>
    public string? EndToEndName => TraitValues("Trial").FirstOrDefault();

    /// <summary>Whether this test runs the complete interruption property test for one situation.</summary>
    public bool IsInterruptionTest => TraitValues("Law").Contains("Interruptions");

    public bool IsOfEveryCommit => Tier == Tiers.EveryCommit;

    /// <summary>
    /// The name of the test's fixture. Tests that share a fixture run in the same process, because the fixture is slow to create.
    /// </summary>
    public string Fixture => TraitValues("Fixture").FirstOrDefault(DisplayName);

    /// <summary>The test's duration as a multiple of a typical test's duration.</summary>
    public int Weight => int.TryParse(TraitValues("Weight").FirstOrDefault(), out var weight) ? weight : 1;

    /// <summary>The reason why the test would not run in exactly one CI job, or null if its tier is valid.</summary>
    public string? TierProblem => TraitValues(Tiers.Name) switch
    {
        [_, _, ..] several => $"it is in the tiers {string.Join(" and ", several)}",
        [var unknown] when !AllTiers.Contains(unknown) => $"there is no tier {unknown}",
        _ when EndToEndName is not null && Tier == Tiers.Test => "it needs a Docker engine, which Test does not have",
        _ => null,
    };

    public string[] TraitValues(string trait) => Traits?.GetValueOrDefault(trait) ?? [];
}
