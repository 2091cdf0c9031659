using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Logs;
using Quorum.Provisioning;

namespace Quorum.Pipeline;

/// <summary>What the slots' containers wrote.</summary>
internal sealed class ClusterLogs(StageContext context, InfraOutputs infra)
{
    private const int Lines = 200;

    /// <param name="slot">Null for all slots.</param>
    /// <exception cref="InputException">The cluster has no such slot.</exception>
    public Task<IReadOnlyList<LogLine>> LastAsync(string? slot, CancellationToken cancellation)
    {
        var names = infra.Slots.Select(each => each.Name).Concat(infra.Kibana is null ? [] : [Kibana.Name]).ToList();
        return slot is null || names.Contains(slot)
            ? new SlotLogs(context.Aws.Logs, infra.LogGroup, context.Clock).LastAsync(slot, Lines, cancellation)
            : throw new InputException([new("LogsOf", slot, $"one of {string.Join(", ", names)}")]);
    }
}
