using System.Text;
using Quorum.Clients.Pricing;
using Quorum.Features.Provisioning;
using Quorum.Features.Provisioning.Plan;
using Quorum.Infra;
using Quorum.Provisioning.Pinning;
using Quorum.Provisioning.Policies;
using Quorum.Settings;

namespace Quorum.Provisioning.Plan;

/// <summary>What ProvisionInfra would create, computed without an account.</summary>
/// <param name="Json">The graph as exported.</param>
public sealed record InfraPlan(ResourceGraph Graph, string Json, GraphDiff Diff, IReadOnlyList<PolicyFinding> Findings)
{
    /// <summary>What changes or goes is always listed in full.</summary>
    private const int MostAdditionsListed = 20;

    /// <param name="since">
    /// An earlier graph to compare with. Null: the one last applied to the embedded AWS; on an account the engine's preview counts.
    /// </param>
    public static async Task<InfraPlan> MakeAsync(QuorumSettings settings, CancellationToken cancellation, string? since = null)
    {
        var json = await GraphExport.ExportAsync(AmiLock.Pinned(settings), settings.Profile);
        var slotsNeedX86 = settings.Infra.Slots.Any(slot => InstanceTypes.Find(slot.InstanceType) is { Arm: false });
        var hasSpareX86Image = settings.Platforms.Count > 1 && !slotsNeedX86;
        var graph = ResourceGraph.Parse(json) with { HasSpareX86Image = hasSpareX86Image };
        if (settings.Cloud == CloudKind.Local) since ??= (await AppliedGraph.ReadAsync(settings, cancellation))?.Json;
        var before = since is null ? null : ResourceGraph.Parse(since) with { HasSpareX86Image = hasSpareX86Image };
        return new(graph, json, GraphDiff.Between(before, graph), GraphPolicies.Check(graph)) { Before = before };
    }

    internal Prices Prices { get; init; } = Prices.Table;

    /// <summary>What is there in the end. It differs from <see cref="Graph"/> when slots stay only until they are drained.</summary>
    internal ResourceGraph Billed
    {
        get => field ?? Graph;
        init => field = value with { HasSpareX86Image = Graph.HasSpareX86Image };
    }

    /// <summary>What has to be priced, also of what goes.</summary>
    internal IReadOnlyCollection<Product> Products =>
        [.. BilledItems.Of(Billed).Concat(BilledItems.Of(Before ?? Billed)).SelectMany(item => item.Parts)];

    private ResourceGraph? Before { get; init; }

    private string PriceChange => Bill.RenderChange(Before ?? Billed, Billed, Prices);

    public string Tree => PlanTree.Render(Graph);

    public string Mermaid => Topology.Mermaid(Graph);

    public string Render() => Render(RenderDiff());

    /// <param name="changes">What would change, in lines.</param>
    public string Render(string changes)
    {
        var text = new StringBuilder(Tree)
            .Append('\n')
            .Append(changes)
            .Append('\n')
            .Append(PriceChange is { Length: > 0 } change ? $"{change}\n" : "")
            .Append(Bill.Render(Billed, Prices))
            .Append('\n');
        if (Findings.Count == 0) text.Append($"Policies: {GraphPolicies.All.Count} checked, none broken.\n");
        foreach (var finding in Findings) text.Append($"Policy broken: {finding}\n");
        return text.ToString();
    }

    /// <summary>Only what differs from the earlier graph, and what that does to the price.</summary>
    internal string RenderComparison() => RenderDiff() + PriceChange switch
    {
        "" => Diff.IsEmpty ? "" : "\nThe price stays the same.\n",
        var change => $"\n{change}{Bill.Notes(Billed, Prices)}",
    };

    public string RenderDiff()
    {
        if (Diff.IsEmpty) return "Nothing to change.\n";
        var text = new StringBuilder($"{Diff.Added.Count} to add, {Diff.Changed.Count} to change, {Diff.Removed.Count} to remove.\n");
        List(text, "+", Diff.Added.Select(resource => $"{PlanTree.Kind(resource.Type)} {resource.Name}"), MostAdditionsListed);
        List(text, "~", Diff.Changed.Select(pair => $"{PlanTree.Kind(pair.Key.Type)} {pair.Key.Name}: {string.Join(", ", pair.Value)}"));
        List(text, "-", Diff.Removed.Select(resource => $"{PlanTree.Kind(resource.Type)} {resource.Name}"));
        return text.ToString();
    }

    private static void List(StringBuilder text, string mark, IEnumerable<string> lines, int most = int.MaxValue)
    {
        var all = lines.Order(StringComparer.Ordinal).ToArray();
        foreach (var line in all.Take(most)) text.Append($"  {mark} {line}\n");
        if (all.Length > most) text.Append($"  {mark} … and {all.Length - most} more\n");
    }
}
