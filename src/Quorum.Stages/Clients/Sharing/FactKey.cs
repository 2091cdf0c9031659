namespace Quorum.Clients.Sharing;

/// <summary>The category of a cached value, which determines what invalidates the value.</summary>
internal enum Topic
{
    /// <summary>The identity behind the run's credentials. Nothing invalidates it.</summary>
    Caller,

    /// <summary>One SSM parameter, or all parameters under a path. Writing a different parameter does not invalidate it.</summary>
    Parameter,

    /// <summary>An AWS resource, such as a service or an instance. Writing an SSM parameter does not invalidate it.</summary>
    Resource,

    /// <summary>A value that is derived from several reads. Every write invalidates it.</summary>
    Conclusion,

    /// <summary>
    /// The addresses and protocol for reaching the nodes. They stay cached between the polls of a roll, because the roll uses them only to
    /// connect. A change to an AWS resource invalidates them.
    /// </summary>
    Route,

    /// <summary>The Pulumi state, which takes seconds to export. It stays cached between polls and after Quorum's own API writes.</summary>
    Stack,
}

/// <summary>The key of a cached read. Reads with equal keys share one result.</summary>
/// <param name="Key">Must include everything that the result depends on, and must not include secrets.</param>
/// <param name="Parameter">An SSM parameter name or path. Writing a matching parameter invalidates the result.</param>
internal sealed record FactKey(Topic Topic, object Key, string? Parameter = null)
{
    /// <summary>
    /// True for node addresses and the Pulumi state. These stay cached between polls, even when caching is turned off for all other values.
    /// A failure to read them is not cached.
    /// </summary>
    public bool OutlastsPolls => Topic is Topic.Route or Topic.Stack;
}
