using System.Globalization;
using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>Names and values as people type and paste them.</summary>
public static class TypedText
{
    private const int MostTypos = 2;

    /// <summary>A value that is none of the possible ones; the one that is meant is found where only a letter or two differ.</summary>
    public static InputProblem OneOf(string parameter, string value, IReadOnlyList<string> choices) =>
        new(parameter, value, $"expected one of {string.Join(", ", choices)}")
        {
            Instead = value.Length == 0 ? null : Nearest(value, choices),
        };

    /// <summary>The name with the fewest typos; null when none is close, or two are equally close.</summary>
    internal static string? Nearest(string name, IEnumerable<string> known) => Closest(name, known) is [var only] ? only : null;

    internal static string[] Closest(string name, IEnumerable<string> known) =>
        known.GroupBy(each => Distance(Plain(each), Plain(name))).MinBy(names => names.Key) is { Key: <= MostTypos } near ? [.. near] : [];

    /// <inheritdoc cref="Invocation.Bare"/>
    internal static string Plain(string name) => Invocation.Bare(name);

    /// <summary>Without the spaces, line ends and invisible characters that come along when text is copied.</summary>
    internal static string Trim(string text) =>
        text.Trim([' ', .. text.Distinct().Where(ch => char.IsWhiteSpace(ch) || char.GetUnicodeCategory(ch) == UnicodeCategory.Format)]);

    /// <summary>The names in a list, whether joined by plus signs, commas, semicolons or spaces.</summary>
    internal static string[] Items(string text) =>
        [.. text.Split(['+', ',', ';', .. text.Distinct().Where(char.IsWhiteSpace)]).Select(Trim).Where(item => item.Length > 0)];

    /// <returns>Null when the text says neither yes nor no.</returns>
    internal static bool? Truth(string text) => text.ToLowerInvariant() switch
    {
        "true" or "yes" or "on" or "1" => true,
        "false" or "no" or "off" or "0" => false,
        _ => null,
    };

    /// <summary>A hyphen, or what a word processor or a chat program makes of one.</summary>
    internal static bool IsDash(char ch) => ch == '\u2212' || char.GetUnicodeCategory(ch) == UnicodeCategory.DashPunctuation;

    private static int Distance(string a, string b) => Math.Abs(a.Length - b.Length) > MostTypos ? int.MaxValue : Spelling.Distance(a, b);
}
