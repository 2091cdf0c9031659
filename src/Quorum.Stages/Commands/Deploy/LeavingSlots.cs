using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Smoke;

namespace Quorum.Pipeline;

/// <summary>Keeps slots that are no longer declared in the stack while the cluster needs them, and removes them afterwards.</summary>
internal sealed class LeavingSlots(StageContext context)
{
    private Released Named => new() { Allow = context.Settings.Provision.Allow };

    public static List<string> Names(InfraOutputs infra) => [.. infra.Slots.Where(slot => slot.Leaving).Select(slot => slot.Name)];

    /// <summary>Also true while a slot is only leaving the seed hosts or the load balancer.</summary>
    public static bool AreIn(InfraOutputs infra) => infra.Unsettled || infra.Slots.Any(slot => slot.Leaving);

    /// <summary>What ProvisionInfra applies.</summary>
    /// <exception cref="StageException">The cluster cannot take the declared shape.</exception>
    public async Task<QuorumSettings> CheckAndKeepAsync(InfraOutputs? present, CancellationToken cancellation)
    {
        var kept = await KeepAsync(present, cancellation);
        if (present is null || !TakesSomething(present)) return kept;
        var (_, refusal) = await new ShapeChange(context, new(context, present)).PlanAsync(cancellation);
        return refusal is null ? kept : throw refusal;
    }

    /// <summary>The same without the check. Slots of a cluster that was never started go at once.</summary>
    public async Task<QuorumSettings> KeepAsync(InfraOutputs? present, CancellationToken cancellation)
    {
        if (present is null) return context.Settings;
        var undeclared = present.Slots.Select(slot => slot.Name).Except(context.Settings.Infra.Slots.Select(slot => slot.Name)).ToList();
        var areUnused = undeclared.Count > 0 && !await HasFormedAsync(cancellation) && !await AnyRunsAsync(undeclared, cancellation);
        return await SettingsAsync(present, areUnused ? Named with { Slots = undeclared } : Named, cancellation);
    }

    /// <summary>For a dry run while the embedded AWS is down.</summary>
    public Task<QuorumSettings> KeepUnaskedAsync(InfraOutputs? present, CancellationToken _) => Task.FromResult(
        present is null ? context.Settings : context.Settings with { Infra = SlotKeeping.Keep(context.Settings.Infra, present, Named) });

    /// <summary>Applies <c>infra/</c> once more, after the reshaping has emptied and stopped all leaving slots.</summary>
    public async Task<ProvisionedCluster> RemoveAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var emptied = Names(cluster.Infra);
        progress.Report(new("reshape", $"update infra/{(emptied.Count > 0 ? $" without {string.Join(", ", emptied)}" : "")}"));
        await SlotGuard.LiftExclusionAsync(cluster, emptied, cancellation);
        await WriterProof.RemoveAbandonedAsync(await cluster.ClientAsync(ClusterUse.Deploy, cancellation), cancellation);
        var result = await new ProvisionInfra(context).UpdateStackAsync(new SlotGuard(context), ReleaseAsync, progress, cancellation);
        return new ProvisionedCluster(context, result.Outputs);

        // Another run may have come in between, if this one stood still until its lock expired.
        async Task<QuorumSettings> ReleaseAsync(InfraOutputs? present, CancellationToken stop) =>
            present is not null && Layout(present).SequenceEqual(Layout(cluster.Infra)) && !await AnyRunsAsync(emptied, stop)
                ? await SettingsAsync(present, Named with { Slots = emptied, Settled = true }, stop)
                : throw new StageException(
                    "No instance was removed: another deployment has changed the slots meanwhile.", $"{Advice.Plan} shows what is left");
    }

    /// <returns>Null when the stack keeps no volume of a removed slot.</returns>
    public static string? HowToDeleteVolumes(InfraOutputs infra) => infra.KeptVolumes.Count == 0 ? null
        : "the volumes of removed slots are kept and billed; to delete them: "
            + Advice.Again.With("--allow", string.Join('+', infra.KeptVolumes.Select(slot => DriftGuard.VolumeOf(slot.Name))));

    /// <summary>What an earlier run has let pass is checked again by RollService, which may have to bring the cluster back first.</summary>
    private bool TakesSomething(InfraOutputs present)
    {
        var declared = context.Settings.Infra.Slots.ToDictionary(slot => slot.Name);
        return present.Slots.Any(slot =>
            declared.TryGetValue(slot.Name, out var next) ? !next.Roles.SequenceEqual(slot.Roles) : !slot.Leaving);
    }

    private async Task<QuorumSettings> SettingsAsync(InfraOutputs present, Released released, CancellationToken cancellation) =>
        context.Settings with
        {
            Infra = await SlotKeeping.KeepAsync(context.Settings.Infra, present, context.Aws.Ec2, released, cancellation),
            Provision = context.Settings.Provision with { Allow = [.. released.Allow, .. released.Slots.Select(DriftGuard.GroupOf)] },
        };

    private Task<bool> HasFormedAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "The cluster's state could not be read", "ssm:GetParameter",
        async () =>
            await context.Store.ReadBootstrappedAsync(cancellation) is not null);

    private Task<bool> AnyRunsAsync(IReadOnlyList<string> slots, CancellationToken cancellation) => AwsFailures.Explain(
        "The slots' services could not be read", "ecs:ListServices, ecs:DescribeServices",
        async () => (await context.EcsCluster.ServicesAsync(cancellation))
            .Any(service => service.DesiredCount > 0 && slots.Contains(service.ServiceName)));

    private static IEnumerable<(string, bool, string)> Layout(InfraOutputs infra) =>
        infra.Slots.Select(slot => (slot.Name, slot.Leaving, string.Join(',', slot.Roles)));
}
