namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>How far ILM has come with an index. This is a part of the index's metadata, so a snapshot saves it.</summary>
/// <param name="Phase">Null if ILM has not begun.</param>
/// <param name="Date">The time from which ILM counts the age, unless the index has an origination date.</param>
/// <param name="RolledOverAt">The time of the rollover. Like <paramref name="Date"/>, it is in Unix milliseconds.</param>
internal sealed record IlmProgress(string? Phase = null, string? Action = null, long? Date = null, long? RolledOverAt = null)
{
    public static IlmProgress None { get; } = new();

    /// <summary>The <see cref="Date"/>, or null while a rollover may still change it.</summary>
    public long? FinalDate => (Phase, Action) is ("new", _) or ("hot", "set_priority" or "unfollow" or "rollover") ? null : Date;

    /// <summary>True if nothing is left of the cached phase, so that the next step comes from the current policy.</summary>
    public bool IsBetweenPhases => Action == "complete" && Phase != "delete";
}
