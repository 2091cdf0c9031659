namespace Quorum.Base.Clients.Local;

/// <summary>The ports and processes of the machine that runs the embedded AWS. In-memory test scenarios substitute a fake.</summary>
internal class LocalMachine
{
    public static LocalMachine Current { get; protected set; } = new();

    /// <summary>Whether the embedded SSM may return an old value after a write, as AWS may. Only tests switch that on.</summary>
    public virtual bool HasStaleReads => false;

    public virtual bool IsPortFree(int port) => LocalPorts.IsFree(port);

    public virtual bool HasExited(int pid) => !Processes.IsAlive(pid);

    /// <summary>Does nothing by default. Tests override this method to run the embedded AWS inside the test process.</summary>
    /// <returns>True if the embedded AWS was started. If false, the caller starts it as a separate process.</returns>
    public virtual Task<bool> TryHostInProcessAsync(string folder, int port) => Task.FromResult(false);
}
