using Quorum.Base.Cluster.Deployments;

namespace Quorum.Features.History;

/// <summary>
/// Finds out who changed a value, as a three-way git merge does. For example, the heap is 8g in the cluster and 4g in the checkout. If
/// their common ancestor has 8g, the checkout made the change. If it has 4g, someone else deployed 8g, and the checkout would undo that.
/// </summary>
internal static class ThreeWayComparison
{
    /// <summary>
    /// Returns the changes that would undo someone else's work: they overwrite a deployed value that none of the checkout's commits had.
    /// </summary>
    /// <param name="pastVersions">The configuration at each of the checkout's commits since it diverged from the deployed commit. All are
    /// searched, because any of them could be a squash merge of the deployed work.</param>
    public static List<Difference> UndoneChanges(Manifest deployed, Manifest wanted, IEnumerable<Manifest> pastVersions) =>
        UndoneChanges(deployed.ChangesTo(wanted), pastVersions, (change, version) => version[change.Item] == change.From);

    /// <summary>Returns the changes that would overwrite a deployed setting that their author has never seen.</summary>
    /// <param name="hasDeployedValue">Tests one past commit. For a change of the heap from 8g to 4g, it returns true if the commit has
    /// 8g.</param>
    public static List<TChange> UndoneChanges<TChange, TVersion>(
        IEnumerable<TChange> changes, IEnumerable<TVersion> pastVersions, Func<TChange, TVersion, bool> hasDeployedValue)
    {
        var undone = changes.ToList();
        using var versions = pastVersions.GetEnumerator();
        while (undone.Count > 0 && versions.MoveNext()) undone.RemoveAll(change => hasDeployedValue(change, versions.Current));
        return undone;
    }
}
