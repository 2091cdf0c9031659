using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Cluster.Deployments;

/// <summary>
/// Detects whether the build runs in a GitHub workflow on the main branch. Quorum then assumes that the checked-out commit is the one that
/// the team wants deployed, even if the clone is shallow and its Git history cannot be checked.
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
