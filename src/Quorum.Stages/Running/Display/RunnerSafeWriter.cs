using System.Text;

namespace Quorum.Running.Display;

/// <summary>
/// Keeps text from becoming a command of GitHub's runner, which obeys <c>::</c> at the start of a line and <c>##[</c>
/// anywhere. The last character of either is written as JSON escapes it, so that JSON keeps its meaning.
/// </summary>
/// <remarks>
/// An intended command passes, if it is one call of <see cref="WriteLine(string)"/> with just that line.
/// </remarks>
internal sealed class RunnerSafeWriter(TextWriter inner) : TextWriter
{
    /// <summary>Counts the characters of the present line after its indentation.</summary>
    private long _length;
    private char _last;
    private char _beforeLast;

    public override Encoding Encoding => inner.Encoding;

    public static TextWriter InActions(TextWriter console) =>
        Environment.GetEnvironmentVariable("GITHUB_ACTIONS") == "true" ? new RunnerSafeWriter(console) : console;

    public override void Write(char value) => Write($"{value}");

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value)
    {
        var safe = new StringBuilder();
        foreach (var character in value ?? "")
        {
            if (CompletesCommandMarker(character)) safe.Append($"\\u{(int)character:x4}");
            else safe.Append(character);

            Remember(character);
        }
        inner.Write(safe.ToString());
    }

    public override void WriteLine(string? value)
    {
        var startsWithMarker = value is [':', ':', ..] or ['#', '#', '[', ..];
        var isCommand = startsWithMarker && !value.AsSpan().ContainsAny('\n', '\r');
        if (isCommand && _length == 0) inner.WriteLine(value);
        else Write(value + NewLine);
    }

    public override void Flush() => inner.Flush();

    private bool CompletesCommandMarker(char character) => character switch
    {
        ':' => _length == 1 && _last == ':',
        '[' => _beforeLast == '#' && _last == '#',
        _ => false,
    };

    private void Remember(char character)
    {
        var endsLine = character is '\n' or '\r';
        var isIndentation = _length == 0 && char.IsWhiteSpace(character);
        _length = endsLine || isIndentation ? 0 : _length + 1;
        _beforeLast = _last;
        _last = character;
    }
}
