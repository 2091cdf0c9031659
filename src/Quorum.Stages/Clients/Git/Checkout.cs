using System.ComponentModel;
using System.Diagnostics;

namespace Quorum.Clients.Git;

/// <summary>Asks git about the repository that a run was started in. It changes nothing.</summary>
internal sealed class Checkout(string root)
{
    /// <summary>Returns the full id of HEAD, or null without git, a repository or a commit.</summary>
    public string? Head() => Ask("rev-parse", "--verify", "--quiet", "HEAD");

    /// <summary>Says whether files differ from HEAD. A new file counts, unless it is ignored.</summary>
    public bool IsDirty() => Ask("--no-optional-locks", "status", "--porcelain") is { Length: > 0 };

    /// <summary>Says whether this clone lacks older commits, as the one of a CI job usually does.</summary>
    public bool IsShallow() => Ask("rev-parse", "--is-shallow-repository") == "true";

    /// <summary>
    /// Says whether HEAD is this commit or follows it. It is false for a commit that the clone lacks.
    /// </summary>
    public bool Contains(string commit) =>
        commit.All(char.IsAsciiHexDigit) && Ask("merge-base", "--is-ancestor", commit, "HEAD") is not null;

    /// <summary>Returns the beginning of a commit's id, as people read it.</summary>
    public static string Short(string commit) => commit[..Math.Min(commit.Length, 8)];

    /// <returns>What git has printed, or null when it failed or is not installed.</returns>
    private string? Ask(params string[] arguments)
    {
        var start = new ProcessStartInfo("git", arguments)
        {
            WorkingDirectory = root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            using var git = Process.Start(start)!;

            // Warnings must not fill their pipe. They get a thread of their own, because the pool may have none free.
            var warnings = new Thread(() => git.StandardError.ReadToEnd());
            warnings.Start();
            var printed = git.StandardOutput.ReadToEnd();
            warnings.Join();
            git.WaitForExit();
            return git.ExitCode == 0 ? printed.Trim() : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
