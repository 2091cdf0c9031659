using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Quorum.Base.Clients.Local;

/// <summary>Starts a process on Windows so that it can outlive the build.</summary>
internal static class WindowsStart
{
    private const int StandardInput = -10;
    private const int StandardOutput = -11;
    private const int StandardError = -12;
    private const uint InheritFlag = 1;

    /// <summary>
    /// Copies the program to the folder that it will run from. Windows locks the files of a running program, so running the original would
    /// block the next build.
    /// </summary>
    /// <returns>The path of the copied program.</returns>
    public static string CopyOf(string programFile, string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(programFile)!))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);

        return Path.Combine(folder, Path.GetFileName(programFile));
    }

    /// <summary>
    /// Starts a child process that does not inherit this process's standard handles. By default, Windows passes them on even if the child's
    /// streams are redirected. The child would then keep the build's output pipe open until it exits.
    /// </summary>
    public static Process? StartWithoutInheritedHandles(ProcessStartInfo start)
    {
        nint[] streams = [GetStdHandle(StandardInput), GetStdHandle(StandardOutput), GetStdHandle(StandardError)];

        // Errors are ignored. The call fails only for a stream that does not exist and therefore cannot be inherited.
        foreach (var stream in streams) _ = SetHandleInformation(stream, InheritFlag, 0);
        try
        {
            return Process.Start(start);
        }
        finally
        {
            foreach (var stream in streams) _ = SetHandleInformation(stream, InheritFlag, InheritFlag);
        }
    }

    [DllImport("kernel32.dll")]
    private static extern nint GetStdHandle(int stream);

    [DllImport("kernel32.dll")]
    private static extern int SetHandleInformation(nint handle, uint mask, uint flags);
}
