using System.Globalization;

namespace Infra.Tests.Graph;

public sealed class PrivateZoneTests
{
    /// <summary>A resolver remembers "no such name" for the lesser of the SOA record's TTL and its last field.</summary>
    [Fact]
    public async Task MissingName_FromTheFirstBootOn_IsRememberedForSecondsOnly()
    {
        var graph = await Configs.Small.GraphAsync();

        var soa = Assert.Single(graph.OfType("aws:route53/record:Record"), record => record.Text("type") == "SOA");

        var lastField = int.Parse(soa.Texts("records").Single().Split(' ')[^1], CultureInfo.InvariantCulture);
        Assert.InRange(Math.Min(soa.Number("ttl")!.Value, lastField), 1, 10);
        Assert.Equal(Configs.Small.DnsZone, soa.Text("name"));
        // Route 53 makes the record together with the zone.
        Assert.True(soa.Flag("allowOverwrite"));
        Assert.All(graph.OfType("aws:autoscaling/group:Group"), group => Assert.Contains(soa.Urn, group.Dependencies));
    }
}
