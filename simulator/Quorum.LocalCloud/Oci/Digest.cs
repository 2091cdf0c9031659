using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Quorum.LocalCloud.Oci;

/// <summary>Content digests, <c>sha256:&lt;64 lower-case hex&gt;</c>: the one algorithm ECR takes.</summary>
internal static partial class Digest
{
    private const string Prefix = "sha256:";

    public static string Of(ReadOnlySpan<byte> content) => OfHash(SHA256.HashData(content));

    public static string OfHash(byte[] hash) => Prefix + Convert.ToHexStringLower(hash);

    public static bool IsOne([NotNullWhen(true)] string? text) => text is not null && Form.IsMatch(text);

    /// <returns>The same text.</returns>
    /// <exception cref="OciException">DIGEST_INVALID.</exception>
    public static string Require(string text) => IsOne(text)
        ? text
        : throw new OciException(400, "DIGEST_INVALID", $"'{text}' is not a digest of the form sha256:<64 hexadecimal digits>.");

    public static string Hex(string digest) => digest[Prefix.Length..];

    [GeneratedRegex(@"^sha256:[0-9a-f]{64}\z")]
    private static partial Regex Form { get; }
}
