using Quorum.Declarations;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Settings;

namespace Quorum.Local;

/// <summary>
/// Decides whether the embedded AWS may set absolute disk watermarks on nodes that store their data in a local folder. The decision is made
/// once, before the first node starts. Elasticsearch rejects a mix of percentages and sizes, so a node configured with sizes does not start
/// if the cluster state contains a percentage.
/// </summary>
internal static class LocalWatermarks
{
    /// <summary>The name of the marker file that allows the embedded AWS to set absolute disk watermarks.</summary>
    private const string Mark = "absolute-watermarks";

    private const string Settings = "cluster.routing.allocation.disk.watermark.";

    public static void Decide(QuorumSettings settings)
    {
        var mark = Path.Combine(settings.LocalFolder, Mark);
        if (AreDeclared(settings)) File.Delete(mark);
        else File.WriteAllText(mark, "");
    }

    private static bool AreDeclared(QuorumSettings settings)
    {
        try
        {
            var version = ElasticsearchVersion.Parse(settings.ElasticsearchVersion);
            var declared = ClusterFolder.Read(settings.Root, version, ProfileNames.Of(settings));
            return declared.Any(each =>
                each.Id.Kind == Kind.Setting && each.Id.Name.StartsWith(Settings, StringComparison.Ordinal));
        }
        catch (StageException)
        {
            // BuildImage reports the errors in the cluster folder, and no node starts until they are fixed.
            return false;
        }
    }
}
