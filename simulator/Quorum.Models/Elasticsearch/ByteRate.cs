using System.Globalization;

namespace Quorum.Models.Elasticsearch;

/// <summary>Parses a bytes-per-second limit, such as <c>40mb</c>.</summary>
internal static class ByteRate
{
    private const string Units = "bkmgtp";

    /// <returns>The limit in bytes per second, or null if the setting is missing or invalid. A setting of zero or less means
    /// unlimited.</returns>
    public static long? Parse(string? text)
    {
        if (text is null) return null;

        var lower = text.Trim().ToLowerInvariant();
        var digits = lower.TrimEnd([.. Units]);
        if (!double.TryParse(digits, CultureInfo.InvariantCulture, out var number)) return null;

        var power = digits.Length < lower.Length ? Units.IndexOf(lower[digits.Length]) : 0;
        return number > 0 ? Math.Max(1, (long)(number * Math.Pow(1024, power))) : long.MaxValue;
    }
}
