using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>What the pipeline's script for emptying a volume does, where no container runs it.</summary>
internal static class WipeTask
{
    public static bool Is(TaskLaunch launch) => launch.EntryPoint is ["/bin/bash", "-c", _, "quorum-wipe"];

    /// <param name="inUse">A node runs on the slot.</param>
    /// <returns>The exit code.</returns>
    public static int Run(TaskLaunch launch, bool inUse, DateTimeOffset now)
    {
        if (inUse || launch.Command is not [var path, var slot, var deadline] || slot != launch.Slot) return 1;
        if (!long.TryParse(deadline, out var until) || now.ToUnixTimeSeconds() >= until) return 1;
        // Without the mount it empties the image's own folder.
        if (!launch.Mounts.Any(mount => mount is { SourcePath: LaunchMount.DataPath, ReadOnly: false } && mount.ContainerPath == path))
            return 0;
        if (Directory.Exists(launch.VolumePath))
            foreach (var folder in Directory.GetDirectories(launch.VolumePath)) Directory.Delete(folder, recursive: true);
        return 0;
    }
}
