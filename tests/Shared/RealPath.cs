namespace Quorum.Testing;

internal static class RealPath
{
    /// <summary>
    /// Returns a folder's path without symbolic links, as a process in it reports it. On macOS, the temporary folder is behind a link.
    /// </summary>
    public static string Of(DirectoryInfo folder)
    {
        if (folder.Parent is not { } parent) return folder.FullName;

        var inRealParent = new DirectoryInfo(Path.Combine(Of(parent), folder.Name));
        return inRealParent.ResolveLinkTarget(returnFinalTarget: false) is DirectoryInfo target ? Of(target) : inRealParent.FullName;
    }
}
