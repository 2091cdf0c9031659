namespace Quorum.Foundation;

/// <summary>The commits that are currently deployed. Deploying from them repairs a cluster without introducing new changes.</summary>
/// <param name="Nodes">The commit to run a deployment from, or null if no known commit contains everything that is deployed.</param>
/// <param name="Stack">The commit to run <c>ProvisionInfra</c> from, or null if it is unknown.</param>
internal sealed record DeployedCheckout(string? Nodes, string? Stack)
{
    /// <summary>
    /// The words that Quorum prints between a suggested dry run and the real command. Quorum suggests a dry run first when no commit
    /// matches the deployed files, because deploying any commit may then change the cluster unexpectedly.
    /// </summary>
    public const string DryRunFirst = "and if its plan is what you expect";

    private const int ShortId = 8;

    /// <summary>
    /// Whether the stack was deployed from a later commit than the nodes. If so, a suggested deployment from the nodes' older commit must
    /// leave the stack unchanged.
    /// </summary>
    public bool KeepsTheStack { get; init; }

    /// <summary>The commit of the user's checkout. Null in a CI job, because the user follows the advice on another machine.</summary>
    public string? Here { get; init; }

    /// <summary>
    /// Whether the user's checkout contains the commit from which the stack was deployed. If so, the advised command can include
    /// ProvisionInfra without reverting the stack.
    /// </summary>
    public bool HasTheStackHere { get; init; }

    /// <param name="command">The advice as a command line.</param>
    public string Write(Advice advice, string command)
    {
        if (KeepsTheStack && advice.NeedsTheStack) return AfterADryRun(command);

        var isOfTheStack = advice.Target == Advice.ProvisionInfra.Target;
        var commit = isOfTheStack ? Stack : Nodes;
        var skipsTheStack = KeepsTheStack && !isOfTheStack && (commit is not null || !HasTheStackHere);
        if (skipsTheStack) command += $" --skip {Advice.ProvisionInfra.Target}";
        if (commit is null) return AfterADryRun(command);

        return commit == Here ? command : $"git switch --detach {commit[..ShortId]} && {command}";
    }

    private static string AfterADryRun(string command) => $"{command} --dry-run, {DryRunFirst}, {command}";
}
