using Quorum.Base.Clients.Pricing;

namespace Quorum.Base.Stack.Costs;

/// <param name="Parts">The priced products that make up one unit of the item.</param>
/// <param name="NameStartsWithUnit">True if the name starts with a unit of measure, such as GiB.</param>
internal sealed record BilledItem(string Name, int Count, IReadOnlyList<Product> Parts, bool NameStartsWithUnit = false)
{
    /// <summary>Returns the monthly price of one unit, or null if the price of any part is unknown.</summary>
    public decimal? UnitPrice(Prices prices) => Parts.Select(prices.PriceOf).Aggregate((sum, price) => sum + price);

    public decimal? Cost(Prices prices) => Count * UnitPrice(prices);

    public override string ToString() => $"{Math.Abs(Count):N0} {(NameStartsWithUnit ? "" : "× ")}{Name}";
}
