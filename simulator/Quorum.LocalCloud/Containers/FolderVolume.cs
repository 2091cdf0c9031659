using Quorum.LocalCloud.Oci;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Containers;

/// <summary>
/// What a node gets whose volume is a folder. It sees the whole disk of this machine, of which a tenth may be 100 GB, and Elasticsearch's
/// own watermarks would give it no shard. The task definition stays as it is on AWS, because only this machine knows what a volume is.
/// </summary>
internal static class FolderVolume
{
    /// <summary>The pipeline puts this file into the folder of a new cluster, unless the team has watermarks of its own.</summary>
    public const string Mark = "absolute-watermarks";

    /// <summary>The pipeline reads it, so that it does not advise a larger volume.</summary>
    private const string Attribute = "node.attr.quorum_volume";

    private const string Watermark = "cluster.routing.allocation.disk.watermark.", Headroom = ".max_headroom";

    /// <summary>As much as Elastic's own starter for laptops keeps free.</summary>
    private const string KeptFree = "1gb";

    private static readonly string[] Levels = ["low", "high", "flood_stage"];

    /// <param name="worldFolder">The folder of the embedded AWS.</param>
    public static TaskLaunch Adapt(TaskLaunch launch, string worldFolder)
    {
        if (launch.VolumePath is null || SlotVolume.IsMounted(launch.VolumePath)) return launch;

        var environment = new Dictionary<string, string>(launch.Environment) { [Attribute] = "folder" };
        if (!File.Exists(Path.Combine(worldFolder, Mark))) return launch with { Environment = environment };

        // A node does not start with a headroom beside an absolute watermark, and one before 8.5 does not know the setting.
        var configuration = launch.ImageConfig.Labels.GetValueOrDefault(RegistryImages.ConfigLabel, "");
        var hasHeadroom = configuration.Split('\n').Any(line => line.Split('#')[0].Contains(Headroom[1..], StringComparison.Ordinal));
        foreach (var level in Levels)
        {
            environment[Watermark + level] = KeptFree;
            if (hasHeadroom) environment[Watermark + level + Headroom] = "-1";
        }

        return launch with { Environment = environment };
    }
}
