using Quorum.Base.Stack.Costs;
using Quorum.Pipeline.Plan;

namespace Quorum.Hosting.Reports;

/// <summary>The field <c>plan</c> of <see cref="RunJson"/>.</summary>
internal sealed class PlanForScripts(DeploymentPlan plan)
{
    public IEnumerable<string> Changes => plan.Effects.SelectMany(effect => effect.Lines.DefaultIfEmpty(effect.HeadlinePhrase));

    public IReadOnlyList<string> Differences => plan.Facts.Differences;

    public IReadOnlyList<PlannedLoss> Losses => plan.Losses;

    public IReadOnlyList<string> OwnTargets => plan.OwnTargets;

    public IReadOnlyList<string>? Restarts => plan.RestartedSlots;

    public IEnumerable<RefusalJson> Refusals =>
        plan.Facts.Problems.Where(problem => !problem.IsWarning).DistinctBy(problem => problem.What)
            .Select(problem => new RefusalJson(problem.What, problem.Remedy));

    /// <summary>Skipping a safety rule is no confirmation, so a script that passes these options on never skips one.</summary>
    public IEnumerable<string> Confirmations =>
        WorkflowInputs.InputsIn(string.Join('\n', plan.Facts.Problems.SelectMany(problem => problem.Remedy)))
            .Where(input => !input.StartsWith("skip-rules=", StringComparison.Ordinal))
            .Select(input => $"--{input.Replace('=', ' ')}");

    public MonthlyCost? Cost => plan.Facts.Infra.Cost;

    internal sealed record RefusalJson(string What, IReadOnlyList<string> Next);
}
