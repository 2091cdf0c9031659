using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Pipeline;

namespace Quorum.History;

/// <summary>What deploying this checkout would change, compared with the deployment history.</summary>
/// <param name="Content">A hash of the checkout's image tag and node settings.</param>
/// <param name="Rollback">Whether the checkout would reapply changes that were rolled back. Null if no rolled-back changes are on
/// record.</param>
internal sealed record NextDeployment(
    DeploymentRecord Record, Configuration Wanted, Manifest Nodes, string Content, RollbackVerdict? Rollback)
{
    /// <summary>
    /// True if Deploy must not update the nodes, because the checkout still contains the changes that Rollback reverted. <c>--allow
    /// rolled-back</c> overrides this.
    /// </summary>
    public bool IsHeld => Rollback is { Holds: true } && !Wanted.Settings.Consent.AllowsThisRun(RollbackVerdict.ConsentName);

    /// <summary>
    /// True if running Rollback now would mark this checkout's node configuration as faulty ("rejected"). False if the configuration
    /// already has that mark.
    /// </summary>
    public bool WouldBeRejected => Record.Deployed.Rejected?.Content != Content
        && Record.History.RollbackPoint is { } point
        && Record.WithRollback(point, new Dictionary<string, long>()).Deployed.Rejected?.Content == Content;

    public Advice Overruling =>
        Wanted.Settings.Consent.Allowing([RollbackVerdict.ConsentName], Advice.Deploy with { OfThisCheckout = true });

    public HeldBackException? Refusal => IsHeld ? Rollback!.Refusal(Record.Deployed, Overruling) : null;

    public IEnumerable<string> Warnings => new[] { Record.History.Damage, IsHeld ? null : Rollback?.Warning }.OfType<string>();

    /// <summary>Compares the checkout with what is deployed. Uses the declared slots, even if they do not exist in AWS yet.</summary>
    /// <param name="tag">The tag of the checkout's image.</param>
    public static Task<NextDeployment> ReadAsync(StageContext context, string tag, CancellationToken cancellation) =>
        ReadAsync(context, tag, [.. PlannedNode.Of(context.Settings.Infra.Slots)], cancellation);

    public static async Task<NextDeployment> ReadAsync(
        StageContext context, string tag, IReadOnlyList<PlannedNode> slots, CancellationToken cancellation)
    {
        var record = await context.Deployed.ReadRecordAsync(cancellation);
        var next = new NextDeployment(record, context.Wanted, context.Wanted.NodesOn(slots), PartContent.OfNodes(tag, slots), null);
        if (record.Deployed.Rejected is null) return next;

        var (deployed, history) = record;
        using var past = new PastConfigurations(context.Settings);
        var facts = new RollbackFacts(deployed, next.Content, next.Nodes)
        {
            Rejected = NodesOf(deployed.Rejected),
            Before = NodesOf(deployed.BeforeRejected ?? deployed.Nodes),
            Running = NodesOf(deployed.Nodes),
        };
        if (history.RejectedSecrets is { Count: > 0 } secrets)
            facts = facts with { RejectedSecrets = secrets, StoredSecrets = await context.StoredSecretsAsync(cancellation) };

        return next with { Rollback = RollbackVerdict.Of(facts) };

        Manifest? NodesOf(DeployedPart? part) => past.ManifestOf(part, history, then => then.Nodes);
    }

    /// <summary>
    /// Lists the settings and files that the deployment changes, worded as in the History command. The stack, the nodes, <c>cluster/</c>
    /// and Kibana are each compared with their last recorded deployment, if they have one.
    /// </summary>
    public IReadOnlyList<string> Changes(bool skipsTheStack = false)
    {
        var deployed = Record.Deployed;
        (DeployedPart? Part, Manifest Next)[] parts =
        [
            (skipsTheStack ? null : deployed.Stack, Wanted.Stack),
            (IsHeld ? null : deployed.Nodes, Nodes),
            (deployed.Definitions, Wanted.Definitions),
            (Wanted.Settings.Kibana ? deployed.Kibana : null, Wanted.Kibana),
        ];
        return StageException.Few([.. parts.SelectMany(each => Record.History.ManifestOf(each.Part)?.Describe(each.Next) ?? [])]);
    }
}
