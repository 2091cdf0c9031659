namespace Quorum.Foundation;

/// <summary>Specifies whether an option from this run's command line is repeated in the commands that Quorum suggests.</summary>
internal enum Carry
{
    /// <summary>The option applies to one run only, and is never repeated.</summary>
    Never,

    /// <summary>The option is needed to select or reach the cluster.</summary>
    Address,

    /// <summary>The option changes the cluster's configuration. A later deployment without it would undo that change.</summary>
    Shape,
}
