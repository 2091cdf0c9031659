namespace Quorum.Foundation;

/// <summary>The commits from which advice to deploy mends a cluster, and brings nothing new.</summary>
/// <param name="Nodes">The commit for a deployment. It is null when none is known to have all that is deployed.</param>
/// <param name="Stack">The same for <c>ProvisionInfra</c>.</param>
internal sealed record DeployedCheckout(string? Nodes, string? Stack)
{
    /// <summary>Begins the advice when no commit has the deployed files, so that any deployment may bring something new.</summary>
    public const string LookFirst = "after a look at";

    private const int ShortId = 8;

    /// <summary>The stack has a later commit than the nodes, and a deployment of theirs must not take it back.</summary>
    public bool KeepsTheStack { get; init; }

    /// <summary>The commit that the reader's checkout has. It is null in a job, whose advice is read somewhere else.</summary>
    public string? Here { get; init; }

    /// <summary>The reader's checkout contains the stack's commit, so a deployment from there need not skip the stack.</summary>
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

    private static string AfterADryRun(string command) => $"{LookFirst} {command} --dry-run, {command}";
}
