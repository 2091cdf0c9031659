namespace Quorum.Foundation;

/// <summary>
/// The commands that a run has put into its messages. Public types such as <see cref="StageOutcome"/> carry a message as a plain string, so
/// the printer gets each command back from here, by its exact text.
/// </summary>
internal sealed class SuggestedCommands
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, ShellCommand> _byText = new(StringComparer.Ordinal);
    private readonly SortedSet<int> _lengths = [];

    public void Add(string text, ShellCommand command)
    {
        lock (_lock)
        {
            _byText[text] = command;
            _lengths.Add(text.Length);
        }
    }

    /// <summary>Returns the longest command with which a text starts, or null if there is none.</summary>
    public MessagePart? FindAtStartOf(ReadOnlySpan<char> text)
    {
        lock (_lock)
        {
            var commands = _byText.GetAlternateLookup<ReadOnlySpan<char>>();
            foreach (var length in _lengths.Reverse())
            {
                if (length > text.Length || ContinuesACommand(text[length..])) continue;
                if (commands.TryGetValue(text[..length], out var found, out var command)) return new(found, command);
            }

            return null;
        }
    }

    // A team's own text can have a longer command that begins like one of ours.
    private static bool ContinuesACommand(ReadOnlySpan<char> rest) =>
        rest is [' ', '-', '-', ..] || (rest is [var next, ..] && (char.IsLetterOrDigit(next) || next is '-' or '+' or '/'));
}

/// <summary>A part of a message: either prose, or one command.</summary>
/// <param name="Text">The part as it stands in the message.</param>
internal sealed record MessagePart(string Text, ShellCommand? Command = null)
{
    public bool IsCommand => Command is not null;

    /// <summary>The part as the user sees it.</summary>
    public string Printed => Command is null ? Text : ShellSyntax.Current.Write(Command);
}
