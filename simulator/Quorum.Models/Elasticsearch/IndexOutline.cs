namespace Quorum.Models.Elasticsearch;

/// <summary>
/// What an index has beside its settings and documents. The model keeps it; the REST API gives it meaning.
/// </summary>
public sealed record IndexOutline
{
    public static readonly IndexOutline None = new();

    /// <summary>Each alias by its name, as JSON.</summary>
    public IReadOnlyDictionary<string, string> Aliases { get; init; } = new Dictionary<string, string>();

    /// <summary>As JSON.</summary>
    public string Mappings { get; init; } = "{}";

    public bool IsClosed { get; init; }

    /// <summary>It has the name of a backing index, but was restored without its data stream.</summary>
    public bool IsOutsideStream { get; init; }

    /// <summary>Its data stream's own lifecycle, as JSON. Null when there is none.</summary>
    public string? StreamLifecycle { get; init; }
}
