using System.Buffers.Binary;

namespace Quorum.Models.Elasticsearch;

/// <summary>Ids in the shape of Elasticsearch's: 16 bytes as 22 characters of URL-safe base 64.</summary>
internal static class Identifiers
{
    public static string Base64Url(ulong high, ulong low)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, high);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], low);
        return System.Buffers.Text.Base64Url.EncodeToString(bytes);
    }

    /// <summary>The text of an allocation id, which the model counts as a number.</summary>
    public static string Allocation(long id)
    {
        var mixed = unchecked((ulong)id * 0x9E3779B97F4A7C15UL);
        return Base64Url(mixed ^ (mixed >> 31), (ulong)id);
    }
}
