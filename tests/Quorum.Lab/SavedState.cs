namespace Quorum.Testing;

/// <summary>The files of a checkout whose embedded AWS was stopped.</summary>
/// <param name="Time">The time to which a virtual clock is set when this state is restored.</param>
internal sealed record SavedState(IReadOnlyList<string> Folders, IReadOnlyList<SavedState.SavedFile> Files, DateTimeOffset Time)
{
    private static readonly EnumerationOptions SkipLinksOptions =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    public static SavedState Read(string root, DateTimeOffset time)
    {
        var folders = Directory.EnumerateDirectories(root, "*", SkipLinksOptions).Select(folder => Path.GetRelativePath(root, folder));
        var files = new DirectoryInfo(root).EnumerateFiles("*", SkipLinksOptions).Select(file =>
            new SavedFile(Path.GetRelativePath(root, file.FullName), File.ReadAllBytes(file.FullName), file.UnixFileMode));
        return new([.. folders], [.. files], time);
    }

    /// <summary>Replaces all files of a checkout with the saved files.</summary>
    public void WriteTo(string root)
    {
        foreach (var folder in Directory.GetDirectories(root)) Testing.Folders.Delete(folder);
        foreach (var file in Directory.GetFiles(root, "*", SkipLinksOptions)) File.Delete(file);

        foreach (var folder in Folders) Directory.CreateDirectory(Path.Combine(root, folder));
        foreach (var file in Files)
        {
            var path = Path.Combine(root, file.Name);
            File.WriteAllBytes(path, file.Content);
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, file.Mode);
        }
    }

    internal sealed record SavedFile(string Name, byte[] Content, UnixFileMode Mode);
}
