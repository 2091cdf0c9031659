using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorum.Snapshots.Restore;

/// <summary>Reads a time as ISO 8601, git, PostgreSQL, mail, a web server's log or <c>date -u</c> writes it.</summary>
internal static partial class PastedTime
{
    private static readonly string[] Forms =
    [
        .. from separator in (string[])["'T'", " "]
           from time in (string[])["HH:mm", "HH:mm:ss.FFFFFFF"]
           from offset in (string[])["zzz", "zz"]
           select $"yyyy-MM-dd{separator}{time}{offset}",
        "ddd MMM d HH:mm:ss yyyy zzz", "ddd, d MMM yyyy HH:mm:ss zzz", "dd/MMM/yyyy:HH:mm:ss zzz", "ddd MMM d HH:mm:ss zzz yyyy",
    ];

    /// <summary>
    /// Returns null for a time without an offset, because an hour's difference can choose a snapshot that has the mistake.
    /// A name such as CST is not enough, because it stands for several zones.
    /// </summary>
    public static DateTimeOffset? Parse(string text)
    {
        var withOffset = Utc().Replace(text.Trim('[', ']'), "+00:00");
        var plain = Fraction().Replace(withOffset, ".$1");
        var isTime = DateTimeOffset.TryParseExact(plain, Forms, CultureInfo.InvariantCulture, DateTimeStyles.AllowWhiteSpaces, out var at);
        return isTime ? at : null;
    }

    [GeneratedRegex("UTC|GMT|Z")]
    private static partial Regex Utc();

    // .NET reads at most seven digits, and only after a point.
    [GeneratedRegex("[.,]([0-9]{1,7})[0-9]*")]
    private static partial Regex Fraction();
}
