using Quorum.Foundation;

namespace Quorum.Features.Bootstrap;

/// <summary>One change that Bootstrap shows, and then makes.</summary>
internal sealed record SetupStep(string Description, Func<Task> Run);

/// <param name="Warnings">What Bootstrap cannot or may not put right itself.</param>
internal sealed record SetupPlan(List<SetupStep> Steps, List<Problem> Warnings)
{
    public IEnumerable<string> Descriptions => Steps.Select(step => step.Description);
}
