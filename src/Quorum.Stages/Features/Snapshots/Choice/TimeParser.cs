using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>Parses a time in the formats of ISO 8601, git, PostgreSQL, email, web server logs and <c>date -u</c>.</summary>
internal static partial class TimeParser
{
    private static readonly string[] Formats =
    [
        .. from separator in (string[])["'T'", " "]
           from time in (string[])["HH:mm", "HH:mm:ss.FFFFFFF"]
           from offset in (string[])["zzz", "zz"]
           select $"yyyy-MM-dd{separator}{time}{offset}",
        "ddd MMM d HH:mm:ss yyyy zzz", "ddd, d MMM yyyy HH:mm:ss zzz", "dd/MMM/yyyy:HH:mm:ss zzz", "ddd MMM d HH:mm:ss zzz yyyy",
    ];

    /// <summary>
    /// Parses a time, or returns null if it has no UTC offset. A guessed offset could select a snapshot that was taken after the data was
    /// damaged. Time zone abbreviations such as CST are ambiguous and are not accepted.
    /// </summary>
    public static DateTimeOffset? Parse(string text)
    {
        var withOffset = UtcSuffixPattern().Replace(text.Trim('[', ']'), "+00:00");
        var normalized = FractionPattern().Replace(withOffset, ".$1");
        var isTime =
            DateTimeOffset.TryParseExact(normalized, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AllowWhiteSpaces, out var time);
        return isTime ? time : null;
    }

    [GeneratedRegex("UTC|GMT|Z")]
    private static partial Regex UtcSuffixPattern();

    // .NET parses at most seven fractional digits, and does not accept a decimal comma.
    [GeneratedRegex("[.,]([0-9]{1,7})[0-9]*")]
    private static partial Regex FractionPattern();
}
