using System.Text;
using Quorum.Foundation;

namespace Quorum.Base.Running.Display;

/// <summary>
/// Prevents output from being read as a GitHub workflow command. The runner acts on <c>::</c> at the start of a line and on <c>##[</c>
/// anywhere. The last character of each marker is written as a JSON escape, so JSON output keeps its meaning.
/// </summary>
/// <remarks>To send a workflow command on purpose, pass it as a single line to <see cref="WriteLine(string)"/>.</remarks>
internal sealed class RunnerSafeWriter(TextWriter inner) : TextWriter
{
    /// <summary>The number of characters in the current line, without its indentation.</summary>
    private long _lineLength;
    private char _last;
    private char _beforeLast;

    public override Encoding Encoding => inner.Encoding;

    public static TextWriter WrapIfInGitHubActions(TextWriter console) =>
        RunEnvironment.Get("GITHUB_ACTIONS") == "true" ? new RunnerSafeWriter(console) : console;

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
        if (isCommand && _lineLength == 0) inner.WriteLine(value);
        else Write(value + NewLine);
    }

    public override void Flush() => inner.Flush();

    private bool CompletesCommandMarker(char character) => character switch
    {
        ':' => _lineLength == 1 && _last == ':',
        '[' => _beforeLast == '#' && _last == '#',
        _ => false,
    };

    private void Remember(char character)
    {
        var endsLine = character is '\n' or '\r';
        var isIndentation = _lineLength == 0 && char.IsWhiteSpace(character);
        _lineLength = endsLine || isIndentation ? 0 : _lineLength + 1;
        _beforeLast = _last;
        _last = character;
    }
}
