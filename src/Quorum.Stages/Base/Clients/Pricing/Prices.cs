using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Pricing;

/// <summary>The monthly prices of products. They come either all from the AWS Price List or all from Quorum's built-in table.</summary>
/// <param name="PriceOf">Returns a product's price, or null when it is not known.</param>
/// <param name="Region">The region that the prices apply to. For built-in prices, it may differ from the cluster's region.</param>
/// <param name="Source">A description of the source and date of the prices, for display.</param>
internal sealed record Prices(Func<Product, decimal?> PriceOf, string Region, string Source)
{
    public static readonly Prices BuiltIn = new(
        product => product.ToMonthlyPrice(product.BuiltInPrice),
        Product.BuiltInPriceRegion,
        $"Quorum's built-in table for {Product.BuiltInPriceRegion} as of {Product.BuiltInPriceDate}");

    /// <summary>The time limit for all requests together.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Returns the prices of the products. If the Price List cannot be read, it falls back to Quorum's built-in table, and
    /// <see cref="Source"/> includes the reason.
    /// </summary>
    /// <param name="whyNoLivePrices">A reason not to call AWS. Cached prices are still used.</param>
    /// <param name="handlerOverride">A handler that replaces request signing and the network.</param>
    public static async Task<Prices> ForAsync(
        QuorumSettings settings,
        IClock clock,
        IReadOnlyCollection<Product> products,
        CancellationToken cancellation,
        string? whyNoLivePrices = null,
        HttpMessageHandler? handlerOverride = null)
    {
        using var priceList = PriceList.Open(settings, clock, handlerOverride);
        if (priceList is null)
        {
            var isLocal = settings.Cloud == CloudKind.Local;
            var reason = isLocal ? "this profile has no AWS account" : "the AWS Price List is not available for that region";
            return FromTable(settings.Region, reason);
        }

        var cache = new PriceCache(settings.Root, settings.Region);
        var knownPrices = cache.Read(clock.Now);
        var missing = products.Where(product => !knownPrices.ContainsKey(product.CacheKey)).Distinct().ToList();
        if (missing.Count > 0)
        {
            var reason = whyNoLivePrices ?? await FetchAsync();
            if (reason is not null) return FromTable(settings.Region, reason);
        }

        var oldest = products.Select(product => knownPrices[product.CacheKey].Read).Append(clock.Now).Min();
        var source = $"AWS's Price List as of {oldest:yyyy-MM-dd}";
        return new(product => knownPrices.GetValueOrDefault(product.CacheKey)?.Month, settings.Region, source);

        async Task<string?> FetchAsync()
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(TimeLimit);
            var cachedCount = knownPrices.Count;
            var failure = await AwsFailures.OrElse(
                failure => failure.Message,
                () => AwsFailures.Classify(PriceList.Permission, () => ReadAsync(limit.Token), cancellation));

            // The cache is written even after a failure, so that the next run only has to request the remaining prices.
            if (knownPrices.Count > cachedCount) cache.Write(knownPrices);
            return failure;
        }

        // The products are read one at a time, because AWS allows few requests a second.
        async Task<string?> ReadAsync(CancellationToken limit)
        {
            foreach (var product in missing)
            {
                // WaitAsync enforces the timeout, because the SDK's credential lookup ignores the cancellation token.
                var monthlyPrice = await priceList.ReadAsync(product, limit).WaitAsync(limit);
                knownPrices[product.CacheKey] = new(monthlyPrice, clock.Now);
            }

            return null;
        }
    }

    /// <summary>Formats an amount in USD. Small amounts include cents, so that they are not rounded to 0.</summary>
    public static string Format(decimal amount) => amount < 10 ? $"{amount:0.00} USD" : $"{amount:N0} USD";

    /// <summary>Returns a text such as <c>+ 120 USD a month</c>.</summary>
    public static string FormatChange(decimal amount) => $"{(amount < 0 ? '-' : '+')} {Format(Math.Abs(amount))} a month";

    private static Prices FromTable(string region, string reason)
    {
        var regionNote = region == BuiltIn.Region ? "" : $", because the prices for {region} could not be read";
        return BuiltIn with { Source = $"{BuiltIn.Source}{regionNote} ({reason})" };
    }
}
