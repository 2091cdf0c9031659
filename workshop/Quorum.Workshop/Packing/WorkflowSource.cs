using System.ComponentModel;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Quorum.Features.Updates;

namespace Quorum.Workshop.Packing;

/// <summary>The GitHub repository and commit whose reusable workflows the template calls. Unknown values are set to placeholders.</summary>
/// <param name="Warning">The reason why GitHub will not find the workflows, and how to fix that.</param>
internal sealed partial record WorkflowSource(string Repository, string Commit, string? Warning = null)
{
    private const string NoRepository = TemplateLock.RepositoryPlaceholder, NoCommit = TemplateLock.CommitPlaceholder;

    public static WorkflowSource Of(string root) => Of(root, Environment.GetEnvironmentVariable("GITHUB_REPOSITORY"));

    /// <param name="actionsRepository">The repository of the current GitHub Actions run, if any.</param>
    public static WorkflowSource Of(string root, string? actionsRepository)
    {
        var inActions = !string.IsNullOrEmpty(actionsRepository);
        var address = GitHubUrlPattern().Match(inActions ? $"github.com:{actionsRepository}" : Git(root, "ls-remote", "--get-url") ?? "");
        var repository = address.Success ? address.Groups["name"].Value : NoRepository;
        var commit = Git(root, "rev-parse", "--verify", "HEAD") ?? NoCommit;
        if (repository == NoRepository || commit == NoCommit)
            return new(repository, commit,
                $"the workflows call the placeholder {(address.Success ? NoCommit : NoRepository)}, because Quorum was not cloned from "
                + "GitHub: correct 'uses:' in the new .github/workflows, "
                + "or run dotnet new quorum with --workflows-repository and --workflows-commit");

        var pushed = inActions || Git(root, "branch", "--remotes", "--contains", commit) is not null;
        return new(repository, commit, pushed ? null : $"the workflows call {repository} at {commit}: push that commit before they run");
    }

    /// <returns>Git's output, or null if git fails or prints nothing. For example, git may be missing, or the folder may be an unpacked
    /// archive.</returns>
    private static string? Git(string root, params string[] arguments)
    {
        // Without --git-dir, git could use a repository in a parent folder.
        string[] command = ["--git-dir", Path.Combine(root, ".git"), .. arguments];
        try
        {
            var git = Process.RunAndCaptureText("git", command);
            var answer = git.StandardOutput.Trim();
            return git.ExitStatus.ExitCode == 0 && answer.Length > 0 ? answer : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    // Capture only the owner and the repository name, because a remote URL can contain a token.
    [GeneratedRegex(@"(?i)^([a-z+]+://)?([^/]*@)?(ssh\.|www\.)?github\.com(:\d+)?[:/](?<name>[\w-]+/[\w.-]+?)(\.git)?/?$")]
    private static partial Regex GitHubUrlPattern();
}
