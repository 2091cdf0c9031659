using Quorum.Declarations;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Settings;

namespace Quorum.Local;

/// <summary>
/// Tells the embedded AWS whether nodes on a folder may get absolute disk watermarks. Elasticsearch refuses a mix of
/// percentages and sizes, and a cluster whose state has a percentage does not start with sizes. So this is decided
/// before the first node starts, and never again.
/// </summary>
internal static class LocalWatermarks
{
    /// <summary>The embedded AWS looks for this file in its folder.</summary>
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
            // BuildImage tells what is wrong with the folder, and no node starts until it is right.
            return false;
        }
    }
}
