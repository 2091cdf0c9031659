using System.ComponentModel;
using System.Diagnostics;

namespace Quorum.Updates;

internal static class Git
{
    /// <returns>Git's exit code, or null where git is not installed.</returns>
    public static int? Run(string folder, params string[] arguments)
    {
        var start = new ProcessStartInfo("git", arguments) { WorkingDirectory = folder, RedirectStandardError = true };
        try
        {
            using var git = Process.Start(start)!;
            git.StandardError.ReadToEnd();
            git.WaitForExit();
            return git.ExitCode;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
