using Quorum.Base.Clients.Git;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>Keeps the deploy role from trusting only the default of gitHubBranch in a repository that lacks that branch.</summary>
internal static class TrustedBranch
{
    private const string Option = "gitHubBranch", Default = "main";

    /// <exception cref="StageException">The update would lock the workflows out of the deploy role.</exception>
    public static void Require(StackPlan plan, ResourceGraph stack, QuorumSettings settings)
    {
        var writesTrust = settings.Infra.GitHubRepository != "" && plan.Steps.Any(step => step.Name == DriftGuard.DeployRole);
        if (!writesTrust || StackSlots.TrustedBranchOf(stack) == Default) return;
        if (settings.Infra.GitHubBranch != Default || settings.Origin?.SetsOption(Option) == true) return;

        var checkout = new Checkout(settings.Root);
        if (checkout.Head() is null || checkout.HasBranch(Default)) return;

        var branch = checkout.DefaultBranch() ?? checkout.CurrentBranch() ?? "BRANCH";
        throw new StageException(
            $"The stack update was refused. Only workflows on the branch {Default} would get the deploy role, because {Option} is not set, "
                + "but this repository has no such branch.",
            $"name the branch that deploys in {InfraOptions.Parameter} of {ParameterFile.For(settings.Profile)}, "
                + $"such as \"{Option}\": \"{branch}\", then {Advice.Rerun}");
    }
}
