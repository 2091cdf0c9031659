using Quorum.Foundation;

namespace Quorum.Base.Running.Display;

/// <summary>Splits a message into its prose and its commands, for the console and the reports.</summary>
internal static class MessageParts
{
    public static IEnumerable<MessagePart> Of(string message)
    {
        var proseStart = 0;
        for (var position = 0; position < message.Length; position++)
        {
            if (position < proseStart || CommandAt(message, position) is not { } command) continue;

            if (position > proseStart) yield return new(message[proseStart..position]);
            yield return command;
            proseStart = position + command.Text.Length;
        }

        if (proseStart < message.Length) yield return new(message[proseStart..]);
    }

    /// <summary>Returns the message with its commands in the syntax of the user's shell.</summary>
    public static string ForCurrentShell(string message) =>
        ShellSyntax.Current == ShellSyntax.Posix ? message : string.Concat(Of(message).Select(part => part.Printed));

    private static MessagePart? CommandAt(string message, int position)
    {
        var startsAWord = position == 0 || message[position - 1] is ' ' or '\n' or '(' or '`';
        if (!startsAWord) return null;

        return Invocation.Current?.SuggestedCommands.FindAtStartOf(message.AsSpan(position))
            ?? NextCommand.ParseCommandAt(message, position);
    }
}
