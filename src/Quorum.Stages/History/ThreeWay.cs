using Quorum.Cluster.Deployments;

namespace Quorum.History;

/// <summary>
/// Finds out who changed a value, as a three-way git merge does. For example, the heap is 8g in the cluster and 4g in the checkout. If
/// their common ancestor has 8g, the checkout made the change. If it has 4g, someone else deployed 8g, and the checkout would undo that.
/// </summary>
internal static class ThreeWay
{
    /// <summary>Returns the changes that would undo someone else's work, by overwriting a value that was never in this checkout.</summary>
    /// <param name="common">The checkout's configuration at each commit from the merge base onward. The merge base alone is not enough,
    /// because the deployed value may have arrived later in a squash merge.</param>
    public static List<Difference> Undone(Manifest deployed, Manifest wanted, IEnumerable<Manifest> common) =>
        Undone(deployed.ChangesTo(wanted), common, (change, version) => version[change.Item] == change.From);

    /// <param name="hasDeployedValue">Returns whether the given commit contains the deployed value that the given change would
    /// overwrite.</param>
    public static List<TChange> Undone<TChange, TVersion>(
        IEnumerable<TChange> changes, IEnumerable<TVersion> common, Func<TChange, TVersion, bool> hasDeployedValue)
    {
        var left = changes.ToList();
        using var versions = common.GetEnumerator();
        while (left.Count > 0 && versions.MoveNext()) left.RemoveAll(change => hasDeployedValue(change, versions.Current));
        return left;
    }
}
