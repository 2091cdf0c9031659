namespace Pulumi.Automation.Commands.Exceptions;

public class CommandException : Exception
{
    internal CommandException(string result) : base(result) { }

    internal static CommandException Of(string result)
    {
        bool Says(string words) => result.Contains(words, StringComparison.Ordinal);
        if (Says("no stack named")) return new StackNotFoundException(result);
        return Says("Another update is currently in progress.") || Says("the stack is currently locked by")
            ? new ConcurrentUpdateException(result)
            : new CommandException(result);
    }
}

public sealed class StackNotFoundException : CommandException
{
    internal StackNotFoundException(string result) : base(result) { }
}

public sealed class ConcurrentUpdateException : CommandException
{
    internal ConcurrentUpdateException(string result) : base(result) { }
}
