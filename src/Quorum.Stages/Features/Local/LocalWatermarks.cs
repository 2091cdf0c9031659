using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Local;

/// <summary>
/// Decides whether local nodes get disk watermarks in bytes instead of percentages. They do unless the user sets watermarks in
/// <c>cluster/</c>. The choice is made once, before the first node starts, because a node with watermarks in bytes cannot start if the
/// cluster state has a watermark in percent.
/// </summary>
internal static class LocalWatermarks
{
    /// <summary>The name of the marker file that allows the embedded AWS to set absolute disk watermarks.</summary>
    private const string MarkerFile = "absolute-watermarks";

    private const string WatermarkPrefix = "cluster.routing.allocation.disk.watermark.";

    public static void UpdateMarkerFile(QuorumSettings settings)
    {
        var markerPath = Path.Combine(settings.LocalFolder, MarkerFile);
        if (DeclaresWatermarks(settings)) File.Delete(markerPath);
        else File.WriteAllText(markerPath, "");
    }

    private static bool DeclaresWatermarks(QuorumSettings settings)
    {
        try
        {
            var version = ElasticsearchVersion.Parse(settings.ElasticsearchVersion);
            var declared = ClusterFolder.Read(settings.Root, version, ProfileNames.Of(settings));
            return declared.Any(each =>
                each.Id.Kind == Kind.Setting && each.Id.Name.StartsWith(WatermarkPrefix, StringComparison.Ordinal));
        }
        catch (StageException)
        {
            // Ignore invalid files in cluster/ here. The BuildImage stage reports them, and no node starts until they are fixed.
            return false;
        }
    }
}
