using Pulumi.Automation;
using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>
/// Reports stack changes. An update's deletions, replacements, adoptions and repairs are always printed by name. Other changes are
/// counted, for logs, dry runs and the report.
/// </summary>
internal sealed class StackLog(IProgress<StageProgress> progress)
{
    public const string ForeignTagsItem = "tags added by others";

    private const string Create = "create", Update = "update";

    /// <summary>A longer list of types or resources is printed as a count.</summary>
    private const int MaxListed = 5;

    private readonly HashSet<string> _reportedTags = [];
    private readonly List<(string Name, string Line)> _plannedRows = [];

    /// <summary>The URNs of the existing resources that this run has imported into the stack.</summary>
    public HashSet<string> AdoptedUrns { get; } = [];

    /// <summary>The resources that this run found to be missing from the account, by URN.</summary>
    public Dictionary<string, GraphResource> MissingResources { get; } = [];

    /// <summary>The planned changes as rows for the report, such as "resources to create" with the value "3 Volume".</summary>
    public IEnumerable<KeyValuePair<string, string>> PlannedRows =>
        _plannedRows.GroupBy(each => each.Name, each => each.Line, (name, lines) => KeyValuePair.Create(name, string.Join("; ", lines)));

    public void Report(string name, string state, string? detail = null) => progress.Report(StageProgress.Notice(name, state, detail));

    public void Warn(string warning) => progress.Warn(warning);

    public void ReportAdopted(GraphResource resource)
    {
        AdoptedUrns.Add(resource.Urn);
        Report(resource.Name, "adopted", resource.Id);
    }

    /// <summary>Names each key once, although a run may preview the stack several times.</summary>
    public void ReportForeignTags(IEnumerable<string> keys)
    {
        var newKeys = keys.Where(_reportedTags.Add).ToList();
        if (newKeys.Count > 0) Report(ForeignTagsItem, "kept", $"from now on, deployments ignore {Words.OneLine(Words.List(newKeys))}");
    }

    /// <summary>Names the resources that hold data or run the nodes, and counts the many others.</summary>
    public void ReportTeardown(StackPlan plan)
    {
        var counted = plan.Steps.Where(step => !PlanTree.IsVital(step.Type)).Select(step => step.Urn).ToList();
        if (counted.Count <= MaxListed) counted.Clear();

        ReportPlan(plan.Without(counted), "will");
        if (counted.Count > 0) Report("will delete", $"{counted.Count} other resources, which --dry-run lists");
    }

    public void ReportMissing(IEnumerable<GraphResource> resources)
    {
        foreach (var resource in resources.Where(each => MissingResources.TryAdd(each.Urn, each)))
            Report(resource.Name, "is gone", $"the account no longer has the {KindOf(resource.Type)} {resource.Id}");
    }

    /// <param name="verbPrefix">Either "will" or "would".</param>
    public void ReportPlan(StackPlan plan, string verbPrefix)
    {
        var byVerb = StackPlan.MergeReplacementSteps(plan.Steps).GroupBy(step => VerbOf(step, plan));
        foreach (var steps in byVerb.OrderBy(steps => steps.Key is Create or Update).ThenBy(steps => steps.Key, StringComparer.Ordinal))
        {
            var kinds = steps.GroupBy(step => KindOf(step.Type), step => step.Name).OrderBy(kind => kind.Key, StringComparer.Ordinal);
            var showsCountOnly = steps.Key is Create or Update;
            var lines = showsCountOnly
                ? [Words.List(kinds.Select(kind => $"{kind.Count()} {kind.Key}"))]
                : kinds.Select(kind => $"{kind.Key} {Words.List(kind.Order(StringComparer.Ordinal))}");
            foreach (var line in lines)
            {
                _plannedRows.Add(($"resources to {steps.Key}", line));
                var text = showsCountOnly && kinds.Count() > MaxListed ? Words.Count(steps.Count(), "resource") : line;
                progress.Report(
                    StageProgress.Notice($"{verbPrefix} {steps.Key}", text) with { IsForLogs = showsCountOnly && verbPrefix == "will" });
            }
        }
    }

    private string VerbOf(PlannedStep step, StackPlan plan) => step.Operation switch
    {
        OperationType.Import => "adopt",
        OperationType.Create when MissingResources.ContainsKey(step.Urn) => "recreate",
        OperationType.Update when plan.Drifted.Contains(step.Urn) => "repair",
        _ => $"{step.Operation}".ToLowerInvariant(),
    };

    private static string KindOf(string type) => type.Split(':')[^1];
}
