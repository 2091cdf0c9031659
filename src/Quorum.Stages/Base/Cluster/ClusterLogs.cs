using Quorum.Base.Clients.Logs;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Base.Cluster;

/// <summary>Reads the logs of the slots' containers.</summary>
internal sealed class ClusterLogs(StageContext context, InfraOutputs infra)
{
    public const int DefaultLineCount = 200;

    /// <param name="slot">Null for all slots.</param>
    /// <exception cref="InputException">The cluster has no such slot.</exception>
    public Task<(List<LogLine> Lines, bool AreAll)> ReadLastLinesAsync(
        string? slot, int lines, TimeSpan period, CancellationToken cancellation)
    {
        var names = infra.Slots.Select(each => each.Name).ToList();
        if (infra.Kibana is not null) names.Add(KibanaComponent.Name);

        if (slot is not null && !names.Contains(slot))
            throw new InputException([new("LogsOf", slot, $"one of {Words.List(names)}")]);

        return new SlotLogs(context.Aws.Logs, infra.LogGroup, context.Clock).LastAsync(slot, lines, period, cancellation);
    }
}
