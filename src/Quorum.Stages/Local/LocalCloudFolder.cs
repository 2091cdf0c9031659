using System.Diagnostics;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Local;

/// <summary>The folder of the embedded AWS, and which processes have a claim on it.</summary>
internal sealed class LocalCloudFolder(QuorumSettings settings)
{
    private const string Processes = "/proc";

    /// <summary>Whether an embedded AWS holds the folder's lock. The lock follows a folder that is moved, but not a copy.</summary>
    public bool IsLocked()
    {
        try
        {
            File.OpenRead(Path.Combine(settings.LocalFolder, "lock")).Dispose();
            return false;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return refused is IOException and not (FileNotFoundException or DirectoryNotFoundException);
        }
    }

    /// <summary>The runtime that wrote the volumes, by the same signs as the embedded AWS goes by.</summary>
    /// <returns>Null when no node has written anything yet.</returns>
    public string? KeptRuntime()
    {
        var volumes = Path.Combine(settings.LocalFolder, "volumes");
        if (!Directory.Exists(volumes)) return null;

        var slots = Directory.GetDirectories(volumes);
        if (slots.Any(slot => File.Exists($"{slot}.img") || File.Exists(Path.Combine(slot, ".quorum-slot")))) return "containers";
        return slots.Any(slot => Directory.EnumerateFileSystemEntries(slot).Any()) ? "simulated" : null;
    }

    public bool IsAt(string path) => Path.GetFullPath(settings.LocalFolder) == path;

    /// <summary>A copy has the key of the original's process, which must be left alone.</summary>
    public bool IsCopyOf(string original)
    {
        if (IsAt(original) || IsLocked()) return false;
        try
        {
            var theirs = Path.Combine(original, Path.GetFileName(settings.LocalKeyFile));
            return File.ReadAllText(theirs) == File.ReadAllText(settings.LocalKeyFile);
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException)
        {
            return unread is not (FileNotFoundException or DirectoryNotFoundException);
        }
    }

    /// <summary>
    /// Processes that served an earlier folder at this path, and still hold its nodes' addresses. Their key went with that folder, so
    /// they cannot be asked. Linux only.
    /// </summary>
    public IReadOnlyList<int> Orphans()
    {
        if (!OperatingSystem.IsLinux() || IsLocked()) return [];
        using var marker = Marker();
        return [.. Directory.EnumerateDirectories(Processes)
            .Select(entry => int.TryParse(Path.GetFileName(entry), out var pid) ? pid : 0)
            .Where(pid => pid > 0 && WasStartedForThisPath(pid)
                // In a container, the same path may be another folder.
                && File.Exists($"{Processes}/{pid}/root{marker.Name}")
                && !File.Exists($"{Processes}/{pid}/cwd/{Path.GetFileName(marker.Name)}"))];
    }

    /// <exception cref="StageException">The folder cannot be created or written.</exception>
    public void RequireWritable() => Marker().Dispose();

    // A killed process leaves its volumes mounted, and nothing below a mount point can be deleted.
    public async Task DeleteAsync(CancellationToken cancellation)
    {
        if (!Directory.Exists(settings.LocalFolder)) return;
        if (File.Exists("/proc/self/mounts"))
        {
            var below = Path.GetFullPath(settings.LocalFolder).TrimEnd('/') + "/";
            foreach (var point in File.ReadLines("/proc/self/mounts")
                    .Select(line => line.Split(' ')[1].Replace("\\040", " ", StringComparison.Ordinal))
                    .Where(point => point.StartsWith(below, StringComparison.Ordinal))
                    .ToList())
            {
                using var umount = Process.Start("umount", [point]);
                await umount.WaitForExitAsync(cancellation);
            }
        }

        Directory.Delete(settings.LocalFolder, recursive: true);
    }

    private bool WasStartedForThisPath(int pid)
    {
        try
        {
            return File.ReadAllText($"{Processes}/{pid}/cmdline").Split('\0') is [_, var program, "serve", "--folder", var folder, ..]
                && Path.GetFileName(program) == LocalCloudProgram.FileName && folder == settings.LocalFolder;
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>A file that only this folder has, until it is closed.</summary>
    private FileStream Marker()
    {
        try
        {
            Directory.CreateDirectory(settings.LocalFolder);
            return File.Create(Path.Combine(settings.LocalFolder, $".{Guid.NewGuid():n}"), bufferSize: 1, FileOptions.DeleteOnClose);
        }
        catch (Exception denied) when (denied is UnauthorizedAccessException or IOException)
        {
            throw new StageException(
                $"The folder of the embedded AWS cannot be written: {denied.Message}",
                $"Make {settings.LocalFolder} writable for this user, or free disk space");
        }
    }
}
