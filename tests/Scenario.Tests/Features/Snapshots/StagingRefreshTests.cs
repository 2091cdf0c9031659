using Quorum.Scenarios.Operations.Restore;
using static Quorum.Scenarios.Features.Snapshots.BackedUpCluster;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>
/// Tests copying prod's data to staging. The first cluster is prod, with two repositories and six nodes. Staging has one repository and
/// three nodes.
/// </summary>
public sealed class StagingRefreshTests : LabScenario
{
    private const string ProdProfile = $"--profile {Lab.DefaultProfile}", StagingProfile = "--profile copy";
    private const string EventsTemplate = """{"index_patterns":["events"],"data_stream":{}}""";
    private const string Event = """{"@timestamp":"2027-01-31T00:00:00Z"}""";

    internal override Shape Shape => Shape.WithBooks.With(("InfraOptions", Options), ("SlotsPerZone", "2"), ("ClusterName", "quorum-prod"));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Staging_ByTheOneCommand_GetsProdsDataAgainAndAgain()
    {
        var page = new Page("docs/guides/refresh-staging.md");
        var refresh = page.Take(page.Commands[^1]);
        await Lab.SendAsync("PUT", "/logs-1", """{"settings":{"number_of_replicas":4},"aliases":{"logs":{"is_write_index":true}}}""");
        await Lab.SendAsync("PUT", "/_index_template/events", EventsTemplate);
        await Lab.SendAsync("POST", "/events/_doc", Event);
        await Lab.MustAsync("Snapshot");
        await DeployStagingAsync(page);
        await Lab.SendAsync("PUT", "/_index_template/events", EventsTemplate);

        var first = await Lab.MustAsync(refresh);
        Assert.Contains("the replicas of logs-1 are reduced to 2", first.Output, StringComparison.Ordinal);
        await Lab.FillAsync("scratch");

        await Lab.MustAsync($"Status {ProdProfile}");
        await Lab.SendAsync("DELETE", "/logs-1");
        await Lab.SendAsync("PUT", "/logs-2", """{"aliases":{"logs":{"is_write_index":true}}}""");
        await Lab.SendAsync("PUT", "/books/_doc/later", "{}");
        await Lab.SendAsync("POST", "/events/_doc", Event);
        await Lab.MustAsync("Snapshot");
        var (books, prodSnapshots) = (await Lab.DigestAsync(Lab.Books), await Lab.SnapshotNamesAsync(OwnRepository));

        var runWithoutReplace = await Lab.RunAsync($"RestoreData --restore-from quorum-prod --restore-indices * {StagingProfile}");
        var unconfirmed = await Lab.RunAsync(PrintedAdvice.First(runWithoutReplace.Output, "under new names")!.Commands[0]);
        Assert.Contains("delete  books, logs-1, scratch, events, with all their documents", unconfirmed.Output, StringComparison.Ordinal);
        Assert.False((await Lab.RunAsync([.. refresh[..^1], "quorum-prod"])).Succeeded);
        Assert.Equal(Lab.BookCount, await Lab.CountAsync(Lab.Books));

        await Lab.MustAsync(refresh);
        Assert.Equal((books, 2), (await Lab.DigestAsync(Lab.Books), await Lab.CountAsync("events")));
        Assert.Contains("logs-2", await Lab.SendAsync("POST", "/logs/_doc", "{}"), StringComparison.Ordinal);
        Assert.DoesNotContain("scratch", await (await Lab.ClientAsync()).NamesInUseAsync(default));
        await Lab.MustAsync("Smoke");
        await Lab.MustAsync($"Status {ProdProfile}");
        Assert.Equal(prodSnapshots, await Lab.SnapshotNamesAsync(OwnRepository));
    }

    [Fact]
    public async Task Staging_ThatRestoresProdsGlobalState_KeepsNoneOfItsPolicies()
    {
        await DeployStagingAsync(new("docs/guides/refresh-staging.md"));

        await Lab.MustAsync("RestoreData --restore-from quorum-prod");

        Assert.Equal(["quorum-nightly"], await Lab.PoliciesAsync());
        Assert.Single(Directory.GetDirectories(Path.Combine(Lab.Settings.LocalBackupFolder, Bucket)));
        await Lab.MustAsync("Smoke");
    }

    [Theory]
    [InlineData("partial-archive")]
    [InlineData("restored-archive")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task SearchableSnapshot_OfAnotherCluster_StopsThePlan(string mounted)
    {
        await Lab.CreateIndexAsync(mounted);
        await Lab.FillAsync("restored-books");
        await Lab.MustAsync("Snapshot");
        await DeployStagingAsync(new("docs/guides/refresh-staging.md"));

        var refused = await Lab.RunAsync("RestoreData --restore-from quorum-prod --dry-run");

        Assert.Contains($"changed: {mounted} cannot be restored. Each index named here is a mounted searchable snapshot", refused.Output);
        await Lab.MustAsync("RestoreData --restore-from quorum-prod --restore-indices books+restored-books");
    }

    private async Task DeployStagingAsync(Page page)
    {
        // Clearing the options does not affect prod, whose commands keep using the deployed options.
        Lab.Set("InfraOptions", "");
        Lab.EditAsShownOn(page);
        Lab.AddProfile("copy", ("ClusterName", "quorum-staging"), ("SlotsPerZone", "1"));
        await Lab.MustAsync([.. page.Take("./build.sh ProvisionInfra --profile staging"), .. StagingProfile.Split(' ')]);
        await Lab.MustAsync("Deploy");
    }
}
