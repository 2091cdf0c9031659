namespace Quorum.Base.Clients.Changes;

/// <summary>What a call does to a cluster.</summary>
internal enum Change
{
    None,

    /// <summary>The call creates something that the cluster does not use yet: an image, a revision or a snapshot.</summary>
    Prepares,

    /// <summary>An API call with a lasting effect on the cluster, its secrets or its infrastructure.</summary>
    Lasting,
}

/// <summary>
/// Calls a listener before each write to AWS or Elasticsearch, and waits for the listener to finish. Quorum uses this to record that a
/// command is in progress before the command changes anything.
/// </summary>
internal sealed class WriteNotifier
{
    /// <summary>Called before each write, possibly concurrently. Null while no command is changing the cluster.</summary>
    public Func<Change, Task>? Listener { get; set; }

    /// <summary>Called before each lasting change that the listener has let pass, possibly concurrently.</summary>
    public Action? OnLastingChange { get; set; }

    public async Task NotifyAsync(Change change)
    {
        if (change != Change.None && Listener is { } listener) await listener(change);
        if (change == Change.Lasting) OnLastingChange?.Invoke();
    }
}
