using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Roll.Proof;

namespace Quorum.Operations.Roll;

/// <summary>
/// Handles slots that were removed from the configuration: keeps them in the stack while the cluster needs them, then deletes them.
/// </summary>
internal sealed class LeavingSlots(StageContext context)
{
    private Released AllowedRemovals => new() { Allow = context.Settings.Provision.Allow };

    public static List<string> Names(InfraOutputs infra) =>
        [.. infra.Slots.Where(slot => slot.Leaving).Select(slot => slot.Name)];

    /// <summary>Returns true while any slot is being removed from the cluster, the seed hosts or the load balancer.</summary>
    public static bool IsRemovalPending(InfraOutputs infra) => infra.Unsettled || infra.Slots.Any(slot => slot.Leaving);

    /// <summary>
    /// Checks that the cluster can change to the declared slots and roles. Returns the profile's settings, with the slots that are still
    /// being removed added back so that ProvisionInfra does not delete them.
    /// </summary>
    /// <exception cref="StageException">The cluster cannot change to the declared slots and roles.</exception>
    public async Task<QuorumSettings> CheckedSettingsAsync(InfraOutputs? deployed, CancellationToken cancellation)
    {
        var settings = await SettingsWithLeavingAsync(deployed, cancellation);
        if (deployed is null || !RemovesSlotOrChangesRoles(deployed)) return settings;

        var (_, refusal) = await new ShapeChange(context, new(context, deployed)).PlanAsync(cancellation);
        if (refusal is not null) throw refusal;

        return settings;
    }

    /// <summary>
    /// Returns the profile's settings, with the slots that are still being removed added back so that ProvisionInfra does not delete them.
    /// If the cluster was never started, no slots are added back.
    /// </summary>
    public async Task<QuorumSettings> SettingsWithLeavingAsync(InfraOutputs? deployed, CancellationToken cancellation)
    {
        if (deployed is null) return context.Settings;

        var declared = context.Settings.Infra.Slots.Select(slot => slot.Name);
        var undeclared = deployed.Slots.Select(slot => slot.Name).Except(declared).ToList();
        var areUnused = undeclared.Count > 0
            && !await HasFormedAsync(cancellation)
            && !await IsAnyRunningAsync(undeclared, cancellation);

        var released = areUnused ? AllowedRemovals with { Slots = undeclared } : AllowedRemovals;
        return await SettingsAsync(deployed, released, cancellation);
    }

    /// <summary>
    /// Returns the profile's settings plus the slots that are still being removed, without querying AWS. A dry run uses this method while
    /// the embedded AWS is down.
    /// </summary>
    public Task<QuorumSettings> OfflineSettingsAsync(InfraOutputs? deployed, CancellationToken _)
    {
        if (deployed is null) return Task.FromResult(context.Settings);

        var infra = SlotKeeping.Keep(context.Settings.Infra, deployed, AllowedRemovals);
        return Task.FromResult(context.Settings with { Infra = infra });
    }

    /// <summary>Applies <c>infra/</c> again to delete the removed slots, after they have been drained and stopped.</summary>
    public async Task<ProvisionResult> RemoveAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        context.Facts.Discard();
        var drainedSlots = Names(cluster.Infra);
        var withoutClause = drainedSlots.Count > 0 ? $" without {Words.List(drainedSlots)}" : "";
        progress.Report(new("reshape", $"update infra/{withoutClause}"));

        await SlotGuard.LiftExclusionAsync(cluster, drainedSlots, cancellation);
        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        await WriterProof.RemoveAbandonedAsync(client, cancellation);

        var update = new StackUpdate(context, progress);
        return await update.RunAsync(new SlotGuard(context), SettingsWithoutDrainedAsync, cancellation);

        // Check the slots again: if this run stalled until its lock expired, another run may have changed them.
        async Task<QuorumSettings> SettingsWithoutDrainedAsync(InfraOutputs? deployed, CancellationToken token)
        {
            if (deployed is null || !HaveSameSlots(deployed, cluster.Infra) || await IsAnyRunningAsync(drainedSlots, token))
                throw new StageException(
                    "No instance was removed: another deployment has changed the slots meanwhile.",
                    $"to see the remaining changes, run {Advice.Plan}");

            return await SettingsAsync(deployed, AllowedRemovals with { Slots = drainedSlots, Settled = true }, token);
        }
    }

    /// <summary>Returns advice on how to delete the volumes of removed slots. The advice is empty if there are no such volumes.</summary>
    public static Remedy HowToDeleteVolumes(InfraOutputs infra)
    {
        if (infra.KeptVolumes.Count == 0) return Remedy.None;

        var volumes = infra.KeptVolumes.Select(slot => DriftGuard.VolumeOf(slot.Name));

        // Do not repeat this run's command, because its other consents have served their purpose.
        var command = (Advice.Deploy with { OfThisCheckout = true }).With("--allow", string.Join('+', volumes));
        return $"the volumes of removed slots are kept and billed; to delete them: {command}";
    }

    /// <summary>
    /// Returns true if this deployment would begin to remove a slot or to change its node roles. Returns false if an earlier deployment has
    /// already recorded that change in the Pulumi stack.
    /// </summary>
    private bool RemovesSlotOrChangesRoles(InfraOutputs deployed)
    {
        var declared = context.Settings.Infra.Slots.ToDictionary(slot => slot.Name);
        return deployed.Slots.Any(slot =>
            declared.TryGetValue(slot.Name, out var declaredSlot) ? !declaredSlot.Roles.SequenceEqual(slot.Roles) : !slot.Leaving);
    }

    private async Task<QuorumSettings> SettingsAsync(
        InfraOutputs deployed, Released released, CancellationToken cancellation)
    {
        var settings = context.Settings;
        var infra = await SlotKeeping.KeepAsync(settings.Infra, deployed, context.Aws.Ec2, released, cancellation);

        // A failed stack update may have left behind the Auto Scaling group of a removed slot. Quorum normally refuses to delete a slot's
        // group, so allow it here, provided that no removed slot still runs a node.
        var stoppedSlots = deployed.KeptVolumes.Select(slot => slot.Name).ToList();
        if (stoppedSlots.Count > 0 && await IsAnyRunningAsync(stoppedSlots, cancellation)) stoppedSlots = [];

        var releasedGroups = released.Slots.Concat(stoppedSlots).Select(DriftGuard.GroupOf);
        var provision = settings.Provision with { Allow = [.. released.Allow, .. releasedGroups] };
        return settings with { Infra = infra, Provision = provision };
    }

    private Task<bool> HasFormedAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "The SSM parameter that records whether the cluster has formed could not be read", "ssm:GetParameter",
        async () => await context.Store.ReadBootstrappedAsync(cancellation) is not null);

    private Task<bool> IsAnyRunningAsync(IReadOnlyList<string> slots, CancellationToken cancellation) => AwsFailures.Explain(
        "The slots' services could not be read", "ecs:ListServices, ecs:DescribeServices",
        async () =>
        {
            var services = await context.EcsCluster.ServicesAsync(cancellation);
            return services.Any(service => service.DesiredCount > 0 && slots.Contains(service.ServiceName));
        });

    private static bool HaveSameSlots(InfraOutputs one, InfraOutputs other) => Layout(one).SequenceEqual(Layout(other));

    private static IEnumerable<(string, bool, string)> Layout(InfraOutputs infra) =>
        infra.Slots.Select(slot => (slot.Name, slot.Leaving, string.Join(',', slot.Roles)));
}
