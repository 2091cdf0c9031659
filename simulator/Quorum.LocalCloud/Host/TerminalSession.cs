using System.Runtime.InteropServices;

namespace Quorum.LocalCloud.Host;

/// <summary>The session of the terminal that started this process.</summary>
internal static class TerminalSession
{
    /// <summary>
    /// Keeps the terminal's signals away from this process and its children. macOS has the call, but no program of that name. The call
    /// fails only for the leader of a process group, which a child of the build is not.
    /// </summary>
    public static void Leave()
    {
        if (!OperatingSystem.IsWindows()) _ = StartSession();
    }

    [DllImport("libc", EntryPoint = "setsid")]
    private static extern int StartSession();
}
