namespace Quorum.Foundation;

/// <summary>Whether the commands that a run suggests repeat an option that was on its command line.</summary>
internal enum Carry
{
    /// <summary>The option is meant for one run.</summary>
    Never,

    /// <summary>Without the option, a command would go to another cluster, or not reach this one.</summary>
    Address,

    /// <summary>Without the option, a command that applies the settings would undo what this run asked for.</summary>
    Shape,
}
