using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Aws.Pacing;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using static Quorum.Foundation.JsonPaths;

namespace Quorum.Base.Clients.Pricing;

/// <summary>
/// Calls AWS's Price List API. It needs only one call, so it avoids the SDK's package, which a NuGet feed may lack.
/// </summary>
internal sealed class PriceList(HttpClient http, string region) : IDisposable
{
    public const string Service = "pricing";
    public const string Permission = $"{Service}:GetProducts";

    private const int PageSize = 100;
    private const int MiBInAGiB = 1024;

    /// <summary>The cached responses, so that products with the same filters need only one request.</summary>
    private readonly Dictionary<(string Service, string Filters), List<string>> _cache = [];

    /// <summary>
    /// Creates the client. Returns null on the embedded AWS and outside the standard partition, where the Price List is unavailable.
    /// </summary>
    /// <param name="handlerOverride">A handler that replaces request signing and the network.</param>
    public static PriceList? Open(QuorumSettings settings, IClock clock, HttpMessageHandler? handlerOverride = null)
    {
        if (settings.Cloud == CloudKind.Local) return null;

        var endpointRegion = EndpointRegion(settings.Region);
        if (endpointRegion is null) return null;

        handlerOverride ??= new RateLimitingHandler(new(clock), Service)
        {
            InnerHandler = new SigningHandler(new UserCredentials(), endpointRegion, Service)
            {
                InnerHandler = HttpTransport.CreateHandler(CaBundle.Handler()),
            },
        };
        var endpoint = settings.AwsEndpoint ?? new($"https://api.pricing.{endpointRegion}.amazonaws.com");
        return new(new HttpClient(handlerOverride) { BaseAddress = endpoint }, settings.Region);
    }

    /// <summary>
    /// Returns which of the three Price List endpoint regions to query. Returns null for China and GovCloud, whose credentials these
    /// endpoints do not accept.
    /// </summary>
    private static string? EndpointRegion(string region)
    {
        if (RegionEndpoint.GetBySystemName(region).PartitionName != "aws") return null;

        return region.Split('-')[0] switch
        {
            "eu" => "eu-central-1",
            "ap" => "ap-south-1",
            _ => "us-east-1",
        };
    }

    /// <returns>The monthly price of one unit, or null unless the list has exactly one price for the product.</returns>
    /// <exception cref="AmazonServiceException">AWS rejected the request.</exception>
    /// <exception cref="AmazonClientException">The response is not a valid price list.</exception>
    public async Task<decimal?> ReadAsync(Product product, CancellationToken cancellation)
    {
        try
        {
            var offers = await OffersAsync(product, cancellation);
            var usage = UsagePattern(product);
            var prices = offers
                .Select(text => JsonElement.Parse(text))
                .Where(offer => usage.IsMatch(UsageType(offer)))
                .Select(FirstPaidTierPrice)
                .OfType<decimal>()
                .Distinct()
                .ToList();
            return prices.Count == 1 ? product.ToMonthlyPrice(prices[0]) : null;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or KeyNotFoundException
            or FormatException or OverflowException or ArgumentException)
        {
            throw new AmazonClientException("the response is not a price list", failure);
        }
    }

    public void Dispose() => http.Dispose();

    // Matches the exact usage type, with an optional region prefix. This excludes variants such as Outposts and Windows, which the Price
    // List query also returns.
    private Regex UsagePattern(Product product) =>
        new($@"^(([A-Z]{{3,4}}\d|EU|Global|{Regex.Escape(region)})-)?{Regex.Escape(product.UsageType)}$");

    private static string UsageType(JsonElement offer) =>
        offer.GetProperty("product").GetProperty("attributes").GetProperty("usagetype").ToString();

    private async Task<List<string>> OffersAsync(Product product, CancellationToken cancellation)
    {
        var key = (product.Service, product.Filters);
        if (_cache.TryGetValue(key, out var known)) return known;

        var offers = await FindAsync(product, cancellation);
        _cache[key] = offers;
        return offers;
    }

    private async Task<List<string>> FindAsync(Product product, CancellationToken cancellation)
    {
        var pairs = product.IsGlobal ? product.Filters : $"regionCode={region};{product.Filters}";
        var filters = pairs.Split(';')
            .Select(pair => pair.Split('='))
            .Select(pair => new JsonObject { ["Type"] = "TERM_MATCH", ["Field"] = pair[0], ["Value"] = pair[1] });
        var query = new JsonObject
        {
            ["ServiceCode"] = product.Service,
            ["Filters"] = new JsonArray([.. filters]),
            ["FormatVersion"] = "aws_v1",
            ["MaxResults"] = PageSize,
        };

        var pages = await Pages.ReadAllAsync(ReadPageAsync, page => (string?)page["NextToken"]);
        return [.. pages.SelectMany(OffersIn).Select(offer => $"{offer}")];

        static JsonArray OffersIn(JsonNode page) => page["PriceList"]?.AsArray() ?? throw new JsonException("The page has no offers.");

        Task<JsonNode> ReadPageAsync(string? token)
        {
            if (token is not null) query["NextToken"] = token;
            return JsonCall.PostAsync(http, new("the Price List API", "AWSPriceListService", "1.1"), "GetProducts", query, cancellation);
        }
    }

    // The first paid tier is used. The free tier is shared by the entire account, and one cluster never reaches the higher tiers.
    private static decimal? FirstPaidTierPrice(JsonElement offer)
    {
        var paidPrices =
            from term in offer.GetProperty("terms").GetProperty("OnDemand").EnumerateObject()
            from tier in term.Value.GetProperty("priceDimensions").EnumerateObject().Select(each => each.Value)
            let price = Number(tier.GetProperty("pricePerUnit"), "USD")
            where price > 0
            orderby Number(tier, "beginRange")
            select IsPerGiBps(tier) ? price / MiBInAGiB : price;
        return paidPrices.FirstOrDefault();
    }

    private static bool IsPerGiBps(JsonElement tier)
    {
        var unit = Text(tier, "unit") ?? "";
        return unit.StartsWith("GiBps", StringComparison.OrdinalIgnoreCase);
    }

    private static decimal? Number(JsonElement json, string name) =>
        Text(json, name) is { } text ? decimal.Parse(text, CultureInfo.InvariantCulture) : null;
}
