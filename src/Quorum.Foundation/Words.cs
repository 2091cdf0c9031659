using System.Globalization;

namespace Quorum.Foundation;

/// <summary>Writes numbers, sizes and lists the same way in every message.</summary>
internal static class Words
{
    /// <summary>Formats a number with a singular or plural noun, such as <c>1 slot</c> or <c>4 slots</c>.</summary>
    /// <param name="plural">The plural, if it is not formed by adding an s.</param>
    public static string Count(long number, string singular, string? plural = null) =>
        number == 1 ? $"1 {singular}" : $"{number} {plural ?? singular + "s"}";

    /// <summary>Joins names with commas, and shortens a long list, as in <c>a, b and 3 more</c>.</summary>
    /// <param name="max">The maximum number of names to show.</param>
    /// <param name="none">The text to return for an empty list.</param>
    public static string List(IEnumerable<string> names, int max = int.MaxValue, string none = "")
    {
        var all = names.ToList();
        if (all.Count == 0) return none;

        var shown = string.Join(", ", all.Take(max));
        return all.Count > max ? $"{shown} and {all.Count - max} more" : shown;
    }

    /// <summary>Lists names of which there can be thousands, such as those of indices.</summary>
    public static string ShortList(IEnumerable<string> names) => List(names.Distinct(), max: 8, none: "none");

    /// <summary>Shortens a long text between two characters. Half of an emoji is not valid text, and cannot be written to a file.</summary>
    /// <param name="maxLength">The maximum length of the part that is kept, in UTF-16 code units.</param>
    /// <param name="mark">Is appended if something was cut off.</param>
    public static string Cut(string text, int maxLength, string mark = "…")
    {
        if (text.Length <= maxLength) return text;

        var length = 0;
        for (var end = 0; end <= maxLength; end += StringInfo.GetNextTextElementLength(text, end)) length = end;
        return text[..length] + mark;
    }

    /// <summary>Spells out line breaks and control characters, so that a name cannot pose as another entry of a list.</summary>
    public static string OneLine(string text) =>
        string.Concat(text.Select(each => char.IsControl(each) || each is '\u2028' or '\u2029' ? CodePoint(each) : $"{each}"));

    /// <summary>Spells a character as its Unicode number, such as <c>&lt;U+00A0&gt;</c>.</summary>
    public static string CodePoint(char character) => $"<U+{(int)character:X4}>";

    /// <summary>Returns whether a character would be lost, or would end the line, when the user copies it from a terminal.</summary>
    public static bool IsUnprintable(char character) => character != ' '
        && (char.IsControl(character) || char.IsWhiteSpace(character) || char.GetUnicodeCategory(character) == UnicodeCategory.Format);

    /// <summary>Formats a rounded duration, such as a timeout. For a measured duration, use <see cref="Durations.Text"/>.</summary>
    public static string RoundedDuration(TimeSpan time) => time.TotalMinutes switch
    {
        < 2 => $"{time.TotalSeconds:0} s",
        < 120 => $"{time.TotalMinutes:0} min",
        _ => $"{time.TotalHours:0.#} h",
    };

    /// <summary>Like <see cref="RoundedDuration"/>, for an estimate that may be too large for a <see cref="TimeSpan"/>.</summary>
    public static string RoundedSeconds(double seconds) => RoundedDuration(TimeSpan.FromSeconds(Math.Min(seconds, int.MaxValue)));

    public static string Size(double bytes) => bytes switch
    {
        < 1 << 20 => $"{bytes / (1 << 10):0} KiB",
        < 1 << 30 => $"{bytes / (1 << 20):0} MiB",
        _ => $"{bytes / (1 << 30):0.#} GiB",
    };
}
