using System.Text.RegularExpressions;

namespace Quorum.Foundation;

/// <summary>
/// Masks the parts of a user's input that no message may repeat: a request's body and query, a password after a user's name, and a boot
/// script. They are recognised by their place, because no pattern can recognise a document.
/// </summary>
internal static partial class PrivateText
{
    /// <param name="parameter">The name of the parameter that has this value, such as <c>CurlBody</c>.</param>
    public static string Masked(string parameter, string value) => parameter switch
    {
        "CurlBody" => value is ['@', ..] or InputProblem.Secret ? value : Redaction.Mark,
        "CurlPath" => MaskedAfter('?', value),
        "CurlAs" or "ConnectAs" => MaskedAfter(':', value),
        _ => BootScript().Replace(value, Redaction.Mark),
    };

    private static string MaskedAfter(char separator, string value) =>
        value.Split(separator, 2) is [var start, _] ? $"{start}{separator}{Redaction.Mark}" : value;

    // A value in parentheses is one of Quorum's own placeholders, such as "(not shown)".
    [GeneratedRegex(@"(?<=boot-?commands=)(?!\().+", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex BootScript();
}
