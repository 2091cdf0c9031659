using System.Security.Cryptography;
using System.Text;
using Quorum.Base.Clients.Registry;

namespace Quorum.Features.Images.Content;

/// <summary>
/// Computes the image's tag from everything that determines its content, so that unchanged input needs no build and no push. Labels such as
/// the commit are left out on purpose: otherwise every commit would mean another image and another roll.
/// </summary>
internal static class ContentTag
{
    /// <summary>
    /// Not <c>sha256-</c>: tags with that prefix stay mutable for referrers (signatures, SBOM), and this tag must be immutable.
    /// </summary>
    public const string Prefix = LifecyclePolicy.ContentPrefix;

    // Increase this when the encoding changes, so that old and new tags never match.
    private const string Scheme = "quorum-content-tag-1";

    /// <param name="baseDigest">Digest of the base image, or null when the lock file documents that it has none.</param>
    /// <param name="platform">E.g. <c>linux/amd64</c>.</param>
    /// <param name="packed">True when the context is packed, not built: such an image cannot run and needs a tag of its own.</param>
    /// <returns><c>quorum-</c> and 64 hexadecimal digits.</returns>
    public static string Compute(
        BuildContext context,
        IReadOnlyDictionary<string, string> buildArguments,
        string? baseDigest,
        string platform,
        bool packed = false)
    {
        using var content = new MemoryStream();
        using var writer = new BinaryWriter(content);
        Add(Scheme);
        Add(packed ? "Packed" : "Docker");
        Add(platform);
        Add(baseDigest ?? "");
        AddBytes(context.Dockerfile);
        writer.Write(buildArguments.Count);
        foreach (var (name, value) in buildArguments.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            Add(name);
            Add(value);
        }

        writer.Write(context.Entries.Count);
        foreach (var entry in context.Entries)
        {
            Add($"{entry.Kind}");
            Add(entry.Path);
            Add($"0{Convert.ToString((int)entry.Mode, 8)}");
            Add(entry.Target);
            AddBytes(entry.Sha256);
        }

        return Prefix + Convert.ToHexStringLower(SHA256.HashData(content.ToArray()));

        void Add(string text) => AddBytes(Encoding.UTF8.GetBytes(text));

        // The length comes first: otherwise ("ab", "c") and ("a", "bc") would have the same hash.
        void AddBytes(byte[] bytes)
        {
            writer.Write(bytes.Length);
            writer.Write(bytes);
        }
    }
}
