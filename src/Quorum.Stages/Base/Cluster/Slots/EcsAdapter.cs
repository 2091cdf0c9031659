using System.Collections.Concurrent;
using System.Collections.Immutable;
using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Logs;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Cluster.Slots;

/// <summary>ECS behind <see cref="IEcsPort"/>: one service per slot, with the slot's name.</summary>
internal sealed class EcsAdapter(IAmazonECS ecs, string cluster, SlotLogs logs, IClock clock) : IEcsPort
{
    private readonly EcsClusterReader _cluster = new(ecs, cluster);
    private readonly FailedStarts _failedStarts = new(new(ecs, cluster), logs, clock);
    private readonly ConcurrentDictionary<string, SlotService> _seen = new(StringComparer.Ordinal);
    private Goal? _goal;

    public async ValueTask<EcsSnapshot> ReadAsync(Goal goal, CancellationToken cancellation)
    {
        var at = clock.Now;
        _goal = goal;
        var services = _cluster.ServicesAsync(goal.Slots.Select(slot => slot.Name), cancellation);
        var tasks = _cluster.TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], cancellation);
        var ready = await ReadyInstancesAsync(cancellation);
        var byName = (await services).ToDictionary(service => service.ServiceName, StringComparer.Ordinal);

        // The loop below then finds each revision in the reader's cache.
        await _cluster.DefinitionsAsync(byName.Values.Select(service => service.TaskDefinition).OfType<string>(), cancellation);
        var bySlot = (await tasks).ToLookup(task => task.Group ?? "", StringComparer.Ordinal);
        var slots = ImmutableArray.CreateBuilder<SlotService>(goal.Slots.Length);
        foreach (var slot in goal.Slots)
        {
            var service = byName.GetValueOrDefault(slot.Name);
            var (version, roles) = service?.TaskDefinition is { } definition
                ? await RevisionAsync(definition, cancellation)
                : (ElasticsearchVersion.Unknown, null);
            var view = EcsReading.Of(service, bySlot[$"service:{slot.Name}"], version, ready.ContainsKey(slot.Name)) with
            {
                ReadyInstance = ready.GetValueOrDefault(slot.Name),
                Roles = roles,
            };
            if (service is not null) view = await _failedStarts.ExplainAsync(service, view, cancellation);
            _seen[slot.Name] = view;
            slots.Add(view);
        }
        return new EcsSnapshot(at, slots.MoveToImmutable());
    }

    public async ValueTask<ServiceWrite> CreateAsync(int slot, string taskDefinition, CancellationToken cancellation)
    {
        var name = SlotName(slot);
        var request = new CreateServiceRequest
        {
            Cluster = cluster,
            ServiceName = name,
            TaskDefinition = taskDefinition,
            DesiredCount = 1,
            LaunchType = LaunchType.EC2,
            SchedulingStrategy = SchedulingStrategy.REPLICA,
            AvailabilityZoneRebalancing = AvailabilityZoneRebalancing.DISABLED,
            DeploymentConfiguration = Configuration(),
            PlacementConstraints =
            [
                new PlacementConstraint { Type = PlacementConstraintType.MemberOf, Expression = $"attribute:quorum.slot == {name}" },
            ],
            Tags = [new Tag { Key = "quorum:cluster", Value = cluster }, new Tag { Key = "quorum:slot", Value = name }],
        };
        try
        {
            var answer = await AwsFailures.Classify(
                $"ecs:CreateService {name}", () => ecs.CreateServiceAsync(request, cancellation), cancellation);
            return Written(answer.Service, taskDefinition, 1);
        }
        catch (RefusedPortException e) when (e.Message.Contains("not idempotent", StringComparison.OrdinalIgnoreCase))
        {
            // The service already exists: the answer to an earlier call was lost.
            return await UpdateAsync(name, taskDefinition, 1, cancellation);
        }
    }

    public async ValueTask<ServiceWrite> StopAsync(int slot, CancellationToken cancellation) =>
        await UpdateAsync(SlotName(slot), null, 0, cancellation);

    public async ValueTask<ServiceWrite> StartAsync(int slot, string? taskDefinition, CancellationToken cancellation) =>
        await UpdateAsync(SlotName(slot), taskDefinition, 1, cancellation);

    /// <summary>Without force, so ECS refuses when somebody has started the slot again.</summary>
    public async ValueTask DeleteAsync(string slot, CancellationToken cancellation)
    {
        try
        {
            var request = new DeleteServiceRequest { Cluster = cluster, Service = slot };
            await AwsFailures.Classify($"ecs:DeleteService {slot}", () => ecs.DeleteServiceAsync(request, cancellation), cancellation);
        }
        catch (TransientPortException e) when (e.InnerException is AmazonECSException { ErrorCode: "ServiceNotFoundException" })
        {
            // An earlier call has deleted it.
        }
    }

    private string SlotName(int slot) =>
        (_goal ?? throw new InvalidOperationException("Call ReadAsync before writing, to load the slot names.")).Slots[slot].Name;

    private async Task<ServiceWrite> UpdateAsync(string name, string? taskDefinition, int desired, CancellationToken cancellation)
    {
        var request = new UpdateServiceRequest
        {
            Cluster = cluster,
            Service = name,
            TaskDefinition = taskDefinition,
            DesiredCount = desired,
            DeploymentConfiguration = Configuration(),
            AvailabilityZoneRebalancing = AvailabilityZoneRebalancing.DISABLED,
        };
        if (desired > 0 && _seen.TryGetValue(name, out var seen) && NeedsNewDeployment(seen, taskDefinition))
            request.ForceNewDeployment = true;
        var answer = await AwsFailures.Classify(
            $"ecs:UpdateService {name}", () => ecs.UpdateServiceAsync(request, cancellation), cancellation);
        return Written(answer.Service, taskDefinition, desired);
    }

    /// <summary>
    /// ECS starts no task for a deployment that its circuit breaker has ended. And when the same revision starts again, its earlier
    /// failures must not count, because their cause may be gone.
    /// </summary>
    private static bool NeedsNewDeployment(SlotService seen, string? taskDefinition)
    {
        var keepsItsRevision = taskDefinition is null || taskDefinition == seen.TaskDefinition;
        return seen.Rollout == RolloutState.Failed || (keepsItsRevision && seen.FailedTasks > 0);
    }

    private ServiceWrite Written(Service? service, string? taskDefinition, int desired) =>
        new(
            service?.TaskDefinition ?? taskDefinition, service?.DesiredCount ?? desired,
            service?.Deployments?.Find(deployment => deployment.Status == "PRIMARY")?.Id, clock.Now);

    /// <summary>Stop first, then start. ECS must not roll back by itself: only our roll knows about shards.</summary>
    private static DeploymentConfiguration Configuration() => new()
    {
        MinimumHealthyPercent = 0,
        MaximumPercent = 100,
        DeploymentCircuitBreaker = new DeploymentCircuitBreaker { Enable = true, Rollback = false },
    };

    private async Task<Dictionary<string, string?>> ReadyInstancesAsync(CancellationToken cancellation)
    {
        var ready = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var instance in await _cluster.ReadyInstancesAsync(cancellation))
        {
            if (EcsClusterReader.SlotOf(instance) is not { } slot) continue;
            // With two instances for one slot, it is unclear which one is the slot's own.
            if (!ready.TryAdd(slot, instance.Ec2InstanceId)) ready[slot] = null;
        }
        return ready;
    }

    private async Task<(ElasticsearchVersion, SlotRoles?)> RevisionAsync(string revision, CancellationToken cancellation)
    {
        var definition = await _cluster.DefinitionAsync(revision, cancellation);
        return (TaskDefinitionSpec.VersionOf(definition), RoleChanges.RolesOf(definition));
    }
}
