using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Cluster.Deployments;

/// <summary>
/// Recognises a workflow that works on the main branch. Its checkout is the team's decision, and may be too shallow
/// to show any earlier commit.
/// </summary>
/// <param name="variable">Reads an environment variable.</param>
internal sealed class MainBranch(string name, string root, Func<string, string?> variable)
{
    public static MainBranch Of(QuorumSettings settings) => new(
        settings.Infra.GitHubBranch, settings.Root, Invocation.Current?.Variable ?? Environment.GetEnvironmentVariable);

    public string Name => name;

    public bool IsCheckedOut => IsWorkflowsCheckout && variable("GITHUB_REF") == $"refs/heads/{name}";

    /// <summary>A pull request's checkout is what the main branch will be after the merge.</summary>
    public bool IsPreviewed => IsWorkflowsCheckout && variable("GITHUB_BASE_REF") == name;

    /// <summary>A step may also run the build in another folder, such as a clone of its own.</summary>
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
