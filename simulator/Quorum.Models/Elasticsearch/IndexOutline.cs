namespace Quorum.Models.Elasticsearch;

/// <summary>
/// Index metadata other than settings, such as aliases and mappings. The model only stores it, and the REST API layer interprets it.
/// </summary>
internal sealed record IndexOutline
{
    public static readonly IndexOutline None = new();

    /// <summary>The JSON definition of each alias, keyed by alias name.</summary>
    public IReadOnlyDictionary<string, string> Aliases { get; init; } = new Dictionary<string, string>();

    /// <summary>The index mappings, as JSON.</summary>
    public string Mappings { get; init; } = "{}";

    public bool IsClosed { get; init; }

    /// <summary>Whether the index is named like a backing index but was restored without its data stream.</summary>
    public bool IsOutsideStream { get; init; }

    /// <summary>The data stream lifecycle that applies to the index, as JSON, or null if there is none.</summary>
    public string? StreamLifecycle { get; init; }

    /// <summary>The options of the index's data stream, such as its failure store, as JSON. Null if there are none.</summary>
    public string? StreamOptions { get; init; }

    /// <summary>How far ILM has come. A snapshot saves it, and it remains when only the policy's setting is removed.</summary>
    public LifecycleProgress? Lifecycle { get; init; }

    /// <summary>The alias or data stream that rolled over from this index, with the time in Unix milliseconds.</summary>
    public IReadOnlyDictionary<string, long>? Rollovers { get; init; }
}

/// <param name="Date">The time from which the index's age counts, in Unix milliseconds.</param>
internal sealed record LifecycleProgress(string Phase, string Action, string Step, long Date)
{
    /// <summary>The JSON of the phase as it was when the index entered it. ILM finishes it even if the policy has changed.</summary>
    public string? CachedPhase { get; init; }

    /// <summary>The name of the index that a shrink creates.</summary>
    public string? ShrinkTarget { get; init; }
}
