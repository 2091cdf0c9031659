using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Quorum.Clients.Local;

/// <summary>Starts a process on Windows so that it can outlive the build.</summary>
internal static class WindowsStart
{
    private const int StandardInput = -10;
    private const int StandardOutput = -11;
    private const int StandardError = -12;
    private const uint Inherit = 1;

    /// <summary>
    /// Copies the program, so that the copy can run. Windows locks the files of a running program, and the next compile
    /// could not replace them.
    /// </summary>
    /// <returns>The program's file in the copy.</returns>
    public static string CopyOf(string programFile, string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(programFile)!))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);

        return Path.Combine(folder, Path.GetFileName(programFile));
    }

    /// <summary>
    /// Starts a child that does not inherit our standard streams. It would inherit them even when it gets its own, and
    /// whoever reads the build's output through a pipe would wait until that child has ended.
    /// </summary>
    public static Process? WithoutOurStreams(ProcessStartInfo start)
    {
        nint[] streams = [GetStdHandle(StandardInput), GetStdHandle(StandardOutput), GetStdHandle(StandardError)];

        // The call fails for a stream that this process does not have, and then there is nothing to inherit.
        foreach (var stream in streams) _ = SetHandleInformation(stream, Inherit, 0);
        try
        {
            return Process.Start(start);
        }
        finally
        {
            foreach (var stream in streams) _ = SetHandleInformation(stream, Inherit, Inherit);
        }
    }

    [DllImport("kernel32.dll")]
    private static extern nint GetStdHandle(int stream);

    [DllImport("kernel32.dll")]
    private static extern int SetHandleInformation(nint handle, uint mask, uint flags);
}
