namespace Quorum.Clients.Local;

/// <summary>The ports and processes that the embedded AWS needs. A story in memory puts its own machine here.</summary>
internal class LocalMachine
{
    public static LocalMachine Current { get; protected set; } = new();

    public virtual bool IsFree(int port) => LocalPorts.IsFree(port);

    public virtual bool HasEnded(int pid) => !Processes.IsAlive(pid);

    /// <summary>Starts the embedded AWS inside this process.</summary>
    /// <returns>False when it needs a process of its own, as on every real machine.</returns>
    public virtual Task<bool> HostAsync(string folder, int port) => Task.FromResult(false);
}
