using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Cluster.Deployments;

/// <summary>
/// Detects a GitHub workflow that runs on the main branch. Such a checkout is trusted as what the team wants deployed, even if it is too
/// shallow to show earlier commits.
/// </summary>
/// <param name="variable">Reads an environment variable.</param>
internal sealed class MainBranch(string name, string root, Func<string, string?> variable)
{
    public static MainBranch Of(QuorumSettings settings) => new(
        settings.Infra.GitHubBranch, settings.Root, Invocation.Current?.Variable ?? Environment.GetEnvironmentVariable);

    public string Name => name;

    public bool IsCheckedOut => IsWorkflowsCheckout && variable("GITHUB_REF") == $"refs/heads/{name}";

    /// <summary>True in a pull request against the main branch, where the checkout is the result of the merge.</summary>
    public bool IsPreviewed => IsWorkflowsCheckout && variable("GITHUB_BASE_REF") == name;

    /// <summary>True if the build runs inside a workflow's workspace, rather than in a separate clone that a step has created.</summary>
    public bool IsWorkflowsCheckout
    {
        get
        {
            var workspace = variable("GITHUB_WORKSPACE");
            if (variable("GITHUB_ACTIONS") != "true" || string.IsNullOrEmpty(workspace)) return false;

            var below = Path.GetRelativePath(workspace, root);
            return !below.StartsWith("..", StringComparison.Ordinal) && !Path.IsPathRooted(below);
        }
    }
}
