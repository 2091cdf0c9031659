namespace Quorum.Foundation;

/// <summary>
/// The git commits from which the cluster's nodes and its Pulumi stack were deployed. Redeploying these commits repairs the cluster without
/// introducing new changes.
/// </summary>
/// <param name="NodesCommit">The commit to run <c>Deploy</c> from, or null if no known commit contains everything that is deployed.</param>
/// <param name="StackCommit">The commit to run <c>ProvisionInfra</c> from, or null if it is unknown.</param>
internal sealed record DeployedCheckout(string? NodesCommit, string? StackCommit)
{
    private const int ShortCommitLength = 8;

    /// <summary>
    /// Whether the Pulumi stack was deployed from a newer commit than the nodes. If so, redeploying the nodes' commit must skip
    /// ProvisionInfra, which would revert the stack.
    /// </summary>
    public bool IsStackNewer { get; init; }

    /// <summary>The commit that the user has checked out. Null in a CI job, which cannot see the checkout on the user's machine.</summary>
    public string? CurrentCommit { get; init; }

    /// <summary>
    /// Whether the user's checkout includes the commit from which the Pulumi stack was deployed. If so, running ProvisionInfra from this
    /// checkout does not revert any infrastructure change.
    /// </summary>
    public bool HasStackCommit { get; init; }

    /// <summary>
    /// Rewrites a suggested deployment command so that it does not deploy unrelated changes by accident. For example, it prepends <c>git
    /// switch</c> to the deployed commit.
    /// </summary>
    public string Format(Advice advice, ShellCommand command)
    {
        if (IsStackNewer && advice.NeedsTheStack) return WithDryRunFirst(command);

        var isProvisionInfra = advice.Target == Advice.ProvisionInfra.Target;
        var commit = isProvisionInfra ? StackCommit : NodesCommit;
        var skipsProvisionInfra = IsStackNewer && !isProvisionInfra && (commit is not null || !HasStackCommit);
        if (skipsProvisionInfra) command = command.With("--skip", Advice.ProvisionInfra.Target);
        if (commit is null) return WithDryRunFirst(command);

        if (commit != CurrentCommit) command = ShellCommand.Of($"git switch --detach {commit[..ShortCommitLength]}").Then(command);
        return command.ToString();
    }

    private static string WithDryRunFirst(ShellCommand command) =>
        $"{command.With("--dry-run")}, and if its plan is what you expect, {command}";
}
