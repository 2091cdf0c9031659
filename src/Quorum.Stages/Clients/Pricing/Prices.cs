using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Clients.Pricing;

/// <summary>
/// The monthly prices of products. Either all come from AWS's Price List for the region, or all come from the table.
/// </summary>
/// <param name="Of">Returns a product's price, or null when it is not known.</param>
/// <param name="Region">The region that the prices are for. With the table, it may not be the cluster's region.</param>
/// <param name="Source">A text for people that says where the prices come from, and of which day they are.</param>
internal sealed record Prices(Func<Product, decimal?> Of, string Region, string Source)
{
    public static readonly Prices Table = new(
        product => product.ForAMonth(product.InTable),
        Product.TableRegion,
        $"Quorum's table for {Product.TableRegion} of {Product.TableDate}");

    /// <summary>The time limit for all requests together.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Returns the prices of the products. If anything goes wrong with the Price List, it falls back to the table, and
    /// <see cref="Source"/> says why.
    /// </summary>
    /// <param name="whyNotAsk">A reason not to call AWS. Cached prices are still used.</param>
    /// <param name="wire">A handler that replaces request signing and the network.</param>
    public static async Task<Prices> ForAsync(
        QuorumSettings settings,
        IClock clock,
        IReadOnlyCollection<Product> products,
        CancellationToken cancellation,
        string? whyNotAsk = null,
        HttpMessageHandler? wire = null)
    {
        using var list = PriceList.Open(settings, wire);
        if (list is null)
        {
            var isLocal = settings.Cloud == CloudKind.Local;
            var reason = isLocal ? "this profile has no account" : "no Price List serves that region";
            return FromTable(settings.Region, reason);
        }

        var cache = new PriceCache(settings.Root, settings.Region);
        var known = cache.Read(clock.Now);
        var missing = products.Where(product => !known.ContainsKey(product.Usage)).Distinct().ToList();
        if (missing.Count > 0)
        {
            var reason = whyNotAsk ?? await AskAsync();
            if (reason is not null) return FromTable(settings.Region, reason);
        }

        var oldest = products.Select(product => known[product.Usage].Read).Append(clock.Now).Min();
        var source = $"AWS's Price List of {oldest:yyyy-MM-dd}";
        return new(product => known.GetValueOrDefault(product.Usage)?.Month, settings.Region, source);

        async Task<string?> AskAsync()
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(Limit);
            var before = known.Count;
            var failure = await AwsFailures.OrElse(
                unread => unread.Message,
                () => AwsFailures.Classify(PriceList.Right, () => ReadAsync(limit.Token), cancellation));

            // The cache is written after a failure too, so that a slow connection gets further with each run.
            if (known.Count > before) cache.Write(known);
            return failure;
        }

        // The products are read one at a time, because AWS allows few requests a second.
        async Task<string?> ReadAsync(CancellationToken limit)
        {
            foreach (var product in missing)
            {
                // WaitAsync enforces the limit, because the search for credentials ignores the token.
                var month = await list.ReadAsync(product, limit).WaitAsync(limit);
                known[product.Usage] = new(month, clock.Now);
            }

            return null;
        }
    }

    /// <summary>Small amounts keep their cents, so that no price looks like 0.</summary>
    public static string Say(decimal amount) => amount < 10 ? $"{amount:0.00} USD" : $"{amount:N0} USD";

    /// <summary>Returns a text such as <c>+ 120 USD a month</c>.</summary>
    public static string SayChange(decimal amount) => $"{(amount < 0 ? '-' : '+')} {Say(Math.Abs(amount))} a month";

    private static Prices FromTable(string region, string reason)
    {
        var regionNote = region == Table.Region ? "" : $", not for {region}";
        return Table with { Source = $"{Table.Source}{regionNote} ({reason})" };
    }
}
