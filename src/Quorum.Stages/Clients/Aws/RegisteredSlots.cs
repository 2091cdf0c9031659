using System.Collections.Concurrent;
using Quorum.Aws;
using Quorum.Rollout;

namespace Quorum.Clients.Aws;

/// <summary>
/// Tracks which slots have a DNS record. Looking up a slot's host name too early would make the VPC resolver cache "not found". This class
/// therefore queries ECS instead of DNS: a slot creates its DNS record before it registers with ECS, and keeps the record when its instance
/// is terminated.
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
