using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace Quorum.Base.Input.Settings;

/// <summary>
/// Names as the value of one option, such as <c>books+logs-*</c>. The name of an index may have a plus sign or a semicolon, but never a
/// backslash, so a backslash marks such a sign as part of the name: <c>c\+\+docs</c>.
/// </summary>
internal static partial class JoinedNames
{
    public static string Join(params IEnumerable<string> names) =>
        string.Join('+', names.Select(name => name.Replace("+", @"\+").Replace(";", @"\;")));

    /// <summary>Reverses <see cref="Join"/>. For a list in any form that people type, use <see cref="TypedText.SplitList"/>.</summary>
    /// <returns>Null for an option that is not set.</returns>
    [return: NotNullIfNotNull(nameof(text))]
    public static string[]? Split(string? text) =>
        text is null ? null : [.. Separator().Split(text).Select(name => name.Replace(@"\+", "+").Replace(@"\;", ";"))];

    [GeneratedRegex(@"(?<!\\)\+")]
    private static partial Regex Separator();
}
