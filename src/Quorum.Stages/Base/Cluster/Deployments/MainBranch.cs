using System.Text.Json.Nodes;
using Quorum.Base.Clients.Git;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>
/// Detects whether the build runs in a GitHub workflow on the main branch. Quorum then assumes that the checked-out commit is the one that
/// the team wants deployed, even if the clone is shallow and its Git history cannot be checked.
/// </summary>
/// <param name="getVariable">Reads an environment variable.</param>
internal sealed class MainBranch(string name, string root, Func<string, string?> getVariable)
{
    private const string DefaultName = "main", LegacyName = "master", HeadsPrefix = "refs/heads/";

    private readonly Checkout _checkout = new(root);

    public static MainBranch Of(QuorumSettings settings) => new(settings.Infra.GitHubBranch, settings.Root, RunEnvironment.Get);

    /// <summary>The option gitHubBranch. While that has its default, master takes the place of a main that does not exist.</summary>
    public string Name =>
        field ??= name == DefaultName && !_checkout.HasBranch(DefaultName) && DefaultBranch() == LegacyName ? LegacyName : name;

    public bool IsJobOnMain => IsWorkflowsCheckout && IsMain(WorkflowBranch);

    /// <summary>The commit that GitHub reports for a job.</summary>
    public string? JobCommit => getVariable("GITHUB_SHA");

    /// <summary>Advice for a refused run if gitHubBranch may name the wrong branch, and otherwise null.</summary>
    public string? NamingAdvice
    {
        get
        {
            var mayBeWrong = IsWorkflowsCheckout
                ? !IsJobOnMain && !IsPullRequestToMain
                : !_checkout.HasBranch(Name) && _checkout.Head() is not null;
            return mayBeWrong ? $"if your main branch is not named {Name}, set gitHubBranch in the profile's InfraOptions" : null;
        }
    }

    /// <summary>True in a pull request against the main branch, where the checkout is the result of the merge.</summary>
    public bool IsPullRequestToMain => IsWorkflowsCheckout && IsMain(getVariable("GITHUB_BASE_REF"));

    /// <summary>True if the build runs inside a workflow's workspace, rather than in a separate clone that a step has created.</summary>
    public bool IsWorkflowsCheckout
    {
        get
        {
            var workspace = getVariable("GITHUB_WORKSPACE");
            if (getVariable("GITHUB_ACTIONS") != "true" || string.IsNullOrEmpty(workspace)) return false;

            var relativePath = Path.GetRelativePath(workspace, root);
            return !relativePath.StartsWith("..", StringComparison.Ordinal) && !Path.IsPathRooted(relativePath);
        }
    }

    private string? WorkflowBranch =>
        getVariable("GITHUB_REF") is { } gitRef && gitRef.StartsWith(HeadsPrefix, StringComparison.Ordinal)
            ? gitRef[HeadsPrefix.Length..]
            : null;

    private bool IsMain(string? branch) => branch == name || (branch == LegacyName && Name == LegacyName);

    private string? DefaultBranch()
    {
        var file = IsWorkflowsCheckout ? getVariable("GITHUB_EVENT_PATH") : null;
        var eventPayload = File.Exists(file) ? RecordStore.Parse<JsonObject>(File.ReadAllText(file), JsonFormats.Strict) : null;
        if (eventPayload?["repository"] is JsonObject repository && repository["default_branch"] is { } reported) return $"{reported}";

        // A shallow clone has only one branch, which says nothing about the others.
        return _checkout.IsShallow() ? null : _checkout.DefaultBranch();
    }
}
