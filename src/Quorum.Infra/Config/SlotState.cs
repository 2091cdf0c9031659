namespace Quorum.Infra.Config;

internal enum SlotState
{
    Declared,

    /// <summary>The slot is no longer declared, but it stays unchanged until it is empty.</summary>
    Leaving,

    /// <summary>The slot has been removed, and only its volume remains.</summary>
    Removed,
}
