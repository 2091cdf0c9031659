using Quorum.LocalCloud.Elasticsearch;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Busy;

/// <summary>
/// The commands that people wait for send few requests one after the other, also to a large cluster. They get there without sending many
/// at once, and within AWS's rate limits.
/// </summary>
[Trait(Tier.Name, Tier.EveryCommit)]
[Trait("Fixture", nameof(RequestCountTests))]
[Trait("Weight", "3")]
public sealed class RequestCountTests
{
    private const int MaxAtOnce = 8;
    private const string Login = "GET /_security/_authenticate";

    /// <summary>A node gets the fixed set of requests that make up an observation at once, so that they describe one moment.</summary>
    private const int MaxAtOnceToANode = 18;

    /// <summary>A typical response time of AWS. Quicker responses would reach a rate limit sooner.</summary>
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(50);

    [Theory]
    [InlineData("Status", 45, 45)]
    [InlineData("Smoke", 55, 70)]
    [InlineData("Plan", 80, 90)]
    [InlineData("Deploy", 130, 155)]
    public async Task Command_OnTheLargeCluster_SendsFewRequestsInARow(string command, int maxInARow, int maxRoundTrips)
    {
        await using var lab = await OpenAsync(SampleCluster.Large);

        var trips = await CountAsync(lab, command);

        Assert.True(trips.InARow <= maxInARow, $"{trips.InARow} requests in a row instead of at most {maxInARow}:\n{trips}");
        RequireFewRoundTrips(lab, trips, maxRoundTrips);
    }

    [Theory]
    [InlineData("Smoke", 65)]
    [InlineData("Plan", 95)]
    [InlineData("Deploy", 180)]
    [InlineData("Snapshot --snapshot-list", 20)]
    public async Task Command_WithManyApiKeysSynonymSetsAndSnapshots_NeedsFewRoundTrips(string command, int maxRoundTrips)
    {
        await using var lab = await OpenAsync(SampleCluster.Shared);

        RequireFewRoundTrips(lab, await CountAsync(lab, command), maxRoundTrips);
    }

    [Fact]
    public async Task UnchangedDeploy_WithManyUsers_TestsEachLoginOnce()
    {
        const int quorumsOwnLogins = 2;
        await using var lab = await OpenAsync(SampleCluster.Large);

        var trips = await CountAsync(lab, "Deploy");

        Assert.Equal(SampleCluster.Large.Users + quorumsOwnLogins, trips.Requests.Count(request => request.Call == Login));
    }

    private static void RequireFewRoundTrips(Lab lab, RoundTrips trips, int limit)
    {
        Assert.True(trips.Count <= limit, $"{trips.Count} round trips instead of at most {limit}:\n{trips}");
        Assert.InRange(trips.MostAtOnceBy(request => request.Node is null ? "AWS" : null), 1, MaxAtOnce);
        Assert.InRange(trips.MostAtOnceBy(request => request.Node is null ? null : $"{request.Node} {request.Call}"), 1, MaxAtOnce);
        Assert.InRange(trips.MostAtOnceBy(request => request.Node), 1, MaxAtOnceToANode);
        Assert.Equal(0, lab.Conditions.ThrottledCount);
    }

    private static async Task<RoundTrips> CountAsync(Lab lab, string command)
    {
        var trips = lab.Conditions.RoundTrips = new() { IncludesAws = true, Latency = Latency };
        lab.Conditions.LimitsRates = true;
        await lab.MustAsync(command);

        TestContext.Current.TestOutputHelper!.WriteLine($"{trips.InARow} requests in a row, {trips.Count} round trips");
        return trips;
    }

    private static Task<Lab> OpenAsync(SampleCluster cluster) =>
        Lab.OpenAsync(Shape.Empty.With(("NodeGroups", cluster.NodeGroups)).Then(cluster.Name, async lab =>
        {
            foreach (var (path, text) in cluster.Files) lab.Copy.Write(path, text);
            await lab.MustAsync("Deploy");
            lab.World.Do(() =>
            {
                var model = lab.World.Get<SimulatedNodes>().Model;
                model.WithSingleSave(() => cluster.IndexNames.Select(name => model.CreateIndex(model.Cluster!.Master!, name)).ToList());
            });
            await lab.UntilShardsSettleAsync();
            for (var snapshot = 0; snapshot < cluster.Snapshots; snapshot++) await lab.MustAsync("Snapshot");
        }));
}
