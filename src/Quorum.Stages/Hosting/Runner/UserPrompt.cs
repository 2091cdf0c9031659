namespace Quorum.Hosting.Runner;

/// <summary>The means of asking the user a question.</summary>
/// <param name="Ask">Prints the question and returns the reply, or null if nobody can reply.</param>
/// <param name="IsAtATerminal">True if both the input and the output are a terminal.</param>
internal sealed record UserPrompt(Func<string, string?> Ask, bool IsAtATerminal)
{
    public static UserPrompt OfThisProcess => new(ReadReply, !Console.IsInputRedirected && !Console.IsOutputRedirected);

    private static string? ReadReply(string question)
    {
        if (Console.IsInputRedirected) return null;

        Console.Write(question);
        return Console.ReadLine();
    }
}
