using System.Net;
using System.Reflection;
using Quorum.ApiModels;
using Quorum.Base.Clients.Pricing;
using Quorum.Base.Input.Settings;
using Quorum.Infra.Config;
using Quorum.Tests.Base.Cluster;
using Quorum.Tests.Features.Images;
using static Quorum.Tests.Base.Clients.Pricing.FakePriceList;

namespace Quorum.Tests.Base.Clients.Pricing;

public sealed class PricesTests : IDisposable
{
    private const string Region = "eu-west-2";
    private const string FallbackSource =
        "Quorum's built-in table for us-east-1 as of 2026-07-20, because the prices for eu-west-2 could not be read";

    private static readonly string Gp3 = Offer("EUW2-EBS:VolumeUsage.gp3", "GB-Mo", ("0", "0.0928000000"));

    private readonly TempFolder _root = new();
    private readonly ManualClock _clock = new() { Now = new(2026, 9, 1, 12, 0, 0, TimeSpan.Zero) };

    private QuorumSettings Settings => TaskDefinitionTests.Settings() with { Root = _root.Path, Region = Region };

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Requests_ForEveryProduct_FitTheApiModel()
    {
        var (model, list) = (ApiModel.Of("pricing"), new FakePriceList(Gp3, Gp3, Gp3));
        var staticProducts = typeof(Product).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => field.GetValue(null));

        await QueryAsync(list, [.. staticProducts.OfType<Product>(), Product.Instance("r7g.large")]);

        Assert.Equal(13, list.Requests.Count(request => request.Body["NextToken"] is not null));
        Assert.Empty(list.Requests.SelectMany(request => model.Problems("GetProducts", request.Body)));
        Assert.All(list.Requests, request =>
        {
            Assert.Equal($"{model.Metadata("targetPrefix")}.GetProducts", request.Request.Headers.GetValues("X-Amz-Target").Single());
            Assert.Equal($"application/x-amz-json-{model.Metadata("jsonVersion")}", $"{request.Request.Content!.Headers.ContentType}");
            Assert.StartsWith($"{model.Metadata("endpointPrefix")}.", request.Request.RequestUri!.Host);
        });
        Assert.Equal(PriceList.Service, model.Metadata("signingName"));
        // Every product is filtered by region, except for the hosted zone and the dashboard, which are global.
        Assert.Equal(
            22, list.Requests.Count(request => request.Body.ToJsonString().Contains($"\"Field\":\"regionCode\",\"Value\":\"{Region}\"")));
    }

    [Fact]
    public async Task Response_FromTheAwsExample_IsRead()
    {
        var offer = $"{ApiModel.Example("pricing", "GetProducts")["output"]!["PriceList"]![0]}";
        var product = Product.VolumeGiB with { UsageType = "EBS:VolumeUsage.piops" };

        Assert.Equal(0.138m, (await QueryAsync(new(offer), product)).PriceOf(product));
    }

    [Fact]
    public async Task Response_OnSeveralPagesWithSimilarProducts_YieldsEachMonthlyPrice()
    {
        FakePriceList list = new(
            Offer("EUW2-Outposts-LoadBalancerUsage", "Hrs", ("0", "9")),
            Offer("TS-LoadBalancerUsage", "Hrs", ("0", "9")),
            Offer("EUW2-LoadBalancerUsage", "Hrs", ("0", "0.02")),
            Offer("EUW2-EBS:VolumeP-Throughput.gp3", "GiBps-mo", ("0", "51.2")),
            Offer("EUW2-CW:MetricMonitorUsage", "Metrics", ("10000", "0.1"), ("0", "0.0000"), ("10", "0.31")),
            Offer("eu-west-2-KMS-Keys", "Keys", ("0", "1.5")),
            Offer("HostedZone", "HostedZone", ("0", "0.6"), ("25", "0.1")),
            Offer("EU-BoxUsage:r7g.large", "Hrs", ("0", "0.2")));
        Product[] products =
        [
            Product.LoadBalancer, Product.VolumeThroughput, Product.Metric, Product.KmsKey,
            Product.HostedZone, Product.Instance("r7g.large")
        ];

        var prices = await QueryAsync(list, products);

        Assert.Equal([14.6m, 0.05m, 0.31m, 1.5m, 0.6m, 146m], products.Select(prices.PriceOf));
        Assert.Equal((Region, "AWS's Price List as of 2026-09-01"), (prices.Region, prices.Source));
    }

    [Theory]
    [InlineData("")]
    [InlineData("0.0000000000")]
    [InlineData("1 2")]
    public async Task Price_MissingZeroOrAmbiguous_IsUnknown(string listedPrices)
    {
        var offers = listedPrices.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(usd => Offer("KMS-Keys", "Keys", ("0", usd)));

        var prices = await QueryAsync(new([Gp3, .. offers]), Product.KmsKey, Product.VolumeGiB);

        Assert.Equal((null, 0.0928m), (prices.PriceOf(Product.KmsKey), prices.PriceOf(Product.VolumeGiB)));
    }

    [Theory]
    [InlineData("eu-west-2", "api.pricing.eu-central-1.amazonaws.com")]
    [InlineData("ap-southeast-2", "api.pricing.ap-south-1.amazonaws.com")]
    [InlineData("sa-east-1", "api.pricing.us-east-1.amazonaws.com")]
    [InlineData("cn-north-1", null)]
    [InlineData("us-gov-west-1", null)]
    public async Task Request_ForARegion_GoesToOneThatServesTheList(string region, string? host)
    {
        using var list = new FakePriceList();

        await Prices.ForAsync(Settings with { Region = region }, _clock, [Product.KmsKey], default, handlerOverride: list);

        Assert.Equal(host, list.Requests.SingleOrDefault().Request?.RequestUri!.Host);
    }

    [Fact]
    public async Task Request_WhereAwsIsSimulated_StaysOnThisMachine()
    {
        using var list = new FakePriceList();

        await Prices.ForAsync(Settings with { Cloud = CloudKind.Local }, _clock, [Product.KmsKey], default, handlerOverride: list);
        await Prices.ForAsync(
            Settings with { AwsEndpoint = new("http://127.0.0.1:1") }, _clock, [Product.KmsKey], default, handlerOverride: list);

        Assert.Equal("http://127.0.0.1:1/", $"{Assert.Single(list.Requests).Request.RequestUri}");
    }

    [Theory]
    [InlineData(400, """{ "__type": "a#AccessDeniedException", "Message": "not allowed" }""", "AccessDeniedException: not allowed")]
    [InlineData(400, """{ "__type": "ThrottlingException", "message": "Rate exceeded" }""", "ThrottlingException: Rate exceeded")]
    [InlineData(502, "<html>", "received HTTP 502, but the response is not from the Price List API")]
    [InlineData(200, """{ "PriceList": ["[]"] }""", "the response is not a price list")]
    public async Task List_ThatFails_FallsBackToTheTableAndReportsWhy(int status, string answer, string why)
    {
        var prices = await QueryAsync(RespondingWith((HttpStatusCode)status, answer), Product.VolumeGiB);

        Assert.Equal((0.08m, "us-east-1"), (prices.PriceOf(Product.VolumeGiB), prices.Region));
        Assert.Equal($"{FallbackSource} (pricing:GetProducts: {why})", prices.Source);
    }

    [Fact]
    public async Task List_ThatTimesOut_FallsBackToTheTable()
    {
        var prices = await QueryAsync(new() { ResponseOverride = _ => throw new TaskCanceledException() }, Product.VolumeGiB);

        Assert.Equal($"{FallbackSource} (pricing:GetProducts: the request timed out)", prices.Source);
    }

    [Fact]
    public async Task Cache_ForAWeek_ServesWithoutAnAccount()
    {
        await QueryAsync(new(Gp3), Product.VolumeGiB);
        _clock.Now += TimeSpan.FromDays(6);
        using var unusedApi = new FakePriceList();

        var cached = await Prices.ForAsync(Settings, _clock, [Product.VolumeGiB], default, "no account", unusedApi);
        var notCached = await Prices.ForAsync(Settings, _clock, [Product.VolumeGiB, Product.KmsKey], default, "no account", unusedApi);
        _clock.Now += TimeSpan.FromDays(1);
        var renewed = await QueryAsync(new(Gp3.Replace("0.0928", "0.1", StringComparison.Ordinal)), Product.VolumeGiB);

        Assert.Empty(unusedApi.Requests);
        Assert.Equal((0.0928m, "AWS's Price List as of 2026-09-01"), (cached.PriceOf(Product.VolumeGiB), cached.Source));
        Assert.Equal($"{FallbackSource} (no account)", notCached.Source);
        Assert.Equal((0.1m, "AWS's Price List as of 2026-09-08"), (renewed.PriceOf(Product.VolumeGiB), renewed.Source));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ResponseAndCache_Damaged_NeverFailAndNeverReturnZero()
    {
        var (random, cache) = (new Random(1), Path.Combine(_root.Path, ".nuke", "temp", "prices", $"{Region}.json"));
        await QueryAsync(new(Gp3), Product.VolumeGiB);
        var cached = await File.ReadAllTextAsync(cache);
        string[] pieces = ["", "0", "-", "null", "\"", "{}", "[]", "9e99", new('9', 40), "\\ud800"];
        string Damage(string text) => random.Next(text.Length) is var position
            ? text[..position] + pieces[random.Next(pieces.Length)] + text[Math.Min(text.Length, position + random.Next(12))..]
            : text;

        for (var round = 0; round < 500; round++)
        {
            await File.WriteAllTextAsync(cache, Damage(cached));
            Assert.True((await QueryAsync(new(Damage(Gp3)), Product.VolumeGiB)).PriceOf(Product.VolumeGiB) is null or > 0);
        }
    }

    [Fact]
    public async Task Products_WithTheSameUsageType_HaveTheirOwnPrices()
    {
        await QueryAsync(new(Offer("LoadBalancerUsage", "Hrs", ("0", "1"))), Product.LoadBalancer);

        var prices = await QueryAsync(new(Offer("LoadBalancerUsage", "Hrs", ("0", "2"))), Product.ApplicationBalancer);

        Assert.Equal((730m, 1460m), (prices.PriceOf(Product.LoadBalancer), prices.PriceOf(Product.ApplicationBalancer)));
    }

    [Fact]
    public void Table_HasEveryInstanceTypeThatIsAccepted_AndNoOther()
    {
        var accepted = InstanceTypes.Instead("")["a type from the families ".Length..]
            .Split(", e.g.")[0].Split([", ", " or "], StringSplitOptions.None);

        Assert.All(accepted, family => Assert.True(Prices.BuiltIn.PriceOf(Product.Instance($"{family}.xlarge")) > 0, family));
        Assert.Null(Prices.BuiltIn.PriceOf(Product.Instance("x2idn.large")));
    }

    private Task<Prices> QueryAsync(FakePriceList list, params Product[] products) =>
        Prices.ForAsync(Settings, _clock, products, default, handlerOverride: list);
}
