using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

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
    public bool Contains(string commit) => IsId(commit) && IsAncestor(commit, "HEAD");

    /// <summary>Says whether this commit is HEAD or follows it. It is false for a commit that the clone lacks.</summary>
    public bool LeadsTo(string commit) => IsId(commit) && IsAncestor("HEAD", commit);

    public bool IsOnABranch() => Ask("symbolic-ref", "--quiet", "HEAD") is not null;

    /// <summary>Returns the committer's time in seconds since 1970, or null for a commit that the clone lacks.</summary>
    public long? TimeOf(string commit) =>
        IsId(commit) ? Number(Ask("log", "-1", "--no-show-signature", "--format=%ct", commit, "--")) : null;

    /// <summary>Counts the commits that <paramref name="to"/> has and <paramref name="from"/> lacks.</summary>
    public int Count(string from, string to) => (int)(Number(Ask("rev-list", "--count", $"{from}..{to}", "--")) ?? 0);

    /// <summary>Returns the id of a branch's last commit: on origin, unless the local branch has that and more.</summary>
    public string? TipOf(string branch)
    {
        var local = Ask("rev-parse", "--verify", "--quiet", $"refs/heads/{branch}");
        var remote = Ask("rev-parse", "--verify", "--quiet", $"refs/remotes/origin/{branch}");
        if (local is null || remote is null) return local ?? remote;

        return IsAncestor(remote, local) ? local : remote;
    }

    /// <summary>Returns the beginning of a commit's id, as people read it.</summary>
    public static string Short(string commit) => commit[..Math.Min(commit.Length, 8)];

    /// <summary>Anything else could be taken for an option.</summary>
    private static bool IsId(string text) => text.All(char.IsAsciiHexDigit);

    private static long? Number(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private bool IsAncestor(string earlier, string later) =>
        Ask("merge-base", "--is-ancestor", earlier, later) is not null;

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
