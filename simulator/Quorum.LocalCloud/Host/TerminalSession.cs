using System.Runtime.InteropServices;

namespace Quorum.LocalCloud.Host;

/// <summary>The session of the terminal that started this process.</summary>
internal static class TerminalSession
{
    /// <summary>
    /// Calls <c>setsid</c>, so that the terminal's signals no longer reach this process or its children. We use the system call because
    /// macOS has no <c>setsid</c> command. The call fails only for a process group leader, and a process started by the build is never a
    /// group leader.
    /// </summary>
    public static void Detach()
    {
        if (!OperatingSystem.IsWindows()) _ = StartSession();
    }

    [DllImport("libc", EntryPoint = "setsid")]
    private static extern int StartSession();
}
