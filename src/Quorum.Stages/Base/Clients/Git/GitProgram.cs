using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Quorum.Base.Clients.Git;

/// <summary>Starts git.</summary>
internal static class GitProgram
{
    /// <summary>The maximum number of paths in one git command, because Windows limits the length of a command line.</summary>
    public const int MaxPathsPerCall = 100;

    /// <returns>The output of git, or null if git failed or is not installed.</returns>
    public static string? Read(string folder, params string[] arguments)
    {
        return GitAnswers.Current.Value is { } answers ? answers.GetOrRead(folder, arguments, Ask) : Ask();

        string? Ask() => Run(folder, arguments) is { ExitCode: 0, Output: var output } ? Encoding.UTF8.GetString(output).Trim() : null;
    }

    /// <summary>Returns the records that git prints for the option <c>-z</c>.</summary>
    public static string[] Records(string folder, params string[] arguments) =>
        Read(folder, arguments)?.Split('\0', StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <returns>Null if git is not installed.</returns>
    public static (int ExitCode, byte[] Output, string Errors)? Run(string folder, string[] arguments)
    {
        using var git = Start(folder, arguments);
        if (git is null) return null;

        git.StandardInput.Close();
        var (output, errors) = git.ReadAllBytes();
        git.WaitForExit();
        return (git.ExitCode, output, Encoding.UTF8.GetString(errors));
    }

    /// <returns>Null if git is not installed.</returns>
    public static Process? Start(string folder, params string[] arguments)
    {
        var start = new ProcessStartInfo("git", arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = Encoding.ASCII,
            StandardErrorEncoding = Encoding.UTF8,
        };
        try
        {
            return Process.Start(start);
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
