using System.ComponentModel;
using Quorum.Foundation;

namespace Quorum.Workshop;

/// <summary>Runs <c>dotnet format</c> on new and changed files. Files that are unchanged or were only moved are skipped.</summary>
internal static class FormatCheck
{
    private const string BaselineCommit = "4be3468";

    /// <exception cref="StageException">Git is not installed, or the clone lacks the commit to compare with.</exception>
    public static async Task<IReadOnlyList<string>> ChangedFilesAsync(string root)
    {
        var changed = await FilesFromGitAsync(root, "diff", "--name-only", "--find-renames=100%", "--diff-filter=AM", BaselineCommit);
        var untracked = await FilesFromGitAsync(root, "ls-files", "--others", "--exclude-standard");
        return [.. changed, .. untracked];
    }

    /// <exception cref="StageException">A file is not formatted. The message lists each location.</exception>
    public static async Task RunAsync(string root, IReadOnlyList<string> files, bool fix)
    {
        string[] verifyOptions = fix ? [] : ["--verify-no-changes"];
        var skipped = await SkippedPathsAsync(root, files);

        // Skip the analyzer pass of dotnet format. It takes minutes, and the compiler has already run the analyzers on all files.
        string[][] passes = [["style", "Quorum.slnx"], ["whitespace", "--folder"]];
        var findings = new List<string>();
        foreach (var pass in passes)
        {
            var (exit, output) = await DotNet.RunAsync(root, ["format", .. pass, .. verifyOptions, "--exclude", .. skipped]);
            if (exit != 0) findings.Add(output.Trim());
        }

        if (findings.Count > 0)
            throw new StageException($"dotnet format found:\n{string.Join('\n', findings)}", Advice.To("TestFormat").With("--fix"));
    }

    /// <summary>
    /// Returns everything that must not be checked. A list of the files to check would be too long for a command line on Windows.
    /// </summary>
    private static async Task<List<string>> SkippedPathsAsync(string root, IReadOnlyList<string> files)
    {
        var tracked = await FilesFromGitAsync(root, "ls-files");
        var ignored = await PathsFromGitAsync(root, "ls-files", "--others", "--ignored", "--exclude-standard", "--directory");
        return [".git/", .. tracked.Except(files), .. ignored];
    }

    private static Task<IEnumerable<string>> FilesFromGitAsync(string root, params string[] command) =>
        PathsFromGitAsync(root, [.. command, "--", "*.cs"]);

    // Call git directly: this code must run on Nuke 8.0 and 10.1, whose git wrappers have different signatures.
    private static async Task<IEnumerable<string>> PathsFromGitAsync(string root, params string[] command)
    {
        try
        {
            var (exit, output) = await DotNet.RunToolAsync("git", root, ["-c", "core.quotePath=false", .. command]);
            if (exit != 0) throw new StageException($"git cannot compare this clone with {BaselineCommit}.", "git fetch --unshallow");

            // Keep only paths, because the output also contains git's warnings.
            return output.Split(Environment.NewLine).Where(line => line != "" && Path.Exists(Path.Combine(root, line)));
        }
        catch (Win32Exception error)
        {
            throw new StageException("git could not be started.", $"install git, then {Advice.Rerun}", error);
        }
    }
}
