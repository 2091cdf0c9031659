using Quorum.Foundation;
using Quorum.Logs;
using Quorum.Provisioning;

namespace Quorum.Pipeline;

/// <summary>What the slots' containers wrote.</summary>
internal sealed class ClusterLogs(StageContext context, InfraOutputs infra)
{
    private const int Lines = 200;

    /// <param name="slot">Null for all slots.</param>
    /// <exception cref="InputException">The cluster has no such slot.</exception>
    public Task<IReadOnlyList<LogLine>> LastAsync(string? slot, CancellationToken cancellation) =>
        slot is null || infra.Slots.Any(each => each.Name == slot)
            ? new SlotLogs(context.Aws.Logs, infra.LogGroup, context.Clock).LastAsync(slot, Lines, cancellation)
            : throw new InputException([new("LogsOf", slot, $"one of {string.Join(", ", infra.Slots.Select(each => each.Name))}")]);
}
