using Quorum.Foundation;
using Spectre.Console;

namespace Quorum.Base.Running;

/// <summary>The only output channel of a command. It carries progress, messages and data.</summary>
internal interface IOutput : IProgress<StageProgress>
{
    /// <summary>The standard output as a Spectre.Console console, for a command that draws tables.</summary>
    IAnsiConsole Stdout { get; }

    /// <summary>Whether the reader wants all details, as with <c>--verbosity verbose</c>.</summary>
    bool IsVerbose { get; }

    /// <summary>Whether a person is watching: both the input and the output are a terminal.</summary>
    bool IsAtATerminal { get; }

    /// <summary>Shows a message to the user immediately, separate from the command's data output.</summary>
    void Say(string line);

    /// <summary>Prints data on the standard output. Long lines are not wrapped.</summary>
    void Print(string line);

    /// <summary>Prompts the user and returns the reply, or null if the run is not interactive.</summary>
    string? Ask(string question);
}
