using Quorum.Cluster.Deployments;

namespace Quorum.History;

/// <summary>
/// Finds out who changed a value, as a three-way git merge does. For example, the heap is 8g in the cluster and 4g in the checkout. If
/// their common ancestor has 8g, the checkout made the change. If it has 4g, someone else deployed 8g, and the checkout would undo that.
/// </summary>
internal static class ThreeWayComparison
{
    /// <summary>
    /// Returns the changes that would undo someone else's work: they overwrite a deployed value that none of the checkout's commits had.
    /// </summary>
    /// <param name="common">The configuration at each of the checkout's commits since it diverged from the deployed commit. All are
    /// searched, because any of them could be a squash merge of the deployed work.</param>
    public static List<Difference> Undone(Manifest deployed, Manifest wanted, IEnumerable<Manifest> common) =>
        Undone(deployed.ChangesTo(wanted), common, (change, version) => version[change.Item] == change.From);

    /// <summary>Returns the changes that would overwrite a deployed setting that their author has never seen.</summary>
    /// <param name="hasDeployedValue">Tests one past commit. For a change of the heap from 8g to 4g, it returns true if the commit has
    /// 8g.</param>
    public static List<TChange> Undone<TChange, TVersion>(
        IEnumerable<TChange> changes, IEnumerable<TVersion> common, Func<TChange, TVersion, bool> hasDeployedValue)
    {
        var left = changes.ToList();
        using var versions = common.GetEnumerator();
        while (left.Count > 0 && versions.MoveNext()) left.RemoveAll(change => hasDeployedValue(change, versions.Current));
        return left;
    }
}
