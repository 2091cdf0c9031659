using System.Globalization;

namespace Infra.Tests.Graph;

public sealed class PrivateZoneTests
{
    /// <summary>A DNS resolver caches NXDOMAIN for the SOA record's TTL or its last field, whichever is smaller.</summary>
    [Fact]
    public async Task MissingName_FromTheFirstBootOn_IsRememberedForSecondsOnly()
    {
        var graph = await Configs.Small.GraphAsync();

        var soa = Assert.Single(graph.OfType("aws:route53/record:Record"), record => record.Text("type") == "SOA");

        var lastField = int.Parse(soa.Texts("records").Single().Split(' ')[^1], CultureInfo.InvariantCulture);
        Assert.InRange(Math.Min(soa.Number("ttl")!.Value, lastField), 1, 10);
        Assert.Equal(Configs.Small.DnsZone, soa.Text("name"));
        // Route 53 creates the SOA record together with the zone, so the stack must overwrite the record.
        Assert.True(soa.Flag("allowOverwrite"));
        Assert.All(graph.OfType("aws:autoscaling/group:Group"), group => Assert.Contains(soa.Urn, group.Dependencies));
    }
}
