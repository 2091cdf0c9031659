using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Quorum.Base.Clients.Local;

/// <summary>Checks and ends processes by their id, which is valid only within one machine, boot and PID namespace.</summary>
internal static class Processes
{
    private const string BootIdFile = "/proc/sys/kernel/random/boot_id";
    private const string PidNamespaceLink = "/proc/self/ns/pid";

    /// <summary>
    /// The machine name, boot id and PID namespace of this process. A recorded process id can be checked only if all three match. On
    /// systems without a boot id or PID namespace, a random value replaces them, so that nothing matches by mistake.
    /// </summary>
    public static string HostIdentity { get; } = ReadHostIdentity();

    /// <summary>Returns true only if the process has certainly exited.</summary>
    public static bool HasExited(string hostIdentity, int id) => hostIdentity == HostIdentity && !IsAlive(id);

    /// <param name="id">A process id from this machine's current boot and PID namespace.</param>
    public static bool IsAlive(int id)
    {
        try
        {
            if (!Process.TryGetProcessById(id, out var process)) return false;

            using (process) return !process.HasExited;
        }
        // Windows denies access to another user's process. Such a process cannot be the one that Quorum started.
        catch (Exception failure) when (failure is InvalidOperationException or Win32Exception)
        {
            return false;
        }
    }

    /// <summary>Sends SIGTERM, and does not wait for the process to exit. Windows has no such signal.</summary>
    public static void Terminate(int id)
    {
        try
        {
            if (!Process.TryGetProcessById(id, out var process)) return;

            using (process) process.Signal(PosixSignal.SIGTERM);
        }
        catch (Exception failure) when (failure is InvalidOperationException or Win32Exception)
        {
            // The process has just exited, or belongs to another user. The caller finds out which when it waits for the exit.
        }
    }

    private static string ReadHostIdentity()
    {
        var pidNamespace = File.Exists(BootIdFile) ? new FileInfo(PidNamespaceLink).LinkTarget : null;
        if (pidNamespace is null) return $"{Environment.MachineName} {Guid.NewGuid()}";

        var boot = File.ReadAllText(BootIdFile).Trim();
        return $"{Environment.MachineName} {boot} {pidNamespace}";
    }
}
