using System.ComponentModel;
using System.Diagnostics;
using System.Formats.Tar;
using System.Globalization;
using System.Text;
using Quorum.Foundation;

namespace Quorum.Clients.Git;

/// <summary>Runs read-only git commands in the repository where Quorum was started.</summary>
internal sealed class Checkout(string root)
{
    /// <summary>The maximum number of commits to search. Only commits that changed a deployed folder, such as infra/, count.</summary>
    private const int MaxCommits = 50;

    /// <summary>The maximum number of paths in one git command, because Windows limits the length of a command line.</summary>
    private const int MaxPathsPerCall = 100;

    /// <summary>The folders that affect a deployment. Other folders in the repository may belong to other teams.</summary>
    private static readonly string[] OwnFolders = [".nuke", "build", "cluster", "images", "infra"];

    /// <summary>Returns the full id of HEAD, or null if git is not installed or there is no repository or commit.</summary>
    public string? Head() => RunGit("rev-parse", "--verify", "--quiet", "HEAD");

    /// <summary>
    /// Returns whether a deployed folder, such as cluster/ or infra/, has uncommitted changes. Untracked files count unless git ignores
    /// them.
    /// </summary>
    public bool IsDirty() => RunGit(["--no-optional-locks", "status", "--porcelain", "--", .. OwnFolders]) is { Length: > 0 };

    /// <summary>Returns whether this is a shallow clone, as is usual in a CI job.</summary>
    public bool IsShallow() => RunGit("rev-parse", "--is-shallow-repository") == "true";

    /// <summary>Returns whether the commit is HEAD or an ancestor of HEAD. Returns false if the clone lacks the commit.</summary>
    public bool Contains(string commit) => IsId(commit) && IsAncestor(commit, "HEAD");

    /// <summary>Returns whether the commit is HEAD or a descendant of HEAD. Returns false if the clone lacks the commit.</summary>
    public bool LeadsTo(string commit) => IsId(commit) && IsAncestor("HEAD", commit);

    /// <summary>
    /// Returns whether the first commit includes the second commit's changes to a folder. It does if it descends from the second commit, or
    /// if the folder is identical in both. Returns false if the clone lacks either commit.
    /// </summary>
    public bool HasChangesOf(string commit, string other, string folder) =>
        IsId(commit) && IsId(other) && (IsAncestor(other, commit) || RunGit("diff", "--quiet", commit, other, "--", folder) is not null);

    public bool IsOnABranch() => RunGit("symbolic-ref", "--quiet", "HEAD") is not null;

    /// <summary>Returns the committer's time in seconds since 1970, or null for a commit that the clone lacks.</summary>
    public long? TimeOf(string commit) =>
        IsId(commit) ? Number(RunGit("log", "-1", "--no-show-signature", "--format=%ct", commit, "--")) : null;

    /// <summary>Counts the commits that <paramref name="to"/> has and <paramref name="from"/> lacks.</summary>
    public int Count(string from, string to) => (int)(Number(RunGit("rev-list", "--count", $"{from}..{to}", "--")) ?? 0);

    /// <summary>
    /// Returns the id of a branch's latest commit. It prefers the branch on origin, unless the local branch is ahead of it.
    /// </summary>
    public string? TipOf(string branch)
    {
        var local = RunGit("rev-parse", "--verify", "--quiet", $"refs/heads/{branch}");
        var remote = RunGit("rev-parse", "--verify", "--quiet", $"refs/remotes/origin/{branch}");
        if (local is null || remote is null) return local ?? remote;

        return IsAncestor(remote, local) ? local : remote;
    }

    /// <summary>Returns the merge base of HEAD and the commit, or null if this clone has none.</summary>
    public string? MergeBaseWith(string? commit) => commit is not null && IsId(commit) ? RunGit("merge-base", "HEAD", commit) : null;

    /// <summary>Returns the merge base of HEAD and the branch on origin. Falls back to the local branch.</summary>
    public string? MergeBaseWithBranch(string branch) =>
        RunGit("merge-base", "HEAD", $"refs/remotes/origin/{branch}") ?? RunGit("merge-base", "HEAD", $"refs/heads/{branch}");

    /// <summary>Returns whether the commit is reachable from a branch or a tag. If it is not, other clones cannot fetch it.</summary>
    public bool IsReachable(string commit) => IsId(commit) && RunGit("for-each-ref", "--count=1", "--contains", commit) is [_, ..];

    /// <summary>Returns the commits in HEAD's history that changed the cluster's files, newest first.</summary>
    /// <param name="after">Excludes this commit and its ancestors. Null excludes nothing.</param>
    public string[] Changes(string? after) =>
        Lines(RunGit(
            ["rev-list", "--full-history", $"--max-count={MaxCommits}", after is null ? "HEAD" : $"{after}..HEAD", "--", .. OwnFolders]));

    /// <summary>
    /// Returns a short hash of the cluster's files in a commit. The hash stays the same after a squash or rebase that does not change these
    /// files.
    /// </summary>
    public string FilesOf(string commit) => ShortHash.Of(RunGit(["ls-tree", commit, "--", .. OwnFolders]) ?? commit);

    /// <summary>
    /// Returns a hash of the uncommitted edits to the cluster's files. The hash can later identify a commit that contains exactly these
    /// edits.
    /// </summary>
    public string Edits()
    {
        var untracked = Paths(["ls-files", "-z", "--others", "--exclude-standard", "--", .. OwnFolders]);
        var paths = ChangedBetween("HEAD").Union(untracked).Order(StringComparer.Ordinal).ToList();
        var present = paths.Where(path => File.Exists(Path.Combine(root, path)));
        var blobs = present.Chunk(MaxPathsPerCall).SelectMany(chunk => Lines(RunGit(["hash-object", "--", .. chunk])));
        return ShortHash.Of(paths.Concat(blobs));
    }

    /// <summary>Returns a hash of the changes between two commits, which can be compared with the hash of uncommitted edits.</summary>
    public string EditsBetween(string from, string to)
    {
        var paths = ChangedBetween(from, to).Order(StringComparer.Ordinal).ToList();
        var present = ChangedBetween("--diff-filter=d", from, to).Order(StringComparer.Ordinal).Select(path => $"{to}:./{path}");
        var blobs = present.Chunk(MaxPathsPerCall).SelectMany(chunk => Lines(RunGit(["rev-parse", .. chunk])));
        return ShortHash.Of(paths.Concat(blobs));
    }

    /// <summary>Returns the content of a file at a commit, or null if the commit does not contain the file.</summary>
    /// <param name="path">A full path in the checkout.</param>
    public string? Show(string commit, string path) => RunGit("show", $"{commit}:./{Path.GetRelativePath(root, path).Replace('\\', '/')}");

    /// <summary>Extracts a folder from a commit into the target directory. Does nothing if the commit lacks the folder.</summary>
    public void Export(string commit, string folder, string target)
    {
        var archive = Path.Combine(target, $"{folder}.tar");
        if (RunGit("archive", "--format=tar", $"--output={archive}", commit, "--", folder) is null) return;

        // Only regular files are extracted, because writing through a link could change files outside the target directory.
        using var entries = new TarReader(File.OpenRead(archive));
        while (entries.GetNextEntry() is { } entry)
        {
            if (entry.EntryType != TarEntryType.RegularFile || entry.Name.Split('/').Contains("..")) continue;

            var file = Path.Combine(target, entry.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            entry.ExtractToFile(file, overwrite: true);
        }
    }

    /// <summary>Abbreviates a commit id for display.</summary>
    public static string Short(string commit) => commit[..Math.Min(commit.Length, 8)];

    /// <summary>Accepts only hexadecimal text, so that git cannot mistake the value for an option.</summary>
    private static bool IsId(string text) => text.All(char.IsAsciiHexDigit);

    private static string[] Lines(string? text) => text?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static long? Number(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private string[] ChangedBetween(params string[] sides) =>
        Paths(["--no-optional-locks", "diff", "-z", "--name-only", "--no-renames", "--relative", .. sides, "--", .. OwnFolders]);

    private string[] Paths(string[] arguments) => RunGit(arguments)?.Split('\0', StringSplitOptions.RemoveEmptyEntries) ?? [];

    private bool IsAncestor(string earlier, string later) =>
        RunGit("merge-base", "--is-ancestor", earlier, later) is not null;

    /// <returns>The output of git, or null if git failed or is not installed.</returns>
    private string? RunGit(params string[] arguments)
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

            // Drain stderr so that git does not block on a full pipe. A dedicated thread is used because the thread pool may be exhausted.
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
