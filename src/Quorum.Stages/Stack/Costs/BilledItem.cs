using Quorum.Clients.Pricing;

namespace Quorum.Stack.Costs;

/// <param name="Parts">What one of it is made of.</param>
/// <param name="IsMeasure">The name starts with a unit.</param>
internal sealed record BilledItem(string Name, int Count, IReadOnlyList<Product> Parts, bool IsMeasure = false)
{
    /// <summary>A month of one. Null when the price of a part is not known.</summary>
    public decimal? Each(Prices prices) => Parts.Select(prices.Of).Aggregate((sum, price) => sum + price);

    public decimal? Cost(Prices prices) => Count * Each(prices);

    public override string ToString() => $"{Math.Abs(Count):N0} {(IsMeasure ? "" : "× ")}{Name}";
}
