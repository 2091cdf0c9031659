using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorum.Base.Input.Values;

/// <summary>Parses values with units as Elasticsearch does. Each method returns null for a value that Elasticsearch rejects.</summary>
internal static partial class EsValue
{
    private const string SizePrefixes = "kmgtp";

    /// <summary>Parses a time span. A negative result means that the setting is disabled.</summary>
    public static double? Milliseconds(string text)
    {
        var trimmed = text.Trim();
        if (Unitless().IsMatch(trimmed)) return Number(trimmed);

        // An upper-case M could mean months, so Elasticsearch refuses it.
        var span = TimeSpanPattern().Match(trimmed.ToLowerInvariant());
        if (!span.Success || (span.Groups[2].Value == "m" && !text.EndsWith('m'))) return null;

        return Number(span.Groups[1].Value) * span.Groups[2].Value switch
        {
            "d" => 86_400_000,
            "h" => 3_600_000,
            "m" => 60_000,
            "s" => 1_000,
            "ms" => 1,
            "micros" => 1e-3,
            _ => 1e-6,
        };
    }

    /// <summary>Parses a byte size. A negative result means that the setting is disabled.</summary>
    public static double? Bytes(string text)
    {
        var trimmed = text.Trim().ToLowerInvariant();
        if (trimmed is "0" or "-1" or "-1b") return Number(trimmed.TrimEnd('b'));

        var size = Size().Match(trimmed);
        if (!size.Success) return null;

        var prefix = size.Groups["prefix"];
        var power = prefix.Success ? SizePrefixes.IndexOf(prefix.Value, StringComparison.Ordinal) + 1 : 0;
        var bytes = Number(size.Groups["number"].Value) * Math.Pow(1024, power);
        return bytes <= long.MaxValue ? bytes : null;
    }

    /// <summary>Parses a percentage from <c>0%</c> to <c>100%</c>.</summary>
    public static double? Percent(string text)
    {
        var percent = text.EndsWith('%') ? Number(text[..^1]) : null;
        return percent is >= 0 and <= 100 ? percent : null;
    }

    /// <summary>
    /// Parses a percentage or a ratio: both <c>85%</c> and <c>0.85</c> give 85. Returns null for <c>0</c>, which Elasticsearch reads as
    /// zero bytes.
    /// </summary>
    public static double? PercentOrRatio(string text)
    {
        var ratio = text == "0" ? null : Number(text);
        return ratio is >= 0 and <= 1 ? ratio * 100 : Percent(text);
    }

    public static double? Number(string text)
    {
        var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number);
        return isNumber && double.IsFinite(number) ? number : null;
    }

    public static double? Integer(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var integer) ? integer : null;

    [GeneratedRegex(@"\A(0+|-0*1)\z")]
    private static partial Regex Unitless();

    [GeneratedRegex(@"\A(\+?[0-9]{1,18}|-1) *(d|h|m|s|ms|micros|nanos)\z")]
    private static partial Regex TimeSpanPattern();

    [GeneratedRegex(@"\A\+?((?<number>[0-9]+) *b|(?<number>[0-9.]+(e[0-9]+)?) *(?<prefix>[kmgtp])b?)\z")]
    private static partial Regex Size();
}
