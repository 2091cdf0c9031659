namespace Quorum.Clients.Sharing;

/// <summary>The category of a cached fact, which determines what invalidates it.</summary>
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
    /// The addresses and protocol for reaching the nodes. They stay cached between the polls of a roll, because no decision depends on
    /// them. A change to a resource invalidates them.
    /// </summary>
    Route,

    /// <summary>The Pulumi state, which takes seconds to export. Neither a pause nor a write by Quorum's clients invalidates it.</summary>
    Stack,
}

/// <summary>The cache key of a fact. Reads with equal keys share one result.</summary>
/// <param name="Key">Must include everything that the result depends on, and must not include secrets.</param>
/// <param name="Parameter">An SSM parameter name or path. Writing a matching parameter invalidates the result.</param>
internal sealed record FactKey(Topic Topic, object Key, string? Parameter = null)
{
    /// <summary>
    /// True if the result stays cached even while the cache is otherwise disabled. Errors are never cached for such a fact.
    /// </summary>
    public bool OutlastsPolls => Topic is Topic.Route or Topic.Stack;
}
