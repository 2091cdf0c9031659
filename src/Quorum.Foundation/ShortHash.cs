using System.Security.Cryptography;
using System.Text;

namespace Quorum.Foundation;

/// <summary>A short hash for detecting changed content. It is used where storage space is limited.</summary>
internal static class ShortHash
{
    private const int Bytes = 8;

    public static string Of(params IEnumerable<string> lines) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))).AsSpan(0, Bytes));
}
