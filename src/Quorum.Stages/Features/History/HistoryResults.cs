using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;

namespace Quorum.Features.History;

/// <summary>What the command History has listed.</summary>
internal sealed class HistoryResults
{
    public DeploymentRecord? Record { get; set; }

    public List<RunEntry>? Runs { get; set; }
}

internal static class HistoryResultsExtensions
{
    extension(RunResults results)
    {
        public HistoryResults History => results.Section<HistoryResults>();
    }
}
