using Quorum.Cluster.Deployments;

namespace Quorum.History;

/// <summary>
/// Compares the deployed version, the checkout and their common ancestor, as a git merge does. A difference counts as the checkout's own
/// change if the common ancestor has the deployed value. Otherwise, the checkout would undo someone else's change.
/// </summary>
internal static class ThreeWay
{
    /// <summary>Returns the changes that would overwrite a deployed value that the given versions of the checkout never had.</summary>
    /// <param name="common">The configuration at the last common commit and at each later commit of the checkout. The later commits are
    /// needed because a squash merge adds a deployed value to the checkout in a new commit.</param>
    public static List<Difference> Undone(Manifest deployed, Manifest wanted, IEnumerable<Manifest> common) =>
        Undone(deployed.ChangesTo(wanted), common, (change, version) => version[change.Item] == change.From);

    /// <param name="hasDeployedValue">Returns whether a version has the value that a change would replace.</param>
    public static List<TChange> Undone<TChange, TVersion>(
        IEnumerable<TChange> changes, IEnumerable<TVersion> common, Func<TChange, TVersion, bool> hasDeployedValue)
    {
        var left = changes.ToList();
        using var versions = common.GetEnumerator();
        while (left.Count > 0 && versions.MoveNext()) left.RemoveAll(change => hasDeployedValue(change, versions.Current));
        return left;
    }
}
