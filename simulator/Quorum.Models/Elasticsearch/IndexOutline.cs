namespace Quorum.Models.Elasticsearch;

/// <summary>
/// Index metadata other than settings, such as aliases and mappings. The model only stores it, and the REST API layer interprets it.
/// </summary>
public sealed record IndexOutline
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
}
