using System.ComponentModel;
using System.Diagnostics;
using System.Formats.Tar;
using System.Globalization;
using System.Text;
using Quorum.Foundation;

namespace Quorum.Clients.Git;

/// <summary>Asks git about the repository that a run was started in. It changes nothing.</summary>
internal sealed class Checkout(string root)
{
    /// <summary>A search through the history looks at this many of the commits that changed the cluster's files.</summary>
    private const int MostCommits = 50;

    /// <summary>Windows limits the length of a command line.</summary>
    private const int MostPathsInACall = 100;

    /// <summary>Only these folders go into a deployment. Other teams may have others in the same repository.</summary>
    private static readonly string[] OwnFolders = [".nuke", "build", "cluster", "images", "infra"];

    /// <summary>Returns the full id of HEAD, or null without git, a repository or a commit.</summary>
    public string? Head() => Ask("rev-parse", "--verify", "--quiet", "HEAD");

    /// <summary>Says whether the cluster's own files differ from HEAD. A new file counts, unless it is ignored.</summary>
    public bool IsDirty() => Ask(["--no-optional-locks", "status", "--porcelain", "--", .. OwnFolders]) is { Length: > 0 };

    /// <summary>Says whether this clone lacks older commits, as the one of a CI job usually does.</summary>
    public bool IsShallow() => Ask("rev-parse", "--is-shallow-repository") == "true";

    /// <summary>
    /// Says whether HEAD is this commit or follows it. It is false for a commit that the clone lacks.
    /// </summary>
    public bool Contains(string commit) => IsId(commit) && IsAncestor(commit, "HEAD");

    /// <summary>Says whether this commit is HEAD or follows it. It is false for a commit that the clone lacks.</summary>
    public bool LeadsTo(string commit) => IsId(commit) && IsAncestor("HEAD", commit);

    /// <summary>Says whether a commit follows another one, or has the same files in a folder. It is false if one is missing.</summary>
    public bool HasChangesOf(string commit, string other, string folder) =>
        IsId(commit) && IsId(other) && (IsAncestor(other, commit) || Ask("diff", "--quiet", commit, other, "--", folder) is not null);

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

    /// <summary>Returns the newest commit that HEAD shares with another one, or null when the clone shows none.</summary>
    public string? ForkWith(string? commit) => commit is not null && IsId(commit) ? Ask("merge-base", "HEAD", commit) : null;

    /// <summary>Returns the newest commit of HEAD that a branch has: on origin, or without an origin in this clone.</summary>
    public string? ForkWithBranch(string branch) =>
        Ask("merge-base", "HEAD", $"refs/remotes/origin/{branch}") ?? Ask("merge-base", "HEAD", $"refs/heads/{branch}");

    /// <summary>Says whether a branch or a tag leads to this commit. Other clones cannot get it otherwise.</summary>
    public bool IsReachable(string commit) => IsId(commit) && Ask("for-each-ref", "--count=1", "--contains", commit) is [_, ..];

    /// <summary>Returns the commits of HEAD that have changed the cluster's files, the newest first.</summary>
    /// <param name="after">Leaves this commit and its history out. Null goes back to the first commit.</param>
    public string[] Changes(string? after) =>
        Lines(Ask(
            ["rev-list", "--full-history", $"--max-count={MostCommits}", after is null ? "HEAD" : $"{after}..HEAD", "--", .. OwnFolders]));

    /// <summary>Returns a short hash of the cluster's files in a commit. A squash or a rebase that changes none of them keeps it.</summary>
    public string FilesOf(string commit) => ShortHash.Of(Ask(["ls-tree", commit, "--", .. OwnFolders]) ?? commit);

    /// <summary>Returns a hash of the uncommitted edits to the cluster's files. A commit of just these edits has the same.</summary>
    public string Edits()
    {
        var untracked = Paths(["ls-files", "-z", "--others", "--exclude-standard", "--", .. OwnFolders]);
        var paths = ChangedBetween("HEAD").Union(untracked).Order(StringComparer.Ordinal).ToList();
        var present = paths.Where(path => File.Exists(Path.Combine(root, path)));
        var blobs = present.Chunk(MostPathsInACall).SelectMany(chunk => Lines(Ask(["hash-object", "--", .. chunk])));
        return ShortHash.Of(paths.Concat(blobs));
    }

    /// <summary>Returns the same hash for the changes between two commits.</summary>
    public string EditsBetween(string from, string to)
    {
        var paths = ChangedBetween(from, to).Order(StringComparer.Ordinal).ToList();
        var present = ChangedBetween("--diff-filter=d", from, to).Order(StringComparer.Ordinal).Select(path => $"{to}:./{path}");
        var blobs = present.Chunk(MostPathsInACall).SelectMany(chunk => Lines(Ask(["rev-parse", .. chunk])));
        return ShortHash.Of(paths.Concat(blobs));
    }

    /// <summary>Returns a file as a commit has it, or null when that has none.</summary>
    /// <param name="path">A full path in the checkout.</param>
    public string? Show(string commit, string path) => Ask("show", $"{commit}:./{Path.GetRelativePath(root, path).Replace('\\', '/')}");

    /// <summary>Writes one of the cluster's folders, as a commit has it, into another place. The commit may lack it.</summary>
    public void Export(string commit, string folder, string target)
    {
        var archive = Path.Combine(target, $"{folder}.tar");
        if (Ask("archive", "--format=tar", $"--output={archive}", commit, "--", folder) is null) return;

        // A link may lead out of the folder, and must not be followed to write.
        using var entries = new TarReader(File.OpenRead(archive));
        while (entries.GetNextEntry() is { } entry)
        {
            if (entry.EntryType != TarEntryType.RegularFile || entry.Name.Split('/').Contains("..")) continue;

            var file = Path.Combine(target, entry.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            entry.ExtractToFile(file, overwrite: true);
        }
    }

    /// <summary>Returns the beginning of a commit's id, as people read it.</summary>
    public static string Short(string commit) => commit[..Math.Min(commit.Length, 8)];

    /// <summary>Anything else could be taken for an option.</summary>
    private static bool IsId(string text) => text.All(char.IsAsciiHexDigit);

    private static string[] Lines(string? text) => text?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static long? Number(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private string[] ChangedBetween(params string[] sides) =>
        Paths(["--no-optional-locks", "diff", "-z", "--name-only", "--no-renames", "--relative", .. sides, "--", .. OwnFolders]);

    private string[] Paths(string[] arguments) => Ask(arguments)?.Split('\0', StringSplitOptions.RemoveEmptyEntries) ?? [];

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
            StandardOutputEncoding = Encoding.UTF8,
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
