using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Pricing;

/// <summary>What products cost a month: all from AWS's Price List for the region, or all from the table.</summary>
/// <param name="Of">Null when the price is not known.</param>
/// <param name="Region">Whose prices these are. With the table, it may not be the cluster's.</param>
/// <param name="Source">For people: where they are from, and of which day.</param>
internal sealed record Prices(Func<Product, decimal?> Of, string Region, string Source)
{
    public static readonly Prices Table = new(
        product => product.ForAMonth(product.InTable),
        Product.TableRegion,
        $"Quorum's table for {Product.TableRegion} of {Product.TableDate}");

    /// <summary>For all requests together.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    /// <summary>Never fails for a price: whatever goes wrong, the table serves, and <see cref="Source"/> says why.</summary>
    /// <param name="whyNotAsk">A reason not to call AWS. Cached prices still serve.</param>
    /// <param name="wire">Takes the place of the signature and the network.</param>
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
            return Instead(settings.Cloud == CloudKind.Local ? "this profile has no account" : "no Price List serves that region");
        var cache = new PriceCache(settings.Root, settings.Region);
        var known = cache.Read(clock.Now);
        var missing = products.Where(product => !known.ContainsKey(product.Usage)).Distinct().ToList();
        if (missing.Count > 0 && (whyNotAsk ?? await AskAsync()) is { } why) return Instead(why);
        var day = products.Select(product => known[product.Usage].Read).Append(clock.Now).Min();
        return new(product => known.GetValueOrDefault(product.Usage)?.Month, settings.Region, $"AWS's Price List of {day:yyyy-MM-dd}");

        Prices Instead(string reason) =>
            Table with { Source = $"{Table.Source}{(settings.Region == Table.Region ? "" : $", not for {settings.Region}")} ({reason})" };

        async Task<string?> AskAsync()
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(Limit);
            var before = known.Count;
            var failure = await AwsFailures.OrElse(
                unread => unread.Message, () => AwsFailures.Classify(PriceList.Right, () => ReadAsync(limit.Token), cancellation));
            // Also after a failure, so that a slow line gets further with each run.
            if (known.Count > before) cache.Write(known);
            return failure;
        }

        // One at a time, since AWS allows few requests a second. The search for credentials heeds no token.
        async Task<string?> ReadAsync(CancellationToken limit)
        {
            foreach (var product in missing) known[product.Usage] = new(await list.ReadAsync(product, limit).WaitAsync(limit), clock.Now);
            return null;
        }
    }

    /// <summary>Small amounts keep their cents, so that no price looks like 0.</summary>
    public static string Say(decimal amount) => amount < 10 ? $"{amount:0.00} USD" : $"{amount:N0} USD";

    /// <summary>E.g. <c>+ 120 USD a month</c>.</summary>
    public static string SayChange(decimal amount) => $"{(amount < 0 ? '-' : '+')} {Say(Math.Abs(amount))} a month";
}
