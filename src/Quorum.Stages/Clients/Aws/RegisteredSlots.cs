using System.Collections.Concurrent;
using Quorum.Aws;
using Quorum.Rollout;

namespace Quorum.Clients.Aws;

/// <summary>
/// Tracks which slots have a DNS record in the private zone. A name must not be queried before its record exists, because the VPC resolver
/// caches negative responses. A slot writes its record before starting the ECS agent, and the record outlives the instance. Any slot that
/// has ever registered with ECS therefore has a record.
/// </summary>
internal sealed class RegisteredSlots(EcsClusterReader cluster)
{
    private readonly ConcurrentDictionary<string, bool> _seen = new(StringComparer.Ordinal);
    private bool _lacksPermission;

    /// <returns>The slots that have registered with ECS, in the given order, or all slots if ECS cannot be read.</returns>
    public async Task<IReadOnlyList<string>> AmongAsync(IReadOnlyList<string> slots, CancellationToken cancellation)
    {
        if (_lacksPermission || slots.All(_seen.ContainsKey)) return slots;

        return await AwsFailures.OrElse(Unread, async () =>
        {
            var instances = await cluster.InstancesAsync(cancellation);
            var registered = instances.Select(EcsClusterReader.SlotOf).OfType<string>();
            foreach (var slot in registered) _seen[slot] = true;

            return (IReadOnlyList<string>)[.. slots.Where(_seen.ContainsKey)];
        });

        // If ECS cannot be read, assume that all slots are registered. An IAM role that only connects to the cluster may lack ECS
        // permissions.
        IReadOnlyList<string> Unread(Exception failure)
        {
            _lacksPermission = failure is RefusedPortException;
            return slots;
        }
    }
}
