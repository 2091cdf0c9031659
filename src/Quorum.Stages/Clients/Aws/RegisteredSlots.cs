using System.Collections.Concurrent;
using Quorum.Aws;
using Quorum.Rollout;

namespace Quorum.Clients.Aws;

/// <summary>
/// Knows which slots have a name in the private zone. The VPC's resolver remembers for a while that a name is missing,
/// so nobody may ask for one too early. A slot writes its name before it starts its ECS agent, and the name outlives
/// the instance.
/// </summary>
internal sealed class RegisteredSlots(EcsClusterReader cluster)
{
    private readonly ConcurrentDictionary<string, bool> _seen = new(StringComparer.Ordinal);
    private bool _mayNotAsk;

    /// <returns>The slots that have registered with ECS, in the given order, or all when ECS does not tell.</returns>
    public async Task<IReadOnlyList<string>> AmongAsync(IReadOnlyList<string> slots, CancellationToken cancellation)
    {
        if (_mayNotAsk || slots.All(_seen.ContainsKey)) return slots;

        return await AwsFailures.OrElse(Unread, async () =>
        {
            var instances = await cluster.InstancesAsync(cancellation);
            var registered = instances.Select(EcsClusterReader.SlotOf).OfType<string>();
            foreach (var slot in registered) _seen[slot] = true;

            return (IReadOnlyList<string>)[.. slots.Where(_seen.ContainsKey)];
        });

        // A person's role that only connects to the cluster needs no right on ECS.
        IReadOnlyList<string> Unread(Exception failure)
        {
            _mayNotAsk = failure is RefusedPortException;
            return slots;
        }
    }
}
