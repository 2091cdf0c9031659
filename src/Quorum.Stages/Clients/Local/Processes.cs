using System.ComponentModel;
using System.Diagnostics;

namespace Quorum.Clients.Local;

/// <summary>Tells whether a process has ended. A process id has a meaning only in the place where it ran.</summary>
internal static class Processes
{
    private const string BootId = "/proc/sys/kernel/random/boot_id";
    private const string Namespace = "/proc/self/ns/pid";

    /// <summary>
    /// Names where this process runs: the machine, its boot and the process namespace. Machines share names, so a name
    /// alone proves nothing. A system that does not tell the other two gets a place that no other process has.
    /// </summary>
    public static string Place { get; } = FindPlace();

    /// <summary>Returns true only when it is certain that the process has ended.</summary>
    public static bool HasEnded(string place, int id) => place == Place && !IsAlive(id);

    /// <param name="id">The id of a process that ran in this <see cref="Place"/>.</param>
    public static bool IsAlive(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            return !process.HasExited;
        }
        // Windows refuses the question about a process of another user, which cannot be ours.
        catch (Exception gone) when (gone is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return false;
        }
    }

    private static string FindPlace()
    {
        var space = File.Exists(BootId) ? new FileInfo(Namespace).LinkTarget : null;
        if (space is null) return $"{Environment.MachineName} {Guid.NewGuid()}";

        var boot = File.ReadAllText(BootId).Trim();
        return $"{Environment.MachineName} {boot} {space}";
    }
}
