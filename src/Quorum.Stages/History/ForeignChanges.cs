namespace Quorum.History;

/// <summary>What a deployment would take from one part of the cluster, although this checkout's history never had it.</summary>
internal sealed record ForeignChanges(Gap Gap, List<Removal> Removals)
{
    public bool IsOfStack { get; init; }

    /// <summary>The cluster does not answer, so there may be more.</summary>
    public bool IsUnread { get; init; }
}
