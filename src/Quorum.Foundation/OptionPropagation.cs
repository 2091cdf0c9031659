namespace Quorum.Foundation;

/// <summary>Specifies whether an option from this run's command line is repeated in the commands that Quorum suggests.</summary>
internal enum OptionPropagation
{
    /// <summary>Quorum leaves this kind of command-line option out of the follow-up commands that it suggests.</summary>
    Never,

    /// <summary>
    /// This kind of command-line option selects the cluster or the connection to it. Quorum copies it into suggested follow-up commands, so
    /// that they reach the same cluster.
    /// </summary>
    Connection,

    /// <summary>The option changes the cluster's configuration. A later deployment without it would undo that change.</summary>
    Configuration,
}
