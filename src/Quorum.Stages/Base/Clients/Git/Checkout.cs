using System.Globalization;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Git;

/// <summary>Runs read-only git commands in the repository where Quorum was started.</summary>
internal sealed class Checkout(string root)
{
    /// <summary>The maximum number of commits to search. Only commits that changed a deployed folder, such as infra/, count.</summary>
    public const int MaxCommitsToSearch = 50;

    /// <summary>The folders that affect a deployment. Other folders in the repository may belong to other teams.</summary>
    private static readonly string[] DeployedFolders = [".nuke", "build", "cluster", "images", "infra"];

    /// <summary>Returns the full id of HEAD, or null if git is not installed or there is no repository or commit.</summary>
    public string? Head() => RunGit("rev-parse", "--verify", "--quiet", "HEAD");

    /// <summary>Returns why git refuses to read this repository. Null if git reads it, or if there is no git or no repository.</summary>
    public Problem? FindGitRefusal()
    {
        if (GitPaths.RepositoryRootOf(root) is not { } repositoryRoot) return null;
        if (GitProgram.Run(root, ["rev-parse", "--git-dir"]) is not { ExitCode: not 0, Errors: var errors }) return null;

        var folder = repositoryRoot.Replace(Path.DirectorySeparatorChar, '/');
        var addSafeDirectory = ShellCommand.Of($"git config --global --add safe.directory {folder}");
        var trustAdvice = $"if another user owns the folder, trust it: {addSafeDirectory}";
        var isWorktree = File.Exists(Path.Combine(repositoryRoot, GitPaths.DotGit));
        var fix = isWorktree ? $"check that the repository which {folder}/.git names is available; {trustAdvice}" : trustAdvice;
        return Problem.Warning($"git refuses to read this repository ({errors.Split('\n')[0].Trim()})", fix);
    }

    /// <summary>
    /// Returns whether a deployed folder, such as cluster/ or infra/, has uncommitted changes. Untracked files count unless git ignores
    /// them.
    /// </summary>
    public bool IsDirty() => RunGit(["--no-optional-locks", "status", "--porcelain", "--", .. DeployedFolders]) is { Length: > 0 };

    /// <summary>Returns whether this is a shallow clone, as is usual in a CI job.</summary>
    public bool IsShallow() => RunGit("rev-parse", "--is-shallow-repository") == "true";

    /// <summary>Returns whether the commit is HEAD or an ancestor of HEAD. Returns false if the clone lacks the commit.</summary>
    public bool HeadContains(string commit) => IsId(commit) && IsAncestor(commit, "HEAD");

    /// <summary>Returns whether the commit is HEAD or a descendant of HEAD. Returns false if the clone lacks the commit.</summary>
    public bool IsHeadAncestorOf(string commit) => IsId(commit) && IsAncestor("HEAD", commit);

    /// <summary>
    /// Returns whether the first commit includes the second commit's changes to a folder. It does if it descends from the second commit, or
    /// if the folder is identical in both. Returns false if the clone lacks either commit.
    /// </summary>
    public bool HasChangesOf(string commit, string other, string folder) =>
        IsId(commit) && IsId(other) && (IsAncestor(other, commit) || RunGit("diff", "--quiet", commit, other, "--", folder) is not null);

    public bool IsOnABranch() => CurrentBranch() is not null;

    public string? CurrentBranch() => RunGit("symbolic-ref", "--quiet", "--short", "HEAD");

    /// <summary>Returns origin's default branch. If the clone does not record it, returns main or master if there is one.</summary>
    public string? DefaultBranch() => RunGit("symbolic-ref", "--quiet", "refs/remotes/origin/HEAD") is { } name
        ? name.Split('/', 4)[^1]
        : Array.Find(["main", "master"], HasBranch);

    public bool HasBranch(string name) =>
        RunGit("for-each-ref", "--count=1", $"refs/heads/{name}", $"refs/remotes/origin/{name}") is [_, ..];

    /// <summary>Returns the committer's time in seconds since 1970, or null for a commit that the clone lacks.</summary>
    public long? TimeOf(string commit) =>
        IsId(commit) ? Number(RunGit("log", "-1", "--no-show-signature", "--format=%ct", commit, "--")) : null;

    /// <summary>Counts the commits that <paramref name="to"/> has and <paramref name="from"/> lacks.</summary>
    public int CountCommits(string from, string to) => (int)(Number(RunGit("rev-list", "--count", $"{from}..{to}", "--")) ?? 0);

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
    public string[] CommitsWithChanges(string? after, int max = MaxCommitsToSearch)
    {
        // Without --simplify-merges, each merge of an unrelated branch counts if the branch began before a change of these files.
        var range = after is null ? "HEAD" : $"{after}..HEAD";
        string[] paths = [.. DeployedFolders, .. LinkTargets().Take(GitProgram.MaxPathsPerCall)];
        return Lines(RunGit(["rev-list", "--full-history", "--simplify-merges", $"--max-count={max}", range, "--", .. paths]));
    }

    /// <summary>
    /// Returns a short hash of the cluster's files in a commit. The hash stays the same after a squash or rebase that does not change these
    /// files.
    /// </summary>
    public string FilesHashOf(string commit) => ShortHash.Of(RunGit(["ls-tree", commit, "--", .. DeployedFolders]) ?? commit);

    /// <summary>
    /// Returns a hash of the uncommitted edits to the cluster's files. The hash can later identify a commit that contains exactly these
    /// edits.
    /// </summary>
    public string EditsHash()
    {
        var untracked = Paths(["ls-files", "-z", "--others", "--exclude-standard", "--", .. DeployedFolders]);
        var paths = PathsChangedBetween("HEAD").Union(untracked).Order(StringComparer.Ordinal).ToList();
        var existingPaths = paths.Where(path => File.Exists(Path.Combine(root, path)));
        var blobs = existingPaths.Chunk(GitProgram.MaxPathsPerCall).SelectMany(chunk => Lines(RunGit(["hash-object", "--", .. chunk])));
        return ShortHash.Of(paths.Concat(blobs));
    }

    /// <summary>Returns a hash of the changes between two commits, which can be compared with the hash of uncommitted edits.</summary>
    public string EditsHashBetween(string from, string to)
    {
        var paths = PathsChangedBetween(from, to).Order(StringComparer.Ordinal).ToList();
        var existingPaths = PathsChangedBetween("--diff-filter=d", from, to).Order(StringComparer.Ordinal).Select(path => $"{to}:./{path}");
        var blobs = existingPaths.Chunk(GitProgram.MaxPathsPerCall).SelectMany(chunk => Lines(RunGit(["rev-parse", .. chunk])));
        return ShortHash.Of(paths.Concat(blobs));
    }

    /// <summary>Abbreviates a commit id for display.</summary>
    public static string ShortId(string commit) => commit[..Math.Min(commit.Length, 8)];

    /// <summary>Accepts only hexadecimal text, so that git cannot mistake the value for an option.</summary>
    private static bool IsId(string text) => text.All(char.IsAsciiHexDigit);

    private static string[] Lines(string? text) => text?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static long? Number(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private string[] PathsChangedBetween(params string[] commits) =>
        Paths(["--no-optional-locks", "diff", "-z", "--name-only", "--no-renames", "--relative", .. commits, "--", .. DeployedFolders]);

    private string[] Paths(string[] arguments) => GitProgram.Records(root, arguments);

    /// <summary>Returns the paths in this repository to which links in the deployed folders lead.</summary>
    private IEnumerable<string> LinkTargets()
    {
        if (GitPaths.RepositoryRootOf(root) is not { } repositoryRoot) return [];

        var realRoot = GitPaths.RealPath(root);
        return from entry in GitIndex.EntriesUnder(repositoryRoot, DeployedFolders.Select(folder => Path.Combine(realRoot, folder)))
               where entry.Mode == GitMode.Link
               let target = GitPaths.RealPath(entry.Path)
               where GitPaths.IsWithin(repositoryRoot, target)
               let repository = GitPaths.RepositoryRootOf(target)!
               select GitPaths.Relative(realRoot, repository == repositoryRoot ? target : repository);
    }

    private bool IsAncestor(string earlier, string later) =>
        RunGit("merge-base", "--is-ancestor", earlier, later) is not null;

    /// <returns>The output of git, or null if git failed or is not installed.</returns>
    private string? RunGit(params string[] arguments) => GitProgram.Read(root, arguments);
}
