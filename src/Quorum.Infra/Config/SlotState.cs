namespace Quorum.Infra.Config;

internal enum SlotState
{
    Declared,

    /// <summary>The slot was removed from the configuration, but is kept unchanged until its shards have moved away.</summary>
    Leaving,

    /// <summary>The slot has been removed, and only its volume remains.</summary>
    Removed,
}
