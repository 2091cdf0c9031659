namespace Quorum.History;

/// <summary>
/// Deployed changes to one part of the cluster that were never in this checkout's history, and that deploying the checkout would undo.
/// </summary>
internal sealed record ForeignChanges(Gap Gap, List<Removal> Removals)
{
    public bool IsOfStack { get; init; }

    /// <summary>Whether the cluster did not respond, in which case the list of removals may be incomplete.</summary>
    public bool IsUnread { get; init; }
}
