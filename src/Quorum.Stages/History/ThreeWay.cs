using Quorum.Cluster.Deployments;

namespace Quorum.History;

/// <summary>
/// The comparison behind the guards. Like a merge, it has three sides: what is deployed, what the checkout wants, and what they had
/// in common. A difference between the first two is the checkout's own change if the third has the deployed value.
/// </summary>
internal static class ThreeWay
{
    /// <summary>Returns the changes that would replace a value which none of the common versions has.</summary>
    /// <param name="common">The last common version, and later ones of the checkout, because a squash leaves no common commit.</param>
    public static List<Difference> Undone(Manifest deployed, Manifest wanted, IEnumerable<Manifest> common) =>
        Undone(deployed.ChangesTo(wanted), common, (change, version) => version[change.Item] == change.From);

    /// <param name="hasDeployedValue">Says whether a version has the value that a change would replace.</param>
    public static List<TChange> Undone<TChange, TVersion>(
        IEnumerable<TChange> changes, IEnumerable<TVersion> common, Func<TChange, TVersion, bool> hasDeployedValue)
    {
        var left = changes.ToList();
        using var versions = common.GetEnumerator();
        while (left.Count > 0 && versions.MoveNext()) left.RemoveAll(change => hasDeployedValue(change, versions.Current));
        return left;
    }
}
