namespace Quorum.Clients.Sharing;

/// <summary>Says what outdates a fact.</summary>
internal enum Topic
{
    /// <summary>Whose credentials the run has. Nothing outdates it.</summary>
    Caller,

    /// <summary>One parameter in SSM, or those below a path. A write of another parameter does not outdate it.</summary>
    Parameter,

    /// <summary>A resource of AWS, such as a service or an instance. A write of a parameter does not outdate it.</summary>
    Resource,

    /// <summary>A conclusion from several reads. Every write outdates it.</summary>
    Conclusion,

    /// <summary>
    /// Where requests to the nodes go. No decision rests on it, so it is also kept between the polls of a roll. The write of a
    /// resource outdates it.
    /// </summary>
    Route,

    /// <summary>Pulumi's state. An export takes seconds, and neither a pause nor our clients' writes change the state.</summary>
    Stack,
}

/// <summary>Names a fact. Equal questions share their answer.</summary>
/// <param name="Key">It must hold everything that the answer depends on, and no secret.</param>
/// <param name="Parameter">The name or the path of the parameters whose write outdates the answer.</param>
internal sealed record Question(Topic Topic, object Key, string? Parameter = null)
{
    /// <summary>Such an answer is kept even while nothing else is shared. A failure to read it is never kept.</summary>
    public bool OutlastsPolls => Topic is Topic.Route or Topic.Stack;
}
