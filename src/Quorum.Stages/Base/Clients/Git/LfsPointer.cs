using System.Text.RegularExpressions;

namespace Quorum.Base.Clients.Git;

/// <summary>Recognises the small text that Git LFS commits in place of a file.</summary>
internal static partial class LfsPointer
{
    private const int MinBytes = 100, MaxBytes = 1024;

    /// <returns>The SHA-256 of the real content, or null if the file is not a pointer.</returns>
    public static string? HashIn(string path)
    {
        if (new FileInfo(path) is not { Exists: true, Length: >= MinBytes and <= MaxBytes }) return null;

        var pointer = Pointer().Match(File.ReadAllText(path));
        return pointer.Success ? pointer.Groups["hash"].Value : null;
    }

    [GeneratedRegex(@"\Aversion https://git-lfs\.github\.com/spec/v1\r?\n(ext-.*\n)*oid sha256:(?<hash>[0-9a-f]{64})\r?\nsize [0-9]+")]
    private static partial Regex Pointer();
}
