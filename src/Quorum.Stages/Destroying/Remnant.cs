namespace Quorum.Destroying;

/// <summary>Something of a cluster that is still there after Destroy.</summary>
internal sealed record Remnant(string What, string Price)
{
    /// <summary>A later deployment may get the cluster's data from it, and then needs everything else too.</summary>
    public bool KeepsData { get; init; }

    /// <summary>The commands of the AWS CLI that delete it, without the region. Empty when it may be somebody else's.</summary>
    public IReadOnlyList<string> Deletions { get; init; } = [];
}
