namespace Quorum.Base.Clients.Sharing;

/// <summary>The category of a cached value, which determines what invalidates the value.</summary>
internal enum FactCategory
{
    /// <summary>The identity behind the run's credentials. Nothing invalidates it.</summary>
    Caller,

    /// <summary>One SSM parameter, or all parameters under a path. Writing a different parameter does not invalidate it.</summary>
    Parameter,

    /// <summary>
    /// A cached description of an AWS resource, such as an ECS service. It is discarded when Quorum changes any AWS resource other than an
    /// SSM parameter.
    /// </summary>
    Resource,

    /// <summary>
    /// A cached finding, such as "the cluster has a master". It is discarded when Quorum changes an AWS resource or an SSM parameter.
    /// </summary>
    Conclusion,

    /// <summary>
    /// The addresses and protocol for reaching the nodes. They stay cached between the polls of a roll, because the roll uses them only to
    /// connect. A change to an AWS resource invalidates them.
    /// </summary>
    Route,

    /// <summary>
    /// The cached Pulumi state, which takes seconds to export. Only Pulumi changes the state, so Quorum's direct calls to AWS do not
    /// invalidate it.
    /// </summary>
    Stack,
}

/// <summary>The key of a cached read. Reads with equal keys share one result.</summary>
/// <param name="Key">Must include everything that the result depends on, and must not include secrets.</param>
/// <param name="Parameter">An SSM parameter name or path. Writing a matching parameter invalidates the result.</param>
internal sealed record FactKey(FactCategory Category, object Key, string? Parameter = null)
{
    /// <summary>
    /// True if the value stays cached while Quorum waits for something, such as a node's restart. This applies to the nodes' addresses,
    /// which are only used to connect, and to the Pulumi state, which only Pulumi changes.
    /// </summary>
    public bool SurvivesPolls => Category is FactCategory.Route or FactCategory.Stack;
}
