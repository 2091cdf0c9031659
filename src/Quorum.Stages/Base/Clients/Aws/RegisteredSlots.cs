using System.Collections.Concurrent;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Finds out which slots have a DNS record, without a DNS query: a query that comes too early makes the VPC resolver cache "not found". A
/// slot creates its record before it registers with ECS, so every slot that has ever registered has a record.
/// </summary>
internal sealed class RegisteredSlots(EcsClusterReader cluster)
{
    private readonly ConcurrentDictionary<string, bool> _registeredSlots = new(StringComparer.Ordinal);
    private bool _lacksPermission;

    /// <returns>The slots that have registered with ECS, in the given order, or all slots if ECS cannot be read.</returns>
    public async Task<IReadOnlyList<string>> FilterRegisteredAsync(IReadOnlyList<string> slots, CancellationToken cancellation)
    {
        if (_lacksPermission || slots.All(_registeredSlots.ContainsKey)) return slots;

        return await AwsFailures.OrElse(OnReadFailure, async () =>
        {
            var instances = await cluster.InstancesAsync(cancellation);
            var registered = instances.Select(EcsClusterReader.SlotOf).OfType<string>();
            foreach (var slot in registered) _registeredSlots[slot] = true;

            return (IReadOnlyList<string>)[.. slots.Where(_registeredSlots.ContainsKey)];
        });

        // If ECS cannot be read, assume that all slots are registered. An IAM role that only connects to the cluster may lack ECS
        // permissions.
        IReadOnlyList<string> OnReadFailure(Exception failure)
        {
            _lacksPermission = failure is RefusedPortException;
            return slots;
        }
    }
}
