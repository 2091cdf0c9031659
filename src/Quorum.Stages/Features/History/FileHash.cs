using System.Security.Cryptography;
using System.Text;
using Quorum.Base.Cluster.Deployments;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;

namespace Quorum.Features.History;

/// <summary>Hashes a file without its blank lines and comment lines, so that editing a comment does not count as a change.</summary>
internal static class FileHash
{
    public static string Of(string path, FileContent content)
    {
        if (CommentMarkOf(path) is not { } commentMark) return Manifest.Hash(content.Digest);

        // Read the file as text, so that comment lines can be skipped. Latin-1 decodes any byte without loss, so the file's real encoding
        // does not matter.
        using var reader = new StreamReader(content.WithoutBom().Open(), Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        while (reader.ReadLine() is { } line)
        {
            if (path == PluginList.FileName) line = line.Split(" #")[0].Trim();
            if (IsSignificant(line.TrimStart(), commentMark)) hash.AppendData(Encoding.Latin1.GetBytes($"{line}\n"));
        }

        return Manifest.Hash(Convert.ToHexString(hash.GetCurrentHash()));
    }

    private static bool IsSignificant(string line, string commentMark) =>
        line is ['#', '!', ..] || (line.Length > 0 && !line.StartsWith(commentMark, StringComparison.Ordinal));

    private static string? CommentMarkOf(string path) => Path.GetExtension(path) switch
    {
        _ when path == BuildContext.DockerfileName => "#",
        ".options" or ".properties" or ".txt" or ".yml" or ".yaml" or ".sh" or ".conf" => "#",
        ".cs" or ".java" or ".policy" => "//",
        _ => null,
    };
}
