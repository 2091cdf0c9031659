namespace Quorum.Destroying;

/// <summary>A resource of the cluster that remains after Destroy.</summary>
internal sealed record Remnant(string What, string Price)
{
    /// <summary>
    /// Whether a later deployment could recover the cluster's data from this resource. Such a deployment also needs the other resources
    /// that remain after Destroy.
    /// </summary>
    public bool KeepsData { get; init; }

    /// <summary>
    /// The AWS CLI commands that delete the resource, without <c>--region</c>. Empty if the resource may belong to someone else.
    /// </summary>
    public IReadOnlyList<string> Deletions { get; init; } = [];
}
