using Quorum.Settings;

namespace Quorum.Inspection;

/// <summary>Writes the files under <c>.nuke/temp</c> that the user's own tools need while a port is forwarded.</summary>
internal static class TempFiles
{
    public static string PathOf(QuorumSettings settings, string name)
    {
        var folder = Directory.CreateDirectory(Path.Combine(settings.Root, ".nuke", "temp"));
        return Path.Combine(folder.FullName, $"{settings.ClusterName}-{name}");
    }

    /// <summary>Writes a file that only this user may read, and returns its path.</summary>
    public static async Task<string> WriteSecretAsync(
        QuorumSettings settings, string name, string text, CancellationToken cancellation)
    {
        var file = PathOf(settings, name);
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

        // Delete any existing file first, because overwriting it would keep its old permissions.
        File.Delete(file);
        await using var writer = new StreamWriter(new FileStream(file, options));
        await writer.WriteAsync(text.AsMemory(), cancellation);
        return file;
    }
}
