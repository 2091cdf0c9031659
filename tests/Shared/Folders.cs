using System.Diagnostics;

namespace Quorum.Testing;

/// <summary>Folder operations that have the same result on Linux, macOS and Windows.</summary>
internal static class Folders
{
    /// <summary>
    /// Returns a folder's path without symbolic links, as a process in it reports it. On macOS, the temporary folder is behind a link.
    /// </summary>
    public static string RealPath(DirectoryInfo folder)
    {
        if (folder.Parent is not { } parent) return folder.FullName;

        var inRealParent = new DirectoryInfo(Path.Combine(RealPath(parent), folder.Name));
        var target = inRealParent.ResolveLinkTarget(returnFinalTarget: false);
        return target is null ? inRealParent.FullName : RealPath(new(target.FullName));
    }

    /// <summary>Creates a link to a folder. On Windows it is a junction, because a symbolic link needs a privilege.</summary>
    public static void Link(string link, string folder)
    {
        if (!OperatingSystem.IsWindows())
        {
            Directory.CreateSymbolicLink(link, folder);
            return;
        }

        string[] arguments = ["/c", "mklink", "/J", Path.GetFullPath(link), folder];
        using var mklink = Process.Start(new ProcessStartInfo("cmd", arguments) { RedirectStandardOutput = true })!;
        mklink.WaitForExit();
        Assert.True(new DirectoryInfo(link).LinkTarget is not null, $"mklink did not create the junction {link}");
    }

    public static void Delete(string folder)
    {
        if (OperatingSystem.IsWindows()) RemoveLinksAndReadOnlyFlags(new(folder));
        Directory.Delete(folder, recursive: true);
    }

    // On Windows, a recursive delete fails at a junction, and at a read-only file such as an object of git.
    private static void RemoveLinksAndReadOnlyFlags(DirectoryInfo folder)
    {
        foreach (var entry in folder.GetFileSystemInfos())
        {
            if (entry.Attributes.HasFlag(FileAttributes.ReparsePoint)) entry.Delete();
            else if (entry is DirectoryInfo inner) RemoveLinksAndReadOnlyFlags(inner);
            else if (entry is FileInfo { IsReadOnly: true } file) file.IsReadOnly = false;
        }
    }
}
