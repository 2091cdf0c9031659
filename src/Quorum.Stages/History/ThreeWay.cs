using Quorum.Cluster.Deployments;

namespace Quorum.History;

/// <summary>
/// The three-way comparison that the guards use. Like a merge, it compares the deployed version, the checkout and their common ancestor. A
/// difference counts as the checkout's own change if the common ancestor has the deployed value.
/// </summary>
internal static class ThreeWay
{
    /// <summary>Returns the changes that would overwrite a deployed value that appears in none of the common versions.</summary>
    /// <param name="common">The last common version and the checkout's later versions. The later versions are needed because a squash merge
    /// leaves no common commit.</param>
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
