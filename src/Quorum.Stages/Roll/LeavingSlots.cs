using Quorum.Clients.Aws;
using Quorum.Cluster;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Smoke;
using Quorum.Status;

namespace Quorum.Roll;

/// <summary>
/// Keeps slots that are no longer declared in the stack while the cluster needs them, and removes them afterwards.
/// </summary>
internal sealed class LeavingSlots(StageContext context)
{
    private Released Named => new() { Allow = context.Settings.Provision.Allow };

    public static List<string> Names(InfraOutputs infra) =>
        [.. infra.Slots.Where(slot => slot.Leaving).Select(slot => slot.Name)];

    /// <summary>True while a slot leaves the cluster, or only leaves the seed hosts or the load balancer.</summary>
    public static bool AreIn(InfraOutputs infra) => infra.Unsettled || infra.Slots.Any(slot => slot.Leaving);

    /// <summary>Returns the settings that ProvisionInfra applies, after it has checked the declared shape.</summary>
    /// <exception cref="StageException">The cluster cannot take the declared shape.</exception>
    public async Task<QuorumSettings> CheckAndKeepAsync(InfraOutputs? present, CancellationToken cancellation)
    {
        var kept = await KeepAsync(present, cancellation);
        if (present is null || !TakesSomething(present)) return kept;

        var (_, refusal) = await new ShapeChange(context, new(context, present)).PlanAsync(cancellation);
        if (refusal is not null) throw refusal;

        return kept;
    }

    /// <summary>
    /// Returns the settings that ProvisionInfra applies, without checking the shape. The undeclared slots of a
    /// cluster that was never started are removed at once.
    /// </summary>
    public async Task<QuorumSettings> KeepAsync(InfraOutputs? present, CancellationToken cancellation)
    {
        if (present is null) return context.Settings;

        var declared = context.Settings.Infra.Slots.Select(slot => slot.Name);
        var undeclared = present.Slots.Select(slot => slot.Name).Except(declared).ToList();
        var areUnused = undeclared.Count > 0
            && !await HasFormedAsync(cancellation)
            && !await AnyRunsAsync(undeclared, cancellation);

        var released = areUnused ? Named with { Slots = undeclared } : Named;
        return await SettingsAsync(present, released, cancellation);
    }

    /// <summary>Returns the settings without asking AWS, for a dry run while the embedded AWS is down.</summary>
    public Task<QuorumSettings> KeepUnaskedAsync(InfraOutputs? present, CancellationToken _)
    {
        if (present is null) return Task.FromResult(context.Settings);

        var infra = SlotKeeping.Keep(context.Settings.Infra, present, Named);
        return Task.FromResult(context.Settings with { Infra = infra });
    }

    /// <summary>
    /// Applies <c>infra/</c> once more, after the reshaping has emptied and stopped all leaving slots.
    /// </summary>
    public async Task<ProvisionedCluster> RemoveAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        context.Facts.Discard();
        var emptied = Names(cluster.Infra);
        var without = emptied.Count > 0 ? $" without {Words.List(emptied)}" : "";
        progress.Report(new("reshape", $"update infra/{without}"));

        await SlotGuard.LiftExclusionAsync(cluster, emptied, cancellation);
        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        await WriterProof.RemoveAbandonedAsync(client, cancellation);

        var update = new StackUpdate(context, progress);
        var result = await update.RunAsync(new SlotGuard(context), ReleaseAsync, cancellation);
        return new ProvisionedCluster(context, result.Outputs);

        // Another run may have come in between, if this one stood still until its lock expired.
        async Task<QuorumSettings> ReleaseAsync(InfraOutputs? present, CancellationToken stop)
        {
            if (present is null || !HaveSameSlots(present, cluster.Infra) || await AnyRunsAsync(emptied, stop))
                throw new StageException(
                    "No instance was removed: another deployment has changed the slots meanwhile.",
                    $"{Advice.Plan} shows what is left");

            return await SettingsAsync(present, Named with { Slots = emptied, Settled = true }, stop);
        }
    }

    /// <returns>No step when the stack keeps no volume of a removed slot.</returns>
    public static Remedy HowToDeleteVolumes(InfraOutputs infra)
    {
        if (infra.KeptVolumes.Count == 0) return Remedy.None;

        var volumes = infra.KeptVolumes.Select(slot => DriftGuard.VolumeOf(slot.Name));
        var command = Advice.Again.With("--allow", string.Join('+', volumes));
        return $"the volumes of removed slots are kept and billed; to delete them: {command}";
    }

    /// <summary>
    /// True when the settings newly remove a slot or change its roles. A change that an earlier run accepted is
    /// left to RollService, which may have to bring the cluster back before it can check it again.
    /// </summary>
    private bool TakesSomething(InfraOutputs present)
    {
        var declared = context.Settings.Infra.Slots.ToDictionary(slot => slot.Name);
        return present.Slots.Any(slot =>
            declared.TryGetValue(slot.Name, out var next) ? !next.Roles.SequenceEqual(slot.Roles) : !slot.Leaving);
    }

    private async Task<QuorumSettings> SettingsAsync(
        InfraOutputs present, Released released, CancellationToken cancellation)
    {
        var settings = context.Settings;
        var infra = await SlotKeeping.KeepAsync(settings.Infra, present, context.Aws.Ec2, released, cancellation);

        // After a failed update, a slot that the outputs do not list may have its group. Without a node, that can go.
        var idle = present.KeptVolumes.Select(slot => slot.Name).ToList();
        if (idle.Count > 0 && await AnyRunsAsync(idle, cancellation)) idle = [];

        var releasedGroups = released.Slots.Concat(idle).Select(DriftGuard.GroupOf);
        var provision = settings.Provision with { Allow = [.. released.Allow, .. releasedGroups] };
        return settings with { Infra = infra, Provision = provision };
    }

    private Task<bool> HasFormedAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "The cluster's state could not be read", "ssm:GetParameter",
        async () => await context.Store.ReadBootstrappedAsync(cancellation) is not null);

    private Task<bool> AnyRunsAsync(IReadOnlyList<string> slots, CancellationToken cancellation) => AwsFailures.Explain(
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
