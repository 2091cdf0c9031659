using System.Text;
using System.Text.Json;
using Quorum.Base.Clients.Pricing;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Config;
using Quorum.Infra.Export;

namespace Quorum.Base.Stack.Costs;

/// <summary>What ProvisionInfra would create, computed without an account.</summary>
/// <param name="Json">The planned resources, exported as JSON.</param>
internal sealed record InfraPlan(ResourceGraph Graph, string Json, GraphDiff Diff, IReadOnlyList<PolicyFinding> Findings)
{
    internal const string NoChange = "No resource changes.\n";

    /// <summary>
    /// Limits that keep a plan short: how many new resources it lists by name, and how many resources with only a tag change. New resources
    /// that hold data or run a node are always listed, as are all other changes and removals.
    /// </summary>
    private const int MaxAdditionsListed = 20, MaxRetaggedListed = 5;

    /// <param name="since">An earlier JSON export of the stack's resources, to compare the plan with. On the embedded AWS, the default is
    /// the last deployed stack. On a real account there is no default, because Pulumi's preview reports the changes.</param>
    public static async Task<InfraPlan> MakeAsync(QuorumSettings settings, CancellationToken cancellation, string? since = null)
    {
        var slotsNeedX86 = settings.Infra.Slots.Any(slot => InstanceTypes.Find(slot.InstanceType) is { Arm: false });
        var hasSpareX86Image = settings.Platforms.Count > 1 && !slotsNeedX86;
        if (settings.Cloud == CloudKind.Local) since ??= AppliedGraph.Read(settings)?.Json;
        var before = since is null ? null : ResourceGraph.Parse(since) with { HasSpareX86Image = hasSpareX86Image };
        if (before is not null) before = UnmanagedBlock.RemoveFrom(before, settings.Infra);

        var declared = settings.StackConfig();
        var config = declared with { IgnoreTags = new ForeignTags(declared, before).KeysToIgnore() };
        var json = await GraphExport.ExportAsync(config, settings.Profile);
        var graph = ResourceGraph.Parse(json) with { HasSpareX86Image = hasSpareX86Image };
        return new(graph, json, GraphDiff.Between(before, graph), GraphPolicies.Check(graph)) { Before = before };
    }

    internal Prices Prices { get; init; } = Prices.BuiltIn;

    /// <summary>
    /// The resources that are priced. Unlike <see cref="Graph"/>, they exclude slots that will be removed after draining.
    /// </summary>
    internal ResourceGraph BilledGraph
    {
        get => field ?? Graph;
        init => field = value with { HasSpareX86Image = Graph.HasSpareX86Image };
    }

    /// <summary>The products whose prices are needed, including those of resources that will be removed.</summary>
    internal IReadOnlyCollection<Product> Products =>
        [.. BilledItems.Of(BilledGraph).Concat(BilledItems.Of(Before ?? BilledGraph)).SelectMany(item => item.Parts)];

    /// <summary>Whether the plan changes the stack's outputs, which the later stages read.</summary>
    internal bool ChangesOutputs => Before is null || !JsonElement.DeepEquals(Before.Outputs, Graph.Outputs);

    internal IEnumerable<string> PolicyWarnings =>
        Findings.Select(finding => $"Infrastructure warning: {finding}. Check your InfraOptions and any code that you added in infra/.");

    internal string CostLine => $"cost: {Bill.Summary(Before, BilledGraph, Prices)}";

    internal MonthlyCost Cost => new(Before is null ? null : Bill.Monthly(Before, Prices), Bill.Monthly(BilledGraph, Prices));

    private ResourceGraph? Before { get; init; }

    private string PriceChange => Bill.RenderChange(Before ?? BilledGraph, BilledGraph, Prices);

    public string Tree => PlanTree.Render(Graph);

    public string Mermaid => Topology.Mermaid(Graph);

    public string Render() => Render(RenderDiff());

    /// <param name="changes">The lines that describe the planned changes.</param>
    public string Render(string changes)
    {
        var text = new StringBuilder(Tree)
            .Append('\n')
            .Append(changes)
            .Append('\n')
            .Append(PriceChange is { Length: > 0 } change ? $"{change}\n" : "")
            .Append(Bill.Render(BilledGraph, Prices))
            .Append('\n');
        const string policyExplanation = "These are Quorum's rules for a stack, e.g. nothing is public and everything is encrypted.";
        if (Findings.Count == 0) text.Append($"Policies: {GraphPolicies.All.Count} checked, none broken. {policyExplanation}\n");
        foreach (var line in PolicyWarnings) text.Append($"{line}\n");
        return text.ToString();
    }

    /// <summary>Formats only the added, changed and removed resources, and their effect on the price.</summary>
    internal string RenderComparison() => RenderDiff() + PriceChange switch
    {
        "" => Diff.IsEmpty ? "" : "\nThe price stays the same.\n",
        var change => $"\n{change}{Bill.Notes(BilledGraph, Prices)}",
    };

    public string RenderDiff()
    {
        if (Diff.IsEmpty) return NoChange;
        var text = new StringBuilder($"{Diff.Added.Count} to add, {Diff.Changed.Count} to change, {Diff.Removed.Count} to remove.\n");
        var added = InOrder(Diff.Added);
        var listedCount = CountAdditionsToList(added);
        foreach (var resource in added.Take(listedCount)) text.Append($"  + {Name(resource)}\n");
        if (added.Count > listedCount)
            text.Append($"  + … and {added.Count - listedCount} more: {SummarizeKinds(added.Skip(listedCount))}\n");

        var inputs = Diff.Changed.ToDictionary(change => change.Key.Urn, change => Words.List(change.Value));
        var changed = InOrder(Diff.Changed.Select(change => change.Key));

        // Summarize tag-only changes, because a single new tag changes nearly every resource.
        var retagged = Diff.Changed.Where(change => change.Value.All(IsTags)).Select(change => change.Key).ToHashSet();
        if (retagged.Count <= MaxRetaggedListed) retagged.Clear();
        foreach (var resource in changed.Except(retagged)) text.Append($"  ~ {Name(resource)}: {inputs[resource.Urn]}\n");
        if (retagged.Count > 0) text.Append($"  ~ only the tags of {Words.Count(retagged.Count, "resource")}{TagChange()}\n");
        foreach (var resource in InOrder(Diff.Removed)) text.Append($"  - {Name(resource)}\n");
        return text.ToString();
    }

    private static bool IsTags(string input) => input is "tags" or "tagSpecifications";

    private string TagChange()
    {
        var (before, after) = (TagsOf(Before), TagsOf(Graph));
        var changes = after.Except(before).Select(tag => $"+ {tag}").Concat(before.Except(after).Select(tag => $"- {tag}"));
        return changes.Any() ? $": {Words.List(changes)}" : "";

        static List<string> TagsOf(ResourceGraph? graph) =>
            [.. (JsonOption.ReadMap(graph?.Config.GetValueOrDefault("tags") ?? "") ?? []).Select(tag => $"{tag.Key}={tag.Value}")];
    }

    /// <summary>Returns how many added resources to list. A truncated list omits the alarms, because each slot has ten.</summary>
    private static int CountAdditionsToList(List<GraphResource> added)
    {
        if (added.Count <= MaxAdditionsListed) return added.Count;

        var vital = added.Count(resource => PlanTree.IsVital(resource.Type));
        var withoutAlarms = added.Count(resource => resource.Type != AwsTypes.Alarm);
        return Math.Max(vital, Math.Min(withoutAlarms, MaxAdditionsListed));
    }

    private static string Name(GraphResource resource) => $"{PlanTree.Kind(resource.Type)} {resource.Name}";

    private static List<GraphResource> InOrder(IEnumerable<GraphResource> resources) =>
        [.. resources.OrderBy(resource => PlanTree.Rank(resource.Type)).ThenBy(Name, StringComparer.Ordinal)];

    private static string SummarizeKinds(IEnumerable<GraphResource> resources)
    {
        const int listedCount = 3;
        var kinds = resources.CountBy(resource => PlanTree.Kind(resource.Type)).OrderByDescending(kind => kind.Value).ToList();
        var commonestKinds = Words.List(kinds.Take(listedCount).Select(kind => $"{kind.Key} × {kind.Value}"));
        return kinds.Count > listedCount ? $"{commonestKinds} and others" : commonestKinds;
    }
}

/// <summary>The monthly cost in USD before and after a deployment. Each is null if it is not known.</summary>
internal sealed record MonthlyCost(decimal? Before, decimal? After);
