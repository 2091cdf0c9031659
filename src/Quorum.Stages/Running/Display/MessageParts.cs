using Quorum.Foundation;
using Quorum.Reporting;

namespace Quorum.Running.Display;

/// <summary>Splits a message into its prose and its commands, for the console and the reports.</summary>
internal static class MessageParts
{
    public static IEnumerable<MessagePart> Of(string message)
    {
        var proseStart = 0;
        for (var at = 0; at < message.Length; at++)
        {
            if (at < proseStart || CommandAt(message, at) is not { } command) continue;

            if (at > proseStart) yield return new(message[proseStart..at]);
            yield return command;
            proseStart = at + command.Text.Length;
        }

        if (proseStart < message.Length) yield return new(message[proseStart..]);
    }

    /// <summary>Returns the message with its commands in the syntax of the user's shell.</summary>
    public static string Printed(string message) =>
        ShellSyntax.OfThisRun == ShellSyntax.Posix ? message : string.Concat(Of(message).Select(part => part.Printed));

    private static MessagePart? CommandAt(string message, int at)
    {
        var startsAWord = at == 0 || message[at - 1] is ' ' or '\n' or '(' or '`';
        if (!startsAWord) return null;

        return Invocation.Current?.SuggestedCommands.AtStartOf(message.AsSpan(at)) ?? NextCommand.WrittenAt(message, at);
    }
}
