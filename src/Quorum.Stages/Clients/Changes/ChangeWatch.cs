namespace Quorum.Clients.Changes;

/// <summary>What a call does to a cluster.</summary>
internal enum Change
{
    None,

    /// <summary>It makes something that the cluster does not use yet: an image, a revision, a snapshot.</summary>
    Prepares,

    /// <summary>The cluster, its secrets or its infrastructure are different afterwards.</summary>
    Lasts,
}

/// <summary>
/// Every client of a run announces its writes here, and sends them only when the listener has returned. So the runner
/// can record a command before its first change, without the command's help.
/// </summary>
internal sealed class ChangeWatch
{
    /// <summary>It is null while no command changes the cluster. Several calls may reach it at once.</summary>
    public Func<Change, Task>? Listener { get; set; }

    public Task AnnounceAsync(Change change) =>
        change == Change.None ? Task.CompletedTask : Listener?.Invoke(change) ?? Task.CompletedTask;
}
