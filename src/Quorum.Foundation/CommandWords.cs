using System.Globalization;
using System.Runtime.CompilerServices;

namespace Quorum.Foundation;

/// <summary>
/// Splits an interpolated string such as <c>$"git mv {from} {to}"</c> into the words of a command. Only the literal spaces separate words,
/// so an inserted value always stays within one argument.
/// </summary>
[InterpolatedStringHandler]
internal sealed class CommandWords
{
    private readonly List<string> _words = [""];

    /// <summary>The compiler calls this for an interpolated string, and then appends its parts.</summary>
    public CommandWords(int literalLength, int formattedCount)
    {
    }

    public void AppendLiteral(string text)
    {
        var words = text.Split(' ');
        _words[^1] += words[0];
        _words.AddRange(words[1..]);
    }

    public void AppendFormatted(object? value) => _words[^1] += Convert.ToString(value, CultureInfo.InvariantCulture);

    public List<string> ToList() => [.. _words];
}
