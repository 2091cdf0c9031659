using Quorum.LocalCloud.Oci;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Containers;

/// <summary>
/// Adjusts the settings of a node whose volume is a plain folder. The node sees this machine's entire disk, so the default disk watermarks
/// could block shard allocation even with 100 GB free. The task definition stays the same as on AWS, because only this machine knows
/// whether a volume is a folder.
/// </summary>
internal static class FolderVolume
{
    /// <summary>
    /// The marker file that enables absolute disk watermarks. The pipeline creates it in a new cluster's folder, unless the team sets its
    /// own watermarks.
    /// </summary>
    public const string AbsoluteWatermarksMarker = "absolute-watermarks";

    /// <summary>The node attribute that marks a volume as a folder, so that the pipeline does not recommend a larger volume.</summary>
    private const string AttributeSetting = "node.attr.quorum_volume";

    private const string WatermarkPrefix = "cluster.routing.allocation.disk.watermark.", HeadroomSuffix = ".max_headroom";

    /// <summary>The disk space to keep free. Elastic's own local setup for laptops uses the same value.</summary>
    private const string ReservedSpace = "1gb";

    private static readonly string[] WatermarkLevels = ["low", "high", "flood_stage"];

    /// <param name="worldFolder">The folder of the embedded AWS.</param>
    public static TaskLaunch AdjustSettings(TaskLaunch launch, string worldFolder)
    {
        if (launch.VolumePath is null || SlotVolume.IsMounted(launch.VolumePath)) return launch;

        var environment = new Dictionary<string, string>(launch.Environment) { [AttributeSetting] = "folder" };
        if (!File.Exists(Path.Combine(worldFolder, AbsoluteWatermarksMarker))) return launch with { Environment = environment };

        // A node does not start if max_headroom is combined with an absolute watermark. Disable max_headroom only if the image sets it,
        // because versions before 8.5 do not have the setting.
        var configuration = launch.ImageConfig.Labels.GetValueOrDefault(RegistryImages.ConfigLabel, "");
        var hasHeadroom = configuration.Split('\n').Any(line => line.Split('#')[0].Contains(HeadroomSuffix[1..], StringComparison.Ordinal));
        foreach (var level in WatermarkLevels)
        {
            environment[WatermarkPrefix + level] = ReservedSpace;
            if (hasHeadroom) environment[WatermarkPrefix + level + HeadroomSuffix] = "-1";
        }

        return launch with { Environment = environment };
    }
}
