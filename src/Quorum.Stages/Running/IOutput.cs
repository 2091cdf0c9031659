using Quorum.Foundation;
using Spectre.Console;

namespace Quorum.Running;

/// <summary>The one way in which a command tells a person something: as progress, as a line, or as data.</summary>
internal interface IOutput : IProgress<StageProgress>
{
    /// <summary>The standard output with a layout, for a command that draws tables.</summary>
    IAnsiConsole Screen { get; }

    /// <summary>Shows a line to a person at once. It never goes into a command's data.</summary>
    void Say(string line);

    /// <summary>Prints data on the standard output. Long lines are not wrapped.</summary>
    void Print(string line);

    /// <summary>Returns the person's answer, or null when nobody can be asked.</summary>
    string? Ask(string question);
}
