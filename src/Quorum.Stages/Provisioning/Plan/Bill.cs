using System.Text;
using Quorum.Pricing;

namespace Quorum.Provisioning.Plan;

/// <summary>Says what a month of a graph costs, and how a change moves that.</summary>
internal static class Bill
{
    public static string Render(ResourceGraph graph, Prices prices)
    {
        var items = BilledItems.Of(graph);
        var text = new StringBuilder($"A month costs {Total(items, prices)} in {prices.Region}{Without(items, prices)}:\n");
        foreach (var item in items)
            text.Append(item.Each(prices) is { } each
                ? $"{item.Cost(prices),10:N2}  {item} at {each:#,0.00#}\n"
                : $"{"?",10}  {item}: its price is not known\n");
        return text + Notes(graph, prices);
    }

    /// <summary>A line for each item whose count changes, the largest first, and their sum. Empty when there is none.</summary>
    public static string RenderChange(ResourceGraph before, ResourceGraph after, Prices prices)
    {
        var (old, now) = (BilledItems.Of(before), BilledItems.Of(after));
        var changes = now.Concat(old.Select(item => item with { Count = -item.Count }))
            .GroupBy(item => item.Name, (_, both) => both.First() with { Count = both.Sum(item => item.Count) })
            .Where(item => item.Count != 0)
            .OrderByDescending(item => Math.Abs(item.Cost(prices) ?? decimal.MaxValue))
            .ToList();
        if (changes.Count == 0) return "";
        var text = new StringBuilder();
        foreach (var item in changes)
            text.Append(item.Cost(prices) is { } cost
                ? $"{Prices.SayChange(cost)}: {item}\n"
                : $"{(item.Count < 0 ? '-' : '+')} an unknown amount: {item}\n");
        var known = changes.Where(item => item.Cost(prices) is not null).ToList();
        var sum = known.Count == 0 ? "an unknown amount" : Prices.SayChange(Sum(known, prices)) + Without(changes, prices);
        text.Append($"In all: {sum}; from {Total(old, prices)} to {Total(now, prices)} in {prices.Region}.\n");
        if (before.OfType("aws:ebs/volume:Volume").Any(volume => after.ByUrn(volume.Urn) is null))
            text.Append("The volume of a removed slot is billed until you delete it.\n");
        return text.ToString();
    }

    public static string Notes(ResourceGraph graph, Prices prices) =>
        $"Prices: on demand, before tax, from {prices.Source}.\n"
        + "Not counted: traffic, requests, the balancer's capacity units, CPU credits, stored snapshots and images, logs"
        + (BilledItems.HasContainerInsights(graph) ? ", Container Insights.\n" : ".\n");

    private static decimal Sum(IEnumerable<BilledItem> items, Prices prices) => items.Sum(item => item.Cost(prices)) ?? 0;

    private static string Total(IReadOnlyList<BilledItem> items, Prices prices) => items.Count(item => item.Cost(prices) is null) switch
    {
        0 => Prices.Say(Sum(items, prices)),
        var unknown when unknown < items.Count => $"at least {Prices.Say(Sum(items, prices))}",
        _ => "an unknown amount",
    };

    private static string Without(IEnumerable<BilledItem> items, Prices prices) =>
        string.Join(", ", items.Where(item => item.Cost(prices) is null)) is { Length: > 0 } unknown ? $", without {unknown}" : "";
}
