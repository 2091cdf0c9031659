using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations.Checks;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;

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
            return ClusterDeclarations.Read(settings).Any(WatermarkOrder.IsWatermark);
        }
        catch (StageException)
        {
            // Ignore invalid files in cluster/ here. The BuildImage stage reports them, and no node starts until they are fixed.
            return false;
        }
    }
}
