using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Pricing;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Export;
using Quorum.Workshop.Packing;

namespace Build.Tests.Documents;

/// <summary>Compares the monthly cost of the template's two profiles with AWS's published prices for 730 hours in us-east-1.</summary>
public sealed class TemplatePriceTests
{
    private const int HoursPerMonth = 730, RootGiB = 30;

    // An attribute cannot hold a decimal, and a double would not be the exact price.
    public static TheoryData<string, int, string, decimal, int, int> Profiles => new()
    {
        { "staging", 3, "m6i.large", 0.096m, 100, 1 },
        { "prod", 6, "m7g.xlarge", 0.1632m, 500, 3 },
    };

    [Theory, MemberData(nameof(Profiles))]
    public async Task Cost_OfATemplateProfile_MatchesAwsPricesAndTheReadme(
        string profile, int slots, string type, decimal hourlyPrice, int volumeGiB, int gateways)
    {
        var graph = await GraphAsync(profile);
        (string Name, int Count, decimal Each)[] expected =
        [
            (type, slots, hourlyPrice * HoursPerMonth),
            ("t3.micro", 1, 0.0104m * HoursPerMonth),
            ("GiB of gp3 volumes", slots * volumeGiB + (slots + 1) * RootGiB, 0.08m),
            ("NAT gateway", gateways, 32.85m),
            ("public address", gateways, 3.65m),
            ("load balancer", 1, 16.425m),
            ("hosted zone", 1, 0.5m),
            ("alarm", graph.OfType("aws:cloudwatch/metricAlarm:MetricAlarm").Count(), 0.1m),
            ("custom metric", MetricSearches(graph).Sum(search => search.Contains(",Slot}", StringComparison.Ordinal) ? slots : 1), 0.3m),
            ("detailed monitoring", slots, 2.1m),
            ("dashboard", 1, 3m),
        ];
        var total = expected.Sum(item => item.Count * item.Each);

        Assert.Equal(expected, BilledItems.Of(graph).Select(item => (item.Name, item.Count, item.UnitPrice(Prices.BuiltIn)!.Value)));
        Assert.StartsWith($"A month costs {total:N0} USD in us-east-1:", Bill.Render(graph, Prices.BuiltIn));
        var readmePrice = Regex.Match(new Page("README.md").Text, $@"`{profile}`[^`.]*?costs\s([\d,]+)\sUSD").Groups[1].Value;
        Assert.Equal(total.ToString("N0", CultureInfo.InvariantCulture), readmePrice);
    }

    /// <summary>Returns the dashboard's search expressions, which cover every metric that the slots report.</summary>
    private static IEnumerable<string> MetricSearches(ResourceGraph graph) => Regex
        .Matches(
            JsonNode.Parse(graph.OfType("aws:cloudwatch/dashboard:Dashboard").Single().Text("dashboardBody")!)!.ToString(),
            @"\{Quorum,.*?\} MetricName=\S+")
        .Select(search => search.Value)
        .Distinct();

    private static async Task<ResourceGraph> GraphAsync(string profile)
    {
        var file = Template.Files(ProcessRun.Repository, new("packed/from", "abc"))[$".nuke/parameters.{profile}.json"];
        var input = TestInput.Read("", "DEPLOY_ACCOUNT=123456789012", file.Replace("{{name}}", "search", StringComparison.Ordinal));
        return ResourceGraph.Parse(await GraphExport.ExportAsync(SettingsReader.Read(input.Root, profile, input.Text).Infra, profile));
    }
}
