using System.Security.Cryptography;
using System.Text;

namespace Quorum.Foundation;

/// <summary>Tells two contents apart in a record that has little room.</summary>
internal static class ShortHash
{
    private const int Bytes = 8;

    public static string Of(params IEnumerable<string> lines) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))).AsSpan(0, Bytes));
}
