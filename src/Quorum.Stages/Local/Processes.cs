using System.ComponentModel;
using System.Diagnostics;

namespace Quorum.Local;

/// <summary>Tells whether a process has ended. Its id says that only where the process ran.</summary>
internal static class Processes
{
    private const string BootId = "/proc/sys/kernel/random/boot_id", Namespace = "/proc/self/ns/pid";

    /// <summary>
    /// Where this process runs: the machine, its boot and the process namespace. Machines share names, so a name alone proves nothing.
    /// A system that does not tell the other two gets a place that no other process has.
    /// </summary>
    public static string Place { get; } = File.Exists(BootId) && new FileInfo(Namespace).LinkTarget is { } space
        ? $"{Environment.MachineName} {File.ReadAllText(BootId).Trim()} {space}"
        : $"{Environment.MachineName} {Guid.NewGuid()}";

    /// <summary>True only when it is certain.</summary>
    public static bool HasEnded(string place, int id) => place == Place && !IsAlive(id);

    /// <param name="id">Of a process of this place.</param>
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
}
