using Quorum.Certificates;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Roll.Back;

/// <summary>
/// Keeps a deployment from bringing back what a person has rolled back. The nodes keep their configuration.
/// They still get new certificates, and lose the secure settings that were removed.
/// </summary>
internal sealed class StandingRollback
{
    private const string Name = "rolled-back";

    private readonly StageContext _context;
    private readonly Deployed _deployed;

    private StandingRollback(StageContext context, Deployed deployed) => (_context, _deployed) = (context, deployed);

    /// <summary>The rollback was interrupted or has halted, so the deployment finishes it.</summary>
    public bool IsUnfinished => _deployed.IsRollingBack;

    public string Warning => WarningOf(_deployed);

    private Advice Overruling => _context.Settings.Consent.Allowing([Name], Advice.Deploy with { OfThisCheckout = true });

    /// <param name="content">What the deployment would bring to the nodes.</param>
    /// <returns>Null when the deployment may bring it.</returns>
    public static StandingRollback? Against(string content, Deployed deployed, StageContext context) =>
        deployed.Rejected?.Content == content && !context.Settings.Consent.AllowsThisRun(Name) ? new(context, deployed) : null;

    /// <summary>Returns the rollback that holds this checkout back, or null. The stack need not have the checkout's slots yet.</summary>
    /// <param name="tag">The tag of the checkout's image.</param>
    public static async Task<StandingRollback?> AgainstCheckoutAsync(string tag, StageContext context, CancellationToken cancellation) =>
        Against(PartContent.OfNodes(tag, context.Settings.Infra.Slots), await context.Deployed.ReadAsync(cancellation), context);

    /// <summary>Returns the slots that the rollback has still to restart.</summary>
    public async Task<List<string>> SlotsLeftAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        if (!IsUnfinished) return [];

        var goal = await new EarlierGoal(cluster.Site, _context.EcsCluster, _context.Settings).ReadAsync(cancellation);
        var current = await cluster.Site.CurrentAsync(cancellation);
        var left = goal.Slots.Where(slot => slot.Target is not null && slot.Target != current.GetValueOrDefault(slot.Name));
        return [.. left.Select(slot => slot.Name)];
    }

    /// <summary>Returns the refusal of a deployment that cannot do without new revisions, or null.</summary>
    /// <param name="changesSlots">Slots would come or go.</param>
    public StageException? Refusal(bool changesSlots) => changesSlots
        ? new(
            $"No slot was added or removed, because {_deployed.StandingRollback}.",
            $"revert or correct what failed, then {Advice.Again}\nto deploy the rejected change after all: {Overruling}")
        : null;

    /// <summary>Finishes an interrupted rollback, and gives the slots their present revisions with the present certificates.</summary>
    public async Task<StageRun<RolledCluster>> RollAsync(CommandRun run, ProvisionedCluster cluster, string stage)
    {
        var services = (await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, run.Cancellation)).Slots;
        if (Refusal(LeavingSlots.AreIn(cluster.Infra) || services.Any(slot => !slot.Exists)) is { } refusal) throw refusal;

        var (outcome, rolled) = await (IsUnfinished ? FinishAsync(run, cluster, stage) : RenewAsync(run, cluster, stage));
        return new(outcome.With(StageOutcome.Warning, WarningOf(_deployed with { IsRollingBack = false })), rolled);
    }

    private string WarningOf(Deployed deployed) => $"{deployed.StandingRollback}. To deploy the rejected change after all: {Overruling}";

    private async Task<StageRun<RolledCluster>> FinishAsync(CommandRun run, ProvisionedCluster cluster, string stage)
    {
        var finished = await new TakingBack(run, cluster).RunAsync(stage, ecsAlone: false);

        // A slot that went back in an earlier run still has the certificate and the secure settings of that day.
        var isDue = await cluster.Certificates.ReadAsync(run.Cancellation) is { AreNodesDue: true };
        var removed = await cluster.Site.RemovedSecureSettingsAsync(run.Cancellation);
        if (!isDue && removed.Count == 0) return finished;

        var (outcome, rolled) = await RenewAsync(run, cluster, stage);
        return new(outcome.With("Rollback", finished.Outcome.Summary), rolled);
    }

    private async Task<StageRun<RolledCluster>> RenewAsync(CommandRun run, ProvisionedCluster cluster, string stage)
    {
        var lives = await cluster.Certificates.ReadAsync(run.Cancellation);
        var renewal = lives is { AreNodesDue: true } ? lives.State.Renewal : null;
        var revisions = lives is null ? [] : await cluster.Site.WithPresentCertificatesAsync(lives.State, run.Cancellation, renewal);

        var services = (await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, run.Cancellation)).Slots;
        var slots = cluster.PresentGoal.Slots.Zip(services, (slot, service) => slot with
        {
            Target = revisions.GetValueOrDefault(slot.Name, service.TaskDefinition!),
            Version = service.Version,
        });
        var goal = await cluster.Site.WithoutRemovedSecureSettingsAsync(new(cluster.Infra.ClusterName, slots), run.Cancellation);
        var policy = RollPolicies.For(run.Settings);
        return await new ProvedRoll(_context, cluster).RunAsync(stage, goal, policy, run.Progress, run.Cancellation);
    }
}
