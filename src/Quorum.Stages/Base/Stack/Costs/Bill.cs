using System.Text;
using Quorum.Base.Clients.Pricing;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Costs;

/// <summary>Formats the monthly cost of a stack's resources, and the effect of a change on that cost.</summary>
internal static class Bill
{
    public static string Render(ResourceGraph graph, Prices prices)
    {
        var items = BilledItems.Of(graph);
        var text = new StringBuilder();
        text.Append($"A month costs {Total(items, prices)} in {prices.Region}{UnpricedNote(items, prices)}:\n");
        foreach (var item in items)
            text.Append(item.UnitPrice(prices) is { } unitPrice
                ? $"{item.Cost(prices),10:N2}  {item} at {unitPrice:#,0.00#}\n"
                : $"{"?",10}  {item}: its price is not known\n");
        return text + Notes(graph, prices);
    }

    /// <summary>
    /// Returns a line for each billable item whose quantity changes, largest change first, followed by the total change in cost. Returns an
    /// empty string if no quantity changes.
    /// </summary>
    public static string RenderChange(ResourceGraph before, ResourceGraph after, Prices prices)
    {
        var changes = ChangesBetween(before, after, prices);
        if (changes.Count == 0) return "";

        var text = new StringBuilder();
        foreach (var item in changes) text.Append(ChangeLine(item, prices));
        text.Append($"Total change: {Summary(before, after, prices)}.\n");

        var removesVolume = before.OfType("aws:ebs/volume:Volume").Any(volume => after.ByUrn(volume.Urn) is null);
        if (removesVolume) text.Append("The volume of a removed slot is billed until you delete it.\n");
        return text.ToString();
    }

    /// <summary>Returns the monthly cost and its change in one line.</summary>
    /// <param name="before">Null if the present cost is unknown.</param>
    public static string Summary(ResourceGraph? before, ResourceGraph after, Prices prices)
    {
        var total = Total(BilledItems.Of(after), prices);
        if (before is null) return $"{total} a month in {prices.Region} after this deployment";

        var changes = ChangesBetween(before, after, prices);
        if (changes.Count == 0) return $"unchanged, {total} a month in {prices.Region}";

        var pricedChanges = changes.Where(item => item.Cost(prices) is not null).ToList();
        var totalChangeText = pricedChanges.Count == 0
            ? "an unknown amount"
            : Prices.FormatChange(Sum(pricedChanges, prices)) + UnpricedNote(changes, prices);
        return $"{totalChangeText}; from {Total(BilledItems.Of(before), prices)} to {total} in {prices.Region}";
    }

    /// <summary>Returns the monthly cost, or null if any price is unknown.</summary>
    public static decimal? Monthly(ResourceGraph graph, Prices prices) =>
        BilledItems.Of(graph).Aggregate<BilledItem, decimal?>(0, (sum, item) => sum + item.Cost(prices)) is { } total
            ? Math.Round(total, 2)
            : null;

    private static List<BilledItem> ChangesBetween(ResourceGraph before, ResourceGraph after, Prices prices) =>
    [
        .. Difference(BilledItems.Of(before), BilledItems.Of(after))
            .OrderByDescending(item => Math.Abs(item.Cost(prices) ?? decimal.MaxValue)),
    ];

    public static string Notes(ResourceGraph graph, Prices prices) =>
        $"Prices: on demand, before tax, from {prices.Source}.\n"
        + "Not counted: traffic, requests, the balancer's capacity units, CPU credits, "
        + "stored snapshots and images, logs"
        + (BilledItems.HasContainerInsights(graph) ? ", Container Insights.\n" : ".\n")
        + SnapshotNotes(StackSlots.SavedOutputs(graph));

    /// <summary>Describes the snapshot schedule. No price is given, because the cost depends on how much the data changes.</summary>
    private static string SnapshotNotes(InfraOutputs? cluster)
    {
        if (cluster?.Snapshots is not { } plan) return "";

        var notes = Describe("Snapshots", plan.Primary);
        if (plan.Bucket is not { } bucket) return notes;

        var transferNote = $"Each GB backed up to {bucket.Region} costs about 0.065 USD extra, for the NAT gateway and the transfer.\n";
        return notes + Describe($"Backups in {bucket.Name}", plan.Backup) + (bucket.Region == cluster.Region ? "" : transferNote);

        static string Describe(string label, SnapshotSchedule schedule) =>
            $"{label}: {TimeSpan.FromDays(30) / schedule.Period:0} are taken each month, and kept for up to {schedule.Days} days. "
            + $"Expect to store one copy of the data plus {schedule.Days} days of changes.\n";
    }

    private static IEnumerable<BilledItem> Difference(IEnumerable<BilledItem> before, IEnumerable<BilledItem> after) =>
        after.Concat(before.Select(item => item with { Count = -item.Count }))
            .GroupBy(item => item.Name, (_, sameItems) => sameItems.First() with { Count = sameItems.Sum(item => item.Count) })
            .Where(item => item.Count != 0);

    private static string ChangeLine(BilledItem item, Prices prices)
    {
        if (item.Cost(prices) is { } cost) return $"{Prices.FormatChange(cost)}: {item}\n";

        var sign = item.Count < 0 ? '-' : '+';
        return $"{sign} an unknown amount: {item}\n";
    }

    private static decimal Sum(IEnumerable<BilledItem> items, Prices prices) =>
        items.Sum(item => item.Cost(prices)) ?? 0;

    private static string Total(IReadOnlyList<BilledItem> items, Prices prices)
    {
        var unpricedCount = items.Count(item => item.Cost(prices) is null);
        if (unpricedCount == 0) return Prices.Format(Sum(items, prices));

        return unpricedCount < items.Count ? $"at least {Prices.Format(Sum(items, prices))}" : "an unknown amount";
    }

    private static string UnpricedNote(IEnumerable<BilledItem> items, Prices prices)
    {
        var unpricedText = string.Join(", ", items.Where(item => item.Cost(prices) is null));
        return unpricedText.Length > 0 ? $", not including {unpricedText}" : "";
    }
}
