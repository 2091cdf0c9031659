using System.Text.Json.Nodes;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.CloudWatch;

public sealed class MetricTests : IAsyncLifetime
{
    private const int Hour = 3600, Day = 24 * Hour;

    private readonly long _hourStart = DateTimeOffset.UtcNow.ToUnixTimeSeconds() / Hour * Hour;
    private TestCloud _cloud = null!;

    public async ValueTask InitializeAsync() => _cloud = await TestCloud.StartAsync();

    public ValueTask DisposeAsync() => _cloud.DisposeAsync();

    [Fact]
    public async Task Get_OfValuesAndSets_GivesEachStatisticByPeriodAndPage()
    {
        const string statisticSet = """ "StatisticValues":{"SampleCount":3,"Sum":30,"Minimum":5,"Maximum":15} """;
        await PutAsync(
            Datum(-2 * Hour, "\"Value\":2"),
            Datum(-2 * Hour + 300, statisticSet),
            Datum(-Hour, "\"Value\":7"),
            Datum(0, "\"Value\":9"));

        (string, string)[] expected = [("Maximum", "[7,15]"), ("Minimum", "[7,2]"), ("Average", "[7,8]"), ("SampleCount", "[1,4]")];
        foreach (var (statistic, values) in expected)
            Assert.Equal(values, Result(await GetAsync(Query(statistic: statistic)))["Values"]!.ToJsonString());
        var first = await GetAsync(Query(), ""","MaxDatapoints":1""");
        var second = await GetAsync(Query(), $$""","MaxDatapoints":1,"NextToken":"{{first["NextToken"]}}" """);
        Assert.Equal(
            [$"PartialData [{_hourStart - Hour}]", $"Complete [{_hourStart - 2 * Hour}]"],
            new[] { first, second }.Select(page => $"{Result(page)["StatusCode"]} {Result(page)["Timestamps"]!.ToJsonString()}"));
        Assert.Null(second["NextToken"]);
        // CloudWatch keeps one-minute data points for 15 days.
        Assert.Equal(3, Result(await GetAsync(Query(period: 60), days: 14))["Values"]!.AsArray().Count);
        Assert.Empty(Result(await GetAsync(Query(period: 60), days: 16))["Values"]!.AsArray());
    }

    [Fact]
    public async Task Calls_BeyondTheLimitsOfAws_AreRefusedAndKeepNothing()
    {
        var validDatum = Datum(-Hour, "\"Value\":1");
        (string Message, JsonObject Answer)[] refused =
        [
            ("past two weeks", await PutAsync(validDatum, Datum(-14 * Day - Hour, "\"Value\":1"))),
            ("two hours in the future", await PutAsync(Datum(4 * Hour, "\"Value\":1"))),
            ("more than 1000", await PutAsync([.. Enumerable.Repeat(validDatum, 1001)])),
            ("parameter Value is invalid", await PutAsync(Datum(0, "\"Value\":1e200"))),
            ("parameter Value is invalid", await PutAsync(Datum(0, "\"Value\":\"NaN\""))),
            ("mutually exclusive", await PutAsync(Datum(0, "\"Value\":1,\"StatisticValues\":{}"))),
            ("Value is required", await PutAsync(Datum(0, """ "Value":1,"Dimensions":[{"Name":"Slot","Value":""}] """))),
            ("multiple of 60", await GetAsync(Query(period: 90))),
            ("Id is not valid", await GetAsync(Query("es-a1"))),
            ("not unique", await GetAsync($"{Query()},{Query()}")),
            ("1 to 500", await GetAsync(string.Join(',', Enumerable.Range(0, 501).Select(number => Query($"m{number}"))))),
            ("less than parameter EndTime", await GetAsync(Query(), days: 0)),
            ("InvalidNextToken", await GetAsync(Query(), ""","NextToken":"x" """)),
            ("not modelled", await GetAsync(Query(statistic: "p99"))),
        ];

        Assert.All(refused, each => Assert.Contains(each.Message, each.Answer.ToJsonString(), StringComparison.Ordinal));
        Assert.Empty(Result(await GetAsync(Query()))["Values"]!.AsArray());
    }

    private static JsonNode Result(JsonObject answer) => answer["MetricDataResults"]![0]!;

    private static string Query(string id = "m", int period = Hour, string statistic = "Maximum") =>
        $$"""{"Id":"{{id}}","MetricStat":{"Metric":{"Namespace":"Q","MetricName":"Load"},"Period":{{period}},"Stat":"{{statistic}}"} }""";

    private string Datum(int seconds, string members) => $$"""{"MetricName":"Load","Timestamp":{{_hourStart + seconds}},{{members}}}""";

    private Task<JsonObject> PutAsync(params string[] data) =>
        CallAsync("PutMetricData", $$"""{"Namespace":"Q","MetricData":[{{string.Join(',', data)}}]}""");

    private Task<JsonObject> GetAsync(string queries, string extra = "", int days = 1) => CallAsync(
        "GetMetricData",
        $$"""{"StartTime":{{_hourStart - days * Day}},"EndTime":{{_hourStart}},"MetricDataQueries":[{{queries}}]{{extra}}}""");

    private async Task<JsonObject> CallAsync(string operation, string body) =>
        (await TestCloud.CallAsync(_cloud.Http, $"GraniteServiceVersion20100801.{operation}", body)).Answer;
}
