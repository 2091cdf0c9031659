using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>
/// Verifies passwords against the hashes in the file realm's <c>users</c> file. Only PBKDF2 hashes are modelled, in the format that
/// Elasticsearch 7.17 accepts.
/// </summary>
internal static partial class FileRealm
{
    private const int KeyBytes = 32;

    public static bool Matches(string hash, string password) =>
        Pbkdf2HashPattern().Match(hash) is { Success: true, Groups: var parts }
        && parts["key"].Value == Convert.ToBase64String(Rfc2898DeriveBytes.Pbkdf2(
            password, Convert.FromBase64String(parts["salt"].Value), int.Parse(parts["rounds"].Value, CultureInfo.InvariantCulture),
            HashAlgorithmName.SHA512, KeyBytes));

    [GeneratedRegex(@"^\{PBKDF2\}(?<rounds>1000|[15]0000|[15]00000|1000000)\$(?<salt>[A-Za-z0-9+/]{43}=)\$(?<key>[A-Za-z0-9+/]{43}=)\z")]
    private static partial Regex Pbkdf2HashPattern();
}
