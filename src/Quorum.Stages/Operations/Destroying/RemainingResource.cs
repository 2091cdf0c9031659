using Quorum.Foundation;

namespace Quorum.Operations.Destroying;

/// <summary>A resource of the cluster that remains after Destroy.</summary>
internal sealed record RemainingResource(string Description, string Price)
{
    /// <summary>
    /// Whether the resource holds data from which the cluster could be redeployed, as a data volume or the snapshot bucket does.
    /// </summary>
    public bool KeepsData { get; init; }

    /// <summary>
    /// The AWS CLI commands that delete the resource, without <c>--region</c>. Empty if the resource may belong to someone else.
    /// </summary>
    public IReadOnlyList<ShellCommand> DeleteCommands { get; init; } = [];
}
