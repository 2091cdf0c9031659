using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Base.Stack.Engines;
using Quorum.Features.Declarations.Deploying;

namespace Quorum.Pipeline.Plan;

/// <summary>The reads that a preview's guards share with its output. They do not become stale, because a preview changes nothing.</summary>
internal sealed class PlanResults
{
    public Task<ProvisionedCluster>? Cluster { get; set; }

    public Task<StackPlan>? Stack { get; set; }

    public Task<RollPreview>? Roll { get; set; }

    public Task<DeclaredPlan>? Declarations { get; set; }

    /// <summary>The result of the command Plan.</summary>
    public PlanText? Text { get; set; }
}

internal static class PlanResultsExtensions
{
    extension(RunResults results)
    {
        public PlanResults Plan => results.Section<PlanResults>();
    }
}
