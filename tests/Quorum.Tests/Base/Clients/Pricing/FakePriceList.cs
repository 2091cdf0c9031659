using System.Net;
using System.Text.Json.Nodes;

namespace Quorum.Tests.Base.Clients.Pricing;

/// <summary>A fake AWS Price List API. GetProducts returns the given offers, two per page, and ignores the filters.</summary>
internal sealed class FakePriceList(params string[] offers) : HttpMessageHandler
{
    private const int PageSize = 2;

    public List<(HttpRequestMessage Request, JsonNode Body)> Requests { get; } = [];

    /// <summary>If set, this function produces the response, and the offers are ignored.</summary>
    public Func<CancellationToken, Task<HttpResponseMessage>>? ResponseOverride { get; init; }

    public static FakePriceList RespondingWith(HttpStatusCode status, string text) =>
        new() { ResponseOverride = _ => Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(text) }) };

    public static string Offer(string usage, string unit, params (string From, string Usd)[] tiers) => new JsonObject
    {
        ["product"] = new JsonObject { ["attributes"] = new JsonObject { ["usagetype"] = usage } },
        ["terms"] = new JsonObject
        {
            ["OnDemand"] = new JsonObject
            {
                ["SKU.TERM"] = new JsonObject
                {
                    ["priceDimensions"] = new JsonObject(tiers.Select(tier => KeyValuePair.Create($"SKU.TERM.{tier.From}", JsonNode.Parse(
                        $$"""{ "unit": "{{unit}}", "beginRange": "{{tier.From}}", "pricePerUnit": { "USD": "{{tier.Usd}}" } }""")))),
                },
            },
        },
    }.ToJsonString();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!;
        Requests.Add((request, body));
        if (ResponseOverride is not null) return await ResponseOverride(cancellationToken);
        var from = ((string?)body["NextToken"])?.Length ?? 0;
        var page = new JsonObject { ["PriceList"] = new JsonArray([.. offers.Skip(from).Take(PageSize).Select(offer => (JsonNode)offer)]) };
        if (from + PageSize < offers.Length) page["NextToken"] = new string('x', from + PageSize);
        return new(HttpStatusCode.OK) { Content = new StringContent(page.ToJsonString()) };
    }
}
