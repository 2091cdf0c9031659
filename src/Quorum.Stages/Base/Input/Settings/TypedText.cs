using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>Cleans up and matches the names and values that users type or paste.</summary>
internal static partial class TypedText
{
    private const int MaxTypos = 2;

    /// <summary>
    /// Returns the error for a value that is not one of the choices. The error suggests a choice that differs by at most two characters.
    /// </summary>
    public static InputProblem OneOf(string parameter, string value, IReadOnlyList<string> choices) =>
        new(parameter, value, $"expected one of {Words.List(choices)}")
        {
            Instead = value.Length == 0 ? null : Nearest(value, choices),
        };

    /// <summary>
    /// Returns the known name that the user probably meant to type. Returns null if no name is similar, or if there is a tie.
    /// </summary>
    internal static string? Nearest(string name, IEnumerable<string> known)
    {
        var closest = AllNearest(name, known);
        return closest.Length == 1 ? closest[0] : null;
    }

    internal static string[] AllNearest(string name, IEnumerable<string> known)
    {
        var byTypos = known.GroupBy(each => Distance(Normalize(each), Normalize(name)));
        var closest = byTypos.MinBy(names => names.Key);
        if (closest is null || closest.Key > MaxTypos) return [];

        return [.. closest];
    }

    /// <summary>Returns the known name that differs from the text only in case, or else the text.</summary>
    internal static string KnownSpelling(string text, IEnumerable<string>? known) =>
        known?.FirstOrDefault(name => name.Equals(text, StringComparison.OrdinalIgnoreCase)) ?? text;

    /// <summary>Normalizes an option name for comparison, so that <c>--dry-run</c> equals <c>DryRun</c>.</summary>
    internal static string Normalize(string name) => name.Replace("-", "", StringComparison.Ordinal).ToLowerInvariant();

    /// <summary>Trims the spaces, line ends and invisible characters that come along when text is copied.</summary>
    internal static string Trim(string text) => text.Trim([' ', .. text.Distinct().Where(IsInvisible)]);

    /// <summary>Splits a list of names at plus signs, commas, semicolons and spaces.</summary>
    internal static string[] SplitList(string text) =>
        [.. JoinedNames.Split(OtherSeparator().Replace(text, "+")).Select(Trim).Where(item => item.Length > 0)];

    /// <returns>The Boolean value, or null if the text is not a known spelling of true or false.</returns>
    internal static bool? ParseBoolean(string text) => text.ToLowerInvariant() switch
    {
        "true" or "yes" or "on" or "1" => true,
        "false" or "no" or "off" or "0" => false,
        _ => null,
    };

    /// <summary>
    /// Returns true for a hyphen, and for the typographic dashes that word processors and chat programs substitute for it.
    /// </summary>
    internal static bool IsDash(char ch) =>
        ch == '\u2212' || char.GetUnicodeCategory(ch) == UnicodeCategory.DashPunctuation;

    private static bool IsInvisible(char ch) =>
        char.IsWhiteSpace(ch) || char.GetUnicodeCategory(ch) == UnicodeCategory.Format;

    private static int Distance(string a, string b) =>
        Math.Abs(a.Length - b.Length) > MaxTypos ? int.MaxValue : Spelling.Distance(a, b);

    [GeneratedRegex(@"[,\s]|(?<!\\);")]
    private static partial Regex OtherSeparator();
}
