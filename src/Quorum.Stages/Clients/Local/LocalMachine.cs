namespace Quorum.Clients.Local;

/// <summary>The ports and processes of the machine that runs the embedded AWS. In-memory test scenarios substitute a fake.</summary>
internal class LocalMachine
{
    public static LocalMachine Current { get; protected set; } = new();

    public virtual bool IsFree(int port) => LocalPorts.IsFree(port);

    public virtual bool HasExited(int pid) => !Processes.IsAlive(pid);

    /// <summary>Starts the embedded AWS inside this process.</summary>
    /// <returns>False if the embedded AWS needs a separate process, which is always the case on a real machine.</returns>
    public virtual Task<bool> HostAsync(string folder, int port) => Task.FromResult(false);
}
