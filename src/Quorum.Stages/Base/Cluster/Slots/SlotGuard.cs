using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Checks that a planned stack update is safe for the existing volumes and their data. <see cref="SlotChange"/> has the rules.
/// </summary>
internal sealed class SlotGuard(StageContext context)
{
    /// <summary>The slots that the planned stack update removes permanently.</summary>
    private IReadOnlyList<string> _removedSlots = [];

    /// <summary>The slots that would lose their volumes in the planned stack update. Empty if the cluster has not formed yet.</summary>
    public IReadOnlyList<string> Gone { get; private set; } = [];

    /// <summary>Checks the plan without changing anything. Skips the check if the plan changes no volume.</summary>
    /// <exception cref="StageException">The plan would shrink a volume, lose a shard or leave the masters without a quorum.</exception>
    public async Task RequireAsync(IReadOnlyCollection<Quorum.Base.Stack.Graph.PlannedStep> plan, CancellationToken cancellation)
    {
        if (!DriftGuard.ChangesVolumes(plan)) return;

        var (sizes, formed) = await AwsFailures.Explain(
            "The slots' volumes could not be checked", "ec2:DescribeVolumes, ssm:GetParameter",
            async () => (await VolumeSizesAsync(cancellation), await HasFormedAsync(cancellation)));

        var change = new SlotChange(context.Settings.Infra, sizes, DriftGuard.SlotsLosingData(plan));
        change.RequireNoSmallerVolume();
        _removedSlots = [.. change.Leaving.Except(change.Wanted.Slots.Select(slot => slot.Name))];
        if (!formed || change.Leaving.Count == 0) return;

        var (nodes, voting, copies) = await QueryClusterAsync(change, cancellation);
        change.RequireQuorum(nodes, voting);
        change.RequireCopies(nodes, copies);
        Gone = change.Leaving;
    }

    /// <summary>
    /// Deletes the ECS services of removed slots after the stack update. Otherwise Quorum would mistake a leftover service for a slot that
    /// still runs an old image.
    /// </summary>
    public async Task DeleteServicesAsync(CancellationToken cancellation)
    {
        if (_removedSlots.Count == 0) return;
        try
        {
            var services = await context.EcsCluster.ServicesAsync(cancellation);
            var active = services.Where(service => service.Status == "ACTIVE").Select(service => service.ServiceName);
            foreach (var name in active.Intersect(_removedSlots)) await DeleteServiceAsync(context, name, cancellation);
        }
        catch (Exception e) when (e.IsPortFailure)
        {
            throw new StageException(
                $"Quorum removed the slots {string.Join(", ", _removedSlots)}, but could not delete their ECS services: {e.Message}",
                $"delete these services from cluster {context.Settings.EcsClusterName} in the ECS console, then {Advice.Rerun}",
                e);
        }
    }

    internal static Task DeleteServiceAsync(StageContext context, string slot, CancellationToken cancellation)
    {
        var request = new Amazon.ECS.Model.DeleteServiceRequest
        {
            Cluster = context.Settings.EcsClusterName,
            Service = slot,
            Force = true,
        };
        return AwsFailures.Classify(
            $"ecs:DeleteService {slot}", () => context.Aws.Ecs.DeleteServiceAsync(request, cancellation), cancellation);
    }

    /// <summary>
    /// Deletes the names of removed slots from Elasticsearch's allocation exclusions. The next roll would otherwise assume that somebody is
    /// still draining a node, and halt.
    /// </summary>
    public static async Task LiftExclusionAsync(
        ProvisionedCluster cluster, IReadOnlyList<string> gone, CancellationToken cancellation)
    {
        if (gone.Count == 0) return;
        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        await client.ChangeExcludedNamesAsync(names => names.Except(gone), cancellation);
    }

    private async Task<(IReadOnlyList<NodeInfo>, Coordination, IReadOnlyList<ShardCopy>)> QueryClusterAsync(
        SlotChange change, CancellationToken cancellation)
    {
        try
        {
            var cluster = await context.FindClusterAsync(cancellation);
            var addresses = await cluster.NodesAsync(cancellation);
            if (addresses.Count == 0) throw new StageException("no slot has an instance", "");

            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var voting = await client.CoordinationAsync(cancellation);
            var copies = await client.ShardsAsync(cancellation);

            // Read the nodes last, so that a node that leaves while the shards are being read counts as absent.
            var nodes = await client.NodesAsync(cancellation);
            return (nodes, voting, copies);
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            throw change.Unanswered(failure);
        }
    }

    private async Task<bool> HasFormedAsync(CancellationToken cancellation) =>
        await context.Store.ReadBootstrappedAsync(cancellation) is not null;

    private async Task<Dictionary<string, int>> VolumeSizesAsync(CancellationToken cancellation)
    {
        var found = await context.Aws.Ec2.SlotVolumesAsync(context.Settings.ClusterName, cancellation);
        return found
            .GroupBy(volume => volume.Tags.Value(TaggedInstances.SlotTag)!)
            .ToDictionary(slot => slot.Key, slot => (int?)slot.MaxBy(volume => (volume.IsAttached(), volume.Size))!.Size ?? 0);
    }
}
