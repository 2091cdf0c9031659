using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Simulates the pipeline's script that wipes a volume. Simulated nodes have no container to run the real script in.</summary>
internal static class WipeTask
{
    public static bool Matches(TaskLaunch launch) => launch.EntryPoint is ["/bin/bash", "-c", _, "quorum-wipe"];

    /// <param name="canLockVolume">False if a node is running in the slot, or if the volume fails every read and write.</param>
    /// <returns>The exit code.</returns>
    public static int Run(TaskLaunch launch, bool canLockVolume, DateTimeOffset now)
    {
        if (!canLockVolume || launch.Command is not [var path, var slot, var deadline] || slot != launch.Slot) return 1;
        if (!long.TryParse(deadline, out var deadlineSeconds) || now.ToUnixTimeSeconds() >= deadlineSeconds) return 1;
        // If the volume is not mounted, the real script empties a folder inside the container and succeeds without touching the volume.
        if (!launch.Mounts.Any(mount => mount is { SourcePath: LaunchMount.DataPath, ReadOnly: false } && mount.ContainerPath == path))
            return 0;
        if (Directory.Exists(launch.VolumePath))
            foreach (var folder in Directory.GetDirectories(launch.VolumePath)) Directory.Delete(folder, recursive: true);
        return 0;
    }
}
