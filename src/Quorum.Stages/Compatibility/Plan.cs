using System.ComponentModel;
using Quorum.Deploy.Planning;

namespace Quorum.Pipeline;

/// <summary>
/// Makes the plan of <c>Plan</c> without printing it, for a program that was written against a release.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Plan(StageContext context)
{
    private readonly DeploymentPlanner _planner = new(context);

    public Task<DeploymentPlan> RunAsync(string? since, CancellationToken cancellation) =>
        _planner.MakeAsync(since, cancellation);
}
