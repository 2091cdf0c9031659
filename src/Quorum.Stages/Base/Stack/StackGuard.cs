using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout.Driving;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Base.Stack;

/// <summary>The stack does not belong to the cluster that the settings specify. No option overrides this error.</summary>
internal sealed class WrongStackException(string message, Remedy remedy) : StageException(message, remedy);

/// <summary>Refuses to use another cluster's stack, or to create a second stack for an existing cluster.</summary>
internal sealed class StackGuard(QuorumSettings settings, StackClients clients)
{
    private readonly StackIdentity _identity = new(settings);

    public async Task RequireAsync(StackState state, CancellationToken cancellation)
    {
        if (state.Owner is { } owner && _identity.RefusalOfOtherCluster(owner) is { } otherCluster) throw otherCluster;

        var (stateLocation, _) = await StackRecord.ReadAsync(clients.Ssm, settings, cancellation);
        if (_identity.RefusalOfOtherLocation(stateLocation) is { } otherLocation) throw otherLocation;

        // If the stack has one of the cluster's Auto Scaling groups, it owns the cluster, because AWS rejects a second group of the same
        // name. Having the ECS cluster proves nothing, because CreateCluster also succeeds if the cluster already exists.
        var hasEcsCluster = state.Owner is { HasEcsCluster: true };
        if (state.Graph.OfType(AwsTypes.Group).Any() || (hasEcsCluster && stateLocation == _identity.StateLocation)) return;

        var evidence = await EvidenceAsync(state.Owner, cancellation);
        if (evidence is null) return;

        var locationText = stateLocation is null ? "is somewhere else" : $"was in the {stateLocation}";
        throw _identity.WrongBackendError(
            $"The cluster {_identity.Cluster} exists, with {evidence}, but is not in the {_identity.StateLocation}. "
            + $"The cluster's Pulumi state {locationText}.");
    }

    /// <summary>Returns true if the account has a trace of the cluster, even a switched-off one. Pulumi's state is not read.</summary>
    public async Task<bool> ClusterExistsAsync(CancellationToken cancellation) =>
        (await StackRecord.ReadAsync(clients.Ssm, settings, cancellation)).Home is not null
        || await EvidenceAsync(owner: null, cancellation) is not null;

    private Task<string?> EvidenceAsync(StackOwner? owner, CancellationToken cancellation) => AwsFailures.Explain(
        $"Quorum could not check whether the cluster {settings.ClusterName} exists in AWS",
        "ecs:Describe*, ecs:List*, ec2:DescribeVolumes",
        async () => await EvidenceInEcsAsync(owner is { HasEcsCluster: true }, cancellation)
            ?? (owner is null ? await EvidenceInVolumesAsync(cancellation) : null));

    // ECS continues to list a deleted cluster for a while, so check for services and instances instead of the name.
    private async Task<string?> EvidenceInEcsAsync(bool hasEcsCluster, CancellationToken cancellation)
    {
        var ecs = new EcsClusterReader(clients.Ecs, settings.EcsClusterName);
        try
        {
            var services = (await ecs.ServicesAsync(cancellation)).Count(service => service.Status != "INACTIVE");
            if (services > 0) return Words.Count(services, "service");

            // An instance can stay registered with ECS after Destroy has deleted its Auto Scaling group.
            var instances = hasEcsCluster ? 0 : (await ecs.InstancesAsync(cancellation)).Count;
            return instances > 0 ? Words.Count(instances, "instance") : null;
        }
        catch (RefusedPortException e) when (e.InnerException is ClusterNotFoundException)
        {
            return null;
        }
    }

    private async Task<string?> EvidenceInVolumesAsync(CancellationToken cancellation)
    {
        var found = await clients.Ec2.SlotVolumesAsync(settings.ClusterName, cancellation);
        var volumes = found.FindAll(volume => volume.State?.Value is not ("deleting" or "deleted"));
        return volumes.Count == 0 ? null : $"data in {Words.List(volumes.Select(volume => volume.VolumeId))}";
    }
}
