using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon;
using Amazon.Runtime;
using Quorum.Aws;
using Quorum.Settings;

namespace Quorum.Pricing;

/// <summary>AWS's Price List API. One call does without the SDK's package, which a feed may lack.</summary>
internal sealed class PriceList(HttpClient http, string region) : IDisposable
{
    public const string Service = "pricing", Right = $"{Service}:GetProducts";

    private const int PageSize = 100, MiBInAGiB = 1024;

    /// <summary>Products with the same filters share an answer.</summary>
    private readonly Dictionary<(string Service, string Filters), List<string>> _found = [];

    /// <summary>Null where there is none: in the embedded AWS, and outside AWS's usual partition.</summary>
    /// <param name="wire">Takes the place of the signature and the network.</param>
    public static PriceList? Open(QuorumSettings settings, HttpMessageHandler? wire = null)
    {
        if (settings.Cloud == CloudKind.Local || Home(settings.Region) is not { } home) return null;
        wire ??= new SigningHandler(new UserCredentials(), home, Service) { InnerHandler = new SocketsHttpHandler() };
        var endpoint = settings.AwsEndpoint ?? new($"https://api.pricing.{home}.amazonaws.com");
        return new(new HttpClient(wire) { BaseAddress = endpoint }, settings.Region);
    }

    /// <summary>Three regions serve the list, each all of it. The keys of China or GovCloud are not known there.</summary>
    private static string? Home(string region) => (RegionEndpoint.GetBySystemName(region).PartitionName, region.Split('-')[0]) switch
    {
        ("aws", "eu") => "eu-central-1",
        ("aws", "ap") => "ap-south-1",
        ("aws", _) => "us-east-1",
        _ => null,
    };

    /// <returns>What one costs a month. Null when the list has no price for it, or several.</returns>
    /// <exception cref="AmazonServiceException">AWS refused.</exception>
    /// <exception cref="AmazonClientException">The answer is not the Price List's.</exception>
    public async Task<decimal?> ReadAsync(Product product, CancellationToken cancellation)
    {
        try
        {
            if (!_found.TryGetValue((product.Service, product.Filters), out var found))
                _found[(product.Service, product.Filters)] = found = await FindAsync(product, cancellation);
            // The same filters also find Outposts, Windows and the like. Their usage types have more than a region's prefix.
            var usage = new Regex($@"^(([A-Z]{{3,4}}\d|EU|Global|{Regex.Escape(region)})-)?{Regex.Escape(product.Usage)}$");
            var prices = found.Select(text => JsonElement.Parse(text))
                .Where(offer => usage.IsMatch($"{offer.GetProperty("product").GetProperty("attributes").GetProperty("usagetype")}"))
                .Select(FirstPaidTier)
                .OfType<decimal>()
                .Distinct()
                .ToList();
            return prices is [var price] ? product.ForAMonth(price) : null;
        }
        catch (Exception odd) when (odd is JsonException or InvalidOperationException or KeyNotFoundException or FormatException
            or OverflowException or ArgumentException)
        {
            throw new AmazonClientException("the answer is not a price list", odd);
        }
    }

    public void Dispose() => http.Dispose();

    private async Task<List<string>> FindAsync(Product product, CancellationToken cancellation)
    {
        var filters = (product.IsGlobal ? product.Filters : $"regionCode={region};{product.Filters}").Split(';')
            .Select(pair => pair.Split('='))
            .Select(pair => new JsonObject { ["Type"] = "TERM_MATCH", ["Field"] = pair[0], ["Value"] = pair[1] });
        var asked = new JsonObject
        {
            ["ServiceCode"] = product.Service,
            ["Filters"] = new JsonArray([.. filters]),
            ["FormatVersion"] = "aws_v1",
            ["MaxResults"] = PageSize,
        };
        List<string> found = [];
        while (true)
        {
            var page = await AskAsync(asked, cancellation);
            found.AddRange(page.GetProperty("PriceList").EnumerateArray().Select(offer => $"{offer}"));
            if (Text(page, "NextToken") is not { Length: > 0 } next) return found;
            asked["NextToken"] = next;
        }
    }

    private async Task<JsonElement> AskAsync(JsonObject asked, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "")
        {
            Content = new StringContent(asked.ToJsonString(), new MediaTypeHeaderValue("application/x-amz-json-1.1")),
        };
        request.Headers.Add("X-Amz-Target", "AWSPriceListService.GetProducts");
        using var answer = await http.SendAsync(request, cancellation);
        var json = JsonElement.Parse(await answer.Content.ReadAsByteArrayAsync(cancellation));
        return answer.IsSuccessStatusCode
            ? json
            : throw new AmazonServiceException(Text(json, "Message") ?? Text(json, "message") ?? $"HTTP {(int)answer.StatusCode}")
            {
                ErrorCode = Text(json, "__type")?.Split('#')[^1],
                StatusCode = answer.StatusCode,
            };
    }

    // A free tier is shared by the whole account, and the later tiers begin far beyond one cluster.
    private static decimal? FirstPaidTier(JsonElement offer) =>
        (from term in offer.GetProperty("terms").GetProperty("OnDemand").EnumerateObject()
         from tier in term.Value.GetProperty("priceDimensions").EnumerateObject().Select(each => each.Value)
         let price = Number(tier.GetProperty("pricePerUnit"), "USD")
         where price > 0
         orderby Number(tier, "beginRange")
         select $"{Text(tier, "unit")}".StartsWith("GiBps", StringComparison.OrdinalIgnoreCase) ? price / MiBInAGiB : price)
        .FirstOrDefault();

    private static string? Text(JsonElement json, string name) => json.TryGetProperty(name, out var value) ? value.GetString() : null;

    private static decimal? Number(JsonElement json, string name) =>
        Text(json, name) is { } text ? decimal.Parse(text, CultureInfo.InvariantCulture) : null;
}
