using System.ComponentModel;
using Quorum.Deploy.Planning;

namespace Quorum.Pipeline;

/// <summary>Creates the same plan as <c>Plan</c>, without printing it. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Plan(StageContext context)
{
    private readonly DeploymentPlanner _planner = new(context);

    public Task<DeploymentPlan> RunAsync(string? since, CancellationToken cancellation) =>
        _planner.CreateAsync(since, cancellation);
}
