using System.ComponentModel;
using Quorum.Foundation;

namespace Quorum.Workshop;

/// <summary><c>dotnet format</c> on new and changed files. Files that nobody has touched, or that only moved, stay as they are.</summary>
internal static class FormatCheck
{
    private const string Since = "4be3468";

    /// <exception cref="StageException">There is no git, or the clone lacks the commit to compare with.</exception>
    public static async Task<IReadOnlyList<string>> ChangedFilesAsync(string root)
    {
        var changed = await FilesFromGitAsync(root, "diff", "--name-only", "--find-renames=100%", "--diff-filter=AM", Since);
        var untracked = await FilesFromGitAsync(root, "ls-files", "--others", "--exclude-standard");
        return [.. changed, .. untracked];
    }

    /// <exception cref="StageException">A file is not formatted; the message names each place.</exception>
    public static async Task RunAsync(string root, IReadOnlyList<string> files, bool fix)
    {
        string[] verify = fix ? [] : ["--verify-no-changes"];

        // The third pass of dotnet format runs the analyzers. It takes minutes, and the compile has run them on all files.
        string[][] passes = [["style", "Quorum.slnx"], ["whitespace", "--folder"]];
        var found = new List<string>();
        foreach (var pass in passes)
        {
            var (exit, output) = await DotNet.RunAsync(root, ["format", .. pass, .. verify, "--include", .. files]);
            if (exit != 0) found.Add(output.Trim());
        }

        if (found.Count > 0)
            throw new StageException($"dotnet format found:\n{string.Join('\n', found)}", "./build.sh TestFormat --fix");
    }

    // Nuke's wrapper for git has another signature in 10.1 than in 8.0, and this code must run on both.
    private static async Task<IEnumerable<string>> FilesFromGitAsync(string root, params string[] command)
    {
        try
        {
            var (exit, output) = await DotNet.RunToolAsync("git", root, ["-c", "core.quotePath=false", .. command, "--", "*.cs"]);
            if (exit != 0) throw new StageException($"git cannot compare this clone with {Since}.", "git fetch --unshallow");

            // The output has git's warnings too.
            return output.Split(Environment.NewLine).Where(line => File.Exists(Path.Combine(root, line)));
        }
        catch (Win32Exception error)
        {
            throw new StageException("git could not be started.", $"install git, then {StageException.SameCommand}", error);
        }
    }
}
