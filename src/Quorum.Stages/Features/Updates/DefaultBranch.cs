using Quorum.Base.Clients.Git;

namespace Quorum.Features.Updates;

/// <summary>Notices a repository whose default branch is not main, which is the branch that the template deploys.</summary>
internal static class DefaultBranch
{
    public const string MainBranchTrigger = "branches: [main]";

    /// <summary>Warns of a workflow that no push starts. Correcting it is left to the team, because pushes would then deploy.</summary>
    public static string? Warning(string root, string file, string workflow)
    {
        if (!workflow.Contains(MainBranchTrigger, StringComparison.Ordinal)) return null;

        var checkout = new Checkout(root);
        if (checkout.HasBranch("main") || checkout.DefaultBranch() is not ({ } branch and not "main")) return null;

        return $"{file} deploys pushes to main, but this repository's default branch is {branch}. "
            + $"Change 'branches:' in that file, and set gitHubBranch to {branch} in each profile's InfraOptions.";
    }
}
