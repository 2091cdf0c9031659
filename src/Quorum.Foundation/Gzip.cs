using System.IO.Compression;

namespace Quorum.Foundation;

internal static class Gzip
{
    public static byte[] Compress(byte[] bytes, CompressionLevel level)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, level)) gzip.Write(bytes);
        return packed.ToArray();
    }

    /// <summary>Compresses as far as possible, and returns the result in base64, for a place that takes only a short text.</summary>
    public static string Pack(byte[] bytes) => Convert.ToBase64String(Compress(bytes, CompressionLevel.SmallestSize));
}
