using Pulumi.Automation;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>Builds the messages that describe an update, or explain why a stack has no cluster.</summary>
internal static class StackMessages
{
    /// <summary>Describes what an update is about to do.</summary>
    public static string Describe(StackPlan plan) => Describe(plan, operation => $"to {operation}");

    /// <summary>
    /// Builds ProvisionInfra's result: a summary line, and named values such as the number of slots. Do not rename those values, because
    /// users' scripts may read them.
    /// </summary>
    /// <param name="embeddedReport">The embedded AWS's report on its resources, or null for an AWS profile.</param>
    /// <param name="adoptedUrns">The URNs of the resources that the run has imported into the stack.</param>
    public static StageOutcome OutcomeOf(
        StackPlan plan, InfraOutputs outputs, string stack, EmbeddedAccount.Report? embeddedReport, IReadOnlyCollection<string> adoptedUrns)
    {
        var (summary, facts) = embeddedReport is null
            ? ($"stack {stack}: {Describe(plan, PastTense)}",
                [("slots", $"{outputs.Slots.Count}"), ("unchanged", $"{plan.UnchangedCount}"), .. Counts(plan)])
            : DescribeEmbedded(plan, outputs, embeddedReport);
        if (adoptedUrns.Count > 0) summary += $"; adopted {Words.List(adoptedUrns.Select(urn => urn.Split("::")[^1]))}";
        return plan.IsEmpty && adoptedUrns.Count == 0
            ? StageOutcome.Unchanged(ProvisionStage.Name, summary, facts)
            : StageOutcome.Changed(ProvisionStage.Name, summary, facts);
    }

    public static StageException NoCluster(StackState stack, QuorumSettings settings)
    {
        var profile = settings.Profile;
        if (!stack.Exists && settings.Cloud == CloudKind.Aws)
            return new($"There is no stack {profile} yet.", Advice.ProvisionInfra.With("--profile", profile));

        var destroyPlan = DestroyPlan.Of(stack.Graph, []);
        var kept = destroyPlan.KeptNames;
        if (destroyPlan.Deleted.Count + kept.Count == 0)
            return new($"Nothing is provisioned for the profile {profile} yet.", Advice.ProvisionInfra);

        if (destroyPlan.Deleted.Count > 0)
            return new(
                $"The stack {profile} has {Words.Count(destroyPlan.Deleted.Count + kept.Count, "resource")}, but no complete cluster.",
                $"to create the missing resources, run {Advice.Deploy}\nto delete the existing resources, run {Advice.To("Destroy")}");

        return new(
            $"The cluster of the profile {profile} was destroyed. Destroy kept "
                + $"{Words.Count(kept.Count, "resource")}, which still cost money in a real AWS account: {Words.List(kept)}.",
            $"to start the cluster with the data that was kept, run {Advice.Deploy}\n"
                + $"to delete that data too, see {Advice.Docs("tear-down")}");
    }

    private static string Describe(StackPlan plan, Func<string, string> verb) => plan switch
    {
        { IsEmpty: true } => "nothing to change",
        { Steps: [] } => "outputs updated",
        _ => Words.List(Counts(plan).Select(count => $"{count.Number} {verb(count.Operation)}")),
    };

    private static string PastTense(string operation) => operation switch
    {
        "read" => operation,
        [.., 'e'] => $"{operation}d",
        _ => $"{operation}ed",
    };

    private static IEnumerable<(string Operation, string Number)> Counts(StackPlan plan) =>
        from count in StackPlan.MergeReplacementSteps(plan.Steps).CountBy(step => step.Operation)
        orderby count.Key
        select ($"{count.Key}".ToLowerInvariant(), $"{count.Value}");

    private static (string Summary, (string, string)[] Facts) DescribeEmbedded(
        StackPlan plan, InfraOutputs outputs, EmbeddedAccount.Report embeddedReport)
    {
        var (added, changed, removed) = (Count(OperationType.Create), Count(OperationType.Update), Count(OperationType.Delete));
        changed += Count(OperationType.Replace);
        var resources = plan.UnchangedCount + added + changed;
        (string, string)[] facts =
        [
            ("resources", $"{resources}"), ("slots", $"{outputs.Slots.Count}"), ("added", $"{added}"), ("changed", $"{changed}"),
            ("removed", $"{removed}"), ("kept on record only", $"{embeddedReport.NoLocalMeaning.Sum(kind => kind.Count)}"),
        ];

        var summary = $"{resources} resources, {outputs.Slots.Count} slots in {outputs.Zones.Count()} zones";
        if (added > 0 && plan.UnchangedCount > 0) summary += $", {added} added";
        if (changed > 0) summary += $", {changed} changed";
        if (removed > 0) summary += $", {removed} removed";
        return (plan.IsEmpty ? $"{summary}: nothing to change" : summary, facts);

        int Count(OperationType operation) => plan.Steps.Count(step => step.Operation == operation);
    }
}
