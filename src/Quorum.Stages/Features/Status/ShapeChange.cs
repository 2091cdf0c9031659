using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Images.Content;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Features.Status;

/// <summary>
/// Compares the deployed slots and node roles with those in the profile. It only reads, and works both before and after ProvisionInfra has
/// updated the stack.
/// </summary>
internal sealed class ShapeChange(StageContext context, ProvisionedCluster cluster)
{
    public static Remedy FinishAdvice =>
        $"to finish changing the slots, run {Advice.Deploy}; to undo the change instead, revert the slot settings before you deploy";

    public const string RefusalMessage = "Nothing was changed, because the cluster cannot switch to the slots and roles in the settings";

    private const string ReadFailedMessage = "The cluster's state could not be read";
    private const string Permissions = "ecs:Describe*, ecs:List*, ssm:GetParameter";
    private const long GiB = 1L << 30;

    /// <summary>
    /// Returns the slots that the cluster should have, and the slots to drain and remove. Neither list has a slot whose subnet the Pulumi
    /// update deletes, because that update runs before any draining. <see cref="SlotGuard"/> checks whether such a slot can be deleted
    /// safely.
    /// </summary>
    public Shape TargetShape(Goal declared)
    {
        var goal = DeclaredAttributes.Add(declared, context);
        var zones = new ZoneExchange(context.Settings.Infra, cluster.Infra.Network).Zones
            .Union(cluster.Infra.Slots.Where(slot => slot.Leaving).Select(slot => slot.Zone));
        var leaving = cluster.PresentGoal.Slots.Where(slot => declared.IndexOf(slot.Name) < 0 && zones.Contains(slot.Zone));

        var declaredSizes = context.Settings.Infra.Slots.Select(slot => (slot.Name, Bytes: slot.VolumeSize * GiB));
        var presentSizes = cluster.Infra.Slots.Select(slot => (slot.Name, Bytes: slot.VolumeSize * GiB));
        var sizes = declaredSizes.UnionBy(presentSizes, slot => slot.Name).ToDictionary();
        return new(goal, leaving, sizes);
    }

    /// <returns>The steps that add slots, remove slots or change node roles, and an error if these steps are refused. An unreachable
    /// cluster causes no error here, because the deployment will wait until the cluster responds.</returns>
    public Task<(IReadOnlyList<ReshapeStep> Steps, StageException? Refusal)> PlanAsync(
        CancellationToken cancellation) =>
        AwsFailures.Explain(ReadFailedMessage, Permissions, () => ReadPlanAsync(cancellation));

    /// <summary>Refuses to run a command while a change of the cluster's slots or node roles is unfinished.</summary>
    /// <exception cref="StageException">Some slots still have to be removed or change their roles.</exception>
    public async Task RequireFinishedAsync(CancellationToken cancellation, Remedy? remedy = null)
    {
        var goal = cluster.PresentGoal;
        var ecs = await AwsFailures.Explain(
            ReadFailedMessage, Permissions, async () => await cluster.Site.Ecs.ReadAsync(goal, cancellation));
        var pendingRoleChanges = RoleChanges.Pending(goal, ecs)
            .AsEnumerable()
            .Select(slot => (goal.Slots[slot].Name, ecs.Slots[slot].Roles));

        var what = DescribeUnfinished(pendingRoleChanges);
        if (what is null) return;

        throw new StageException(
            $"Nothing was changed, because an earlier deployment has not finished changing the slots. At the next Deploy, {what}.",
            remedy ?? FinishAdvice);
    }

    /// <summary>
    /// Describes what the next deployment will do about an unfinished slot removal or role change, for example "es-a2 will leave".
    /// </summary>
    /// <param name="pendingRoleChanges">The slots whose role change is still pending, each with its current roles.</param>
    /// <returns>Null when nothing is left to do.</returns>
    public string? DescribeUnfinished(IEnumerable<(string Name, SlotRoles? Roles)> pendingRoleChanges)
    {
        var declared = context.Settings.Infra.Slots.ToDictionary(slot => slot.Name, slot => Roles.Parse(slot.Roles));
        var leavingByIsCancelled = cluster.Infra.Slots.Where(slot => slot.Leaving).Select(slot => slot.Name).ToLookup(declared.ContainsKey);
        var roleChangesByIsCancelled = pendingRoleChanges.ToLookup(
            slot => declared.TryGetValue(slot.Name, out var roles) && !RoleChanges.Differ(slot.Roles, roles),
            slot => slot.Name);

        // Both lookups group the slots by whether the user has cancelled the pending removal or role change by reverting the profile. For
        // example, leaving[true] has the slots that were being removed but are now in the profile again.
        (string Slots, string What)[] parts =
        [
            (Words.List(leavingByIsCancelled[false]), "leave the cluster"),
            (Words.List(leavingByIsCancelled[true]), "stay in the cluster, "
                + "because your profile no longer asks for the scale-in that an earlier deployment began"),
            (Words.List(roleChangesByIsCancelled[false]), "change roles"),
            (Words.List(roleChangesByIsCancelled[true]), "keep the current node roles, "
                + "because your profile no longer asks for the role change that an earlier deployment began"),
        ];
        var phrases = parts.Where(part => part.Slots.Length > 0).Select(part => $"{part.Slots} will {part.What}");
        var text = string.Join("; ", phrases);
        return text.Length > 0 ? text : null;
    }

    public static StageException Refusal(string summary, IReadOnlyList<Rollout.Finding> findings)
    {
        var reasons = findings.Select(finding => $"{Environment.NewLine}  {finding.Name}: {finding.Text}");
        var steps = findings.Select(finding => finding.WayOut).Distinct();
        return new($"{summary}:{string.Concat(reasons)}", string.Join('\n', steps));
    }

    private async Task<(IReadOnlyList<ReshapeStep> Steps, StageException? Refusal)> ReadPlanAsync(
        CancellationToken cancellation)
    {
        var site = cluster.Site;
        var shape = TargetShape(DeclaredGoal());
        var ecs = await site.Ecs.ReadAsync(shape.Goal, cancellation);

        // Query Elasticsearch even if no slot has to change. An earlier, interrupted slot removal may still be moving shards.
        var observed = await ObserveAsync(shape, ecs, cancellation);
        var policy = RollPolicies.For(context.Settings);
        var pace = await site.Store.ReadDrainPaceAsync(cancellation);
        var plan = ReshapePlan.Of(shape, ecs, observed, policy, pace);

        var isRefused = observed.Unread is null && !plan.Refusals.IsEmpty;
        if (!isRefused) return (plan.Steps, null);

        return (plan.Steps, Refusal(RefusalMessage, plan.Refusals));
    }

    private Goal DeclaredGoal()
    {
        var version = ElasticsearchVersion.Parse(context.Settings.ElasticsearchVersion);
        var slots = context.Settings.Infra.Slots
            .Select(slot => new RollSlot(slot.Name, slot.Zone, Roles.Parse(slot.Roles), null, "", version));
        return new(context.Settings.ClusterName, slots);
    }

    private async Task<ClusterSnapshot> ObserveAsync(Shape shape, EcsSnapshot ecs, CancellationToken cancellation)
    {
        if (!await cluster.HasFormedAsync(cancellation))
            return ClusterSnapshot.Unreachable(ecs.At, "not asked", shape.Goal.Slots.Length);

        var connect = await cluster.ConnectorAsync(ClusterUse.Smoke, cancellation);
        return await cluster.Site.Elasticsearch(connect, shape).ReadAsync(shape.Goal, ecs, cancellation);
    }
}
