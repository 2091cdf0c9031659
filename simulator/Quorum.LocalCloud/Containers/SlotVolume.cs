using Quorum.LocalCloud.Faults;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Containers;

/// <summary>
/// A slot's data volume: a sparse file system image of the volume's size, mounted on the slot's folder, so that it fills up like an EBS
/// volume. Without root or loop devices the folder itself is the volume.
/// </summary>
internal static class SlotVolume
{
    private const string Filler = ".quorum-filler";
    private const double Flooded = 0.97;

    private static string ImageOf(string folder) => folder.TrimEnd('/') + ".img";

    /// <summary>True when a real node has had this volume: it has a disk, or the mark of the entry point.</summary>
    public static bool WasUsed(string folder) => File.Exists(ImageOf(folder)) || File.Exists(Path.Combine(folder, ".quorum-slot"));

    /// <summary>Makes the folder ready. A folder that has data of its own stays as it is.</summary>
    public static async Task PrepareAsync(string folder, int sizeGiB, Action<string> log, CancellationToken cancellation)
    {
        Directory.CreateDirectory(folder);
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || IsMounted(folder)) return;
        var image = ImageOf(folder);
        try
        {
            if (!File.Exists(image))
            {
                if (sizeGiB < 1 || Directory.EnumerateFileSystemEntries(folder).Any()) return;
                await Tool.RunAsync("truncate", ["-s", $"{sizeGiB}G", image], cancellation);
                await Tool.RunAsync("mkfs.ext4", ["-q", "-F", "-m", "0", "-E", "lazy_itable_init=1,nodiscard", image], cancellation);
            }

            await Tool.RunAsync("mount", ["-o", "loop,noatime", image, folder], cancellation);
            if (Directory.Exists(Path.Combine(folder, "lost+found"))) Directory.Delete(Path.Combine(folder, "lost+found"));
        }
        catch (RefusedException cannot)
        {
            log($"could not mount a separate disk for slot {Path.GetFileName(folder)}: {cannot.Message}");
            if (!IsMounted(folder) && File.Exists(image) && !Directory.EnumerateFileSystemEntries(folder).Any()) File.Delete(image);
        }
    }

    /// <exception cref="RefusedException">The volume has no disk of its own: filling it would fill the machine's.</exception>
    public static async Task FillAsync(string folder, CancellationToken cancellation)
    {
        if (!IsMounted(folder))
            throw new RefusedException(
                $"the volume of {Path.GetFileName(folder)} is a folder, so filling it would fill this machine's disk; "
                    + "a volume gets a separate disk only when Quorum runs as root on Linux with loop devices");
        var disk = new DriveInfo(folder);
        var bytes = disk.AvailableFreeSpace - (long)(disk.TotalSize * (1 - Flooded));
        // Allocated, not written: the image stays as small as it was.
        if (bytes > 0) await Tool.RunAsync("fallocate", ["-l", $"{bytes}", Path.Combine(folder, Filler)], cancellation);
    }

    public static void Free(string folder) => File.Delete(Path.Combine(folder, Filler));

    /// <summary>Gives the data, and its disk, another folder.</summary>
    public static void Move(string folder, string to)
    {
        if (IsMounted(folder)) Tool.RunAsync("umount", ["-l", folder], CancellationToken.None).GetAwaiter().GetResult();
        if (File.Exists(ImageOf(folder))) File.Move(ImageOf(folder), ImageOf(to));
        if (Directory.Exists(folder)) Directory.Move(folder, to);
    }

    /// <summary>Deletes the data, and its disk.</summary>
    public static void Delete(string folder)
    {
        if (!Directory.Exists(folder)) return;

        // The disk is unmounted lazily, because its container may not have ended yet.
        if (IsMounted(folder)) Tool.RunAsync("umount", ["-l", folder], CancellationToken.None).GetAwaiter().GetResult();
        File.Delete(ImageOf(folder));
        Directory.Delete(folder, recursive: true);
    }

    /// <summary>Lets go of every disk below the folder; what is on them stays in their images.</summary>
    public static async Task UnmountAllAsync(string volumes, Action<string> log)
    {
        foreach (var folder in MountPoints().Where(point => point.StartsWith(volumes.TrimEnd('/') + "/", StringComparison.Ordinal)))
        {
            var (exit, words) = await Tool.TryAsync("umount", [folder], CancellationToken.None);
            if (exit != 0) log($"umount {folder}: {words}");
        }
    }

    public static bool IsMounted(string folder) => MountPoints().Contains(folder.TrimEnd('/'));

    private static List<string> MountPoints() => File.Exists("/proc/self/mounts")
        ? [.. File.ReadLines("/proc/self/mounts").Select(line => line.Split(' ')[1].Replace("\\040", " ", StringComparison.Ordinal))]
        : [];
}
