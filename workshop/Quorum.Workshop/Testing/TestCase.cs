using Tiers = Quorum.Testing.Tier;

namespace Quorum.Workshop.Testing;

/// <summary>A test, or one row of a theory, as its program lists it.</summary>
internal sealed record TestCase(string ID, string DisplayName, string Class, Dictionary<string, string[]>? Traits = null)
{
    private static readonly string[] Known = [Tiers.Test, Tiers.Ci, Tiers.Scheduled];

    public string Tier => Values(Tiers.Name).FirstOrDefault(Tiers.Test);

    /// <summary>The tests of one capability share a namespace.</summary>
    public string Namespace => string.Join('.', Class.Split('.')[..^1]);

    /// <summary>The seed with which it has failed before. Null means the seed of the run.</summary>
    public ulong? Seed { get; init; }

    /// <summary>Its name for <c>--trials</c>. It is null unless the test needs a Docker engine.</summary>
    public string? Trial => Values("Trial").FirstOrDefault();

    /// <summary>It plays the whole law of interruptions for one situation.</summary>
    public bool IsOfTheLaw => Values("Law").Contains("Interruptions");

    public bool IsOfEveryCommit => Values(Tiers.EveryCommit) is not [];

    /// <summary>Tests with the same text here are played by one process, because they share something that is slow to make.</summary>
    public string Fixture => Values("Fixture").FirstOrDefault(DisplayName);

    /// <summary>How many usual tests take as long as this one.</summary>
    public int Weight => int.TryParse(Values("Weight").FirstOrDefault(), out var weight) ? weight : 1;

    /// <summary>Why no job, or more than one, would play it; null when all is well.</summary>
    public string? TierProblem => Values(Tiers.Name) switch
    {
        [_, _, ..] several => $"it is in the tiers {string.Join(" and ", several)}",
        [var unknown] when !Known.Contains(unknown) => $"there is no tier {unknown}",
        _ when Trial is not null && Tier == Tiers.Test => "it needs a Docker engine, which Test does not have",
        _ => null,
    };

    public string[] Values(string trait) => Traits?.GetValueOrDefault(trait) ?? [];
}
