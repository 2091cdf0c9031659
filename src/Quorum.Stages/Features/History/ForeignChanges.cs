namespace Quorum.Features.History;

/// <summary>
/// Deployed changes to one part of the cluster that were never in this checkout's history, and that deploying the checkout would undo.
/// </summary>
internal sealed record ForeignChanges(Divergence Divergence, List<Removal> Removals)
{
    public bool AffectsStack { get; init; }

    /// <summary>
    /// True if Elasticsearch could not be queried. The deployment may then remove more users, templates or policies than are listed.
    /// </summary>
    public bool IsClusterUnreadable { get; init; }
}
