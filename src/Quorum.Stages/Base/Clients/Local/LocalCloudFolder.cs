using CliWrap;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Local;

/// <summary>Manages the state folder of the embedded AWS, and finds the processes that use it.</summary>
internal sealed class LocalCloudFolder(QuorumSettings settings)
{
    private const string ProcFolder = "/proc";
    private const string MountsFile = "/proc/self/mounts";

    /// <summary>
    /// Returns true if a running embedded AWS has locked the state folder. This works even if the user has moved the checkout.
    /// </summary>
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

    /// <summary>
    /// Returns "containers" or "simulated", depending on which kind of node wrote the data in the local volumes. The embedded AWS has its
    /// own copy of this check.
    /// </summary>
    /// <returns>Null when no node has written anything yet.</returns>
    public string? SavedRuntime()
    {
        var volumes = Path.Combine(settings.LocalFolder, "volumes");
        if (!Directory.Exists(volumes)) return null;

        var volumeFolders = Directory.GetDirectories(volumes);
        if (volumeFolders.Any(IsContainerVolume)) return "containers";

        var hasData = volumeFolders.Any(volumeFolder => Directory.EnumerateFileSystemEntries(volumeFolder).Any());
        return hasData ? "simulated" : null;
    }

    /// <summary>Compares paths as the operating system does, so letter case is ignored on Windows and macOS.</summary>
    public bool IsAt(string path) => path.Length > 0 && Path.GetRelativePath(settings.LocalFolder, path) == ".";

    /// <summary>
    /// Returns whether this state folder of the embedded AWS was copied from the given folder. Both then contain the same access key, so a
    /// copied checkout could otherwise control the original checkout's embedded AWS.
    /// </summary>
    public bool IsCopyOf(string original)
    {
        if (IsAt(original) || IsLocked()) return false;

        try
        {
            var originalKeyFile = Path.Combine(original, Path.GetFileName(settings.LocalKeyFile));
            return File.ReadAllText(originalKeyFile) == File.ReadAllText(settings.LocalKeyFile);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure is not (FileNotFoundException or DirectoryNotFoundException);
        }
    }

    /// <summary>
    /// Finds embedded AWS processes that kept running after their state folder was removed from this path. They still occupy the nodes'
    /// addresses. They cannot be stopped through their API, because the access key was in the removed folder. Works only on Linux.
    /// </summary>
    public IReadOnlyList<int> FindOrphanProcesses()
    {
        if (!OperatingSystem.IsLinux() || IsLocked()) return [];

        using var marker = CreateMarker();
        var ids = Directory.EnumerateDirectories(ProcFolder)
            .Select(entry => int.TryParse(Path.GetFileName(entry), out var pid) ? pid : 0)
            .Where(pid => pid > 0);
        return [.. ids.Where(pid => IsOrphan(pid, marker.Name))];
    }

    /// <exception cref="StageException">The folder cannot be created or written.</exception>
    public void RequireWritable() => CreateMarker().Dispose();

    // Volumes that a killed process left mounted are unmounted first, because they would prevent deleting the folder.
    public async Task DeleteAsync(CancellationToken cancellation)
    {
        if (!Directory.Exists(settings.LocalFolder)) return;

        var umount = Cli.Wrap("umount").WithValidation(CommandResultValidation.None);
        foreach (var point in MountPoints()) await umount.WithArguments([point]).ExecuteAsync(cancellation);

        Directory.Delete(settings.LocalFolder, recursive: true);
    }

    private static bool IsContainerVolume(string volumeFolder) =>
        File.Exists($"{volumeFolder}.img") || File.Exists(Path.Combine(volumeFolder, ".quorum-slot"));

    private List<string> MountPoints()
    {
        if (!File.Exists(MountsFile)) return [];

        var pathPrefix = Path.GetFullPath(settings.LocalFolder).TrimEnd('/') + "/";
        var points = File.ReadLines(MountsFile)
            .Select(line => line.Split(' ')[1].Replace("\\040", " ", StringComparison.Ordinal));
        return [.. points.Where(point => point.StartsWith(pathPrefix, StringComparison.Ordinal))];
    }

    private bool IsOrphan(int pid, string marker)
    {
        if (!WasStartedForThisPath(pid)) return false;

        // Leave the process alone if it cannot see our marker file. It then has its own file system, for example in a container, and its
        // state folder only happens to have the same path as ours.
        var seesThisFolder = File.Exists($"{ProcFolder}/{pid}/root{marker}");
        if (!seesThisFolder) return false;

        var worksInThisFolder = File.Exists($"{ProcFolder}/{pid}/cwd/{Path.GetFileName(marker)}");
        return !worksInThisFolder;
    }

    private bool WasStartedForThisPath(int pid)
    {
        try
        {
            var arguments = File.ReadAllText($"{ProcFolder}/{pid}/cmdline").Split('\0');
            if (arguments is not [_, var program, "serve", "--folder", var folder, ..]) return false;

            return Path.GetFileName(program) == LocalCloudProgram.FileName && folder == settings.LocalFolder;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Creates a uniquely named file that identifies this folder. The file is deleted when it is closed.</summary>
    private FileStream CreateMarker()
    {
        try
        {
            Directory.CreateDirectory(settings.LocalFolder);
            var path = Path.Combine(settings.LocalFolder, $".{Guid.NewGuid():n}");
            return File.Create(path, bufferSize: 1, FileOptions.DeleteOnClose);
        }
        catch (Exception denied) when (denied is UnauthorizedAccessException or IOException)
        {
            throw new StageException(
                $"The folder of the embedded AWS cannot be written: {denied.Message}",
                $"make {settings.LocalFolder} writable for this user, or free disk space");
        }
    }
}
