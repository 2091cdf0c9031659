using System.Text.Json.Nodes;
using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Scenarios.Features.Logins.Shippers;

/// <summary>
/// Restored logs are not deleted by their retention, and accept changes. Some of these scenarios also run as end-to-end tests.
/// </summary>
public sealed class RestoredLogsTests : LabScenario
{
    private const string OriginationDateSetting = "index.lifecycle.origination_date";

    internal override Shape Shape => Shape.WithBooks;

    [Theory]
    [InlineData("due", """{"data_retention":"30m"}""", null, true)]
    [InlineData("young", """{"data_retention":"7d"}""", "default", false)]
    [InlineData("off", """{"data_retention":"30m","enabled":false}""", null, false)]
    [InlineData("by-default", "{}", "default", true)]
    [InlineData("capped", """{"data_retention":"7d"}""", "max", true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Stream_WhoseRetentionWouldDeleteIt_IsKeptAndNamed(
        string name, string lifecycle, string? retentionSetting, bool isExpired)
    {
        var logs = new LogSeries(Lab, name);
        var old = await logs.BeginAsync(shards: 1, $$"""{"lifecycle":{{lifecycle}}}""");
        var newest = await logs.RollOverAsync();
        await Lab.MustAsync("Snapshot");
        var setting = $$$"""{"persistent":{"data_streams.lifecycle.retention.{{{retentionSetting}}}":"30m"}}""";
        if (retentionSetting is not null) await Lab.SendAsync("PUT", "/_cluster/settings", setting);

        var run = await Lab.MustAsync($"RestoreData --restore-indices {name} --restore-prefix r-");

        Assert.Equal(isExpired, run.Output.Contains($"the retention of r-{name}"));
        Assert.Equal(isExpired, (await SettingsAsync(old.Replace(".ds-", ".ds-r-"))).ContainsKey(OriginationDateSetting));
        Assert.DoesNotContain(OriginationDateSetting, await SettingsAsync(newest.Replace(".ds-", ".ds-r-")));
        Assert.DoesNotContain(OriginationDateSetting, await SettingsAsync(old));
    }

    [Fact]
    public async Task WriteIndex_RepairedFromBeforeItsRollover_AgesFromThatRollover()
    {
        var logs = new LogSeries(Lab, "aging");
        var index = await logs.BeginAsync(shards: 1, """{"lifecycle":{"data_retention":"7d"},"settings":{"lifecycle.name":"month"}}""");
        await Lab.MustAsync("Snapshot");
        await logs.LoseAShardOfAsync(index);

        await Lab.MustAsync(logs.RestoreCommand);

        var next = (await (await Lab.ClientAsync()).DataStreamsAsync(default))["aging"][1];
        var repaired = await SettingsAsync(index);
        Assert.Equal($"{(await SettingsAsync(next))["index.creation_date"]}", $"{repaired[OriginationDateSetting]}");
        Assert.Equal("true", $"{repaired["index.lifecycle.indexing_complete"]}");
    }

    [Fact]
    public async Task TimeSeries_WhoseWritesNoRolloverLeadsAway_NeedsItsShippersStoppedBeforeConsent()
    {
        var logs = new LogSeries(Lab, "gauges");
        var index = await logs.BeginAsync(shards: 1, """{"settings":{"mode":"time_series"}}""");
        await Lab.MustAsync("Snapshot");
        await logs.LoseAShardOfAsync(index);

        var refusal = await Lab.RunAsync("RestoreData --restore-indices gauges");

        Assert.Matches(
            $"(?s){WriterProperty.StopPhrase} {index}.*Nothing was changed.*are stopped, confirm the restore: .* --confirm",
            refusal.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Stream_ThatCannotRollOver_IsRepairedOnlyAfterItsShippersAreStopped()
    {
        await new LogSeries(Lab, "events").BeginAsync(shards: 1);
        await Lab.MustAsync("Snapshot");

        // No template matches the new name.
        await Lab.MustAsync("RestoreData --restore-indices events --restore-prefix r-");
        await Lab.SendAsync("DELETE", "/_data_stream/events");
        await Lab.MustAsync("Snapshot");
        var logs = new LogSeries(Lab, "r-events");
        await logs.LoseAShardOfAsync("r-events");

        var refused = await Lab.RunAsync(logs.RestoreCommand);
        Assert.False(refused.Succeeded);
        Assert.Contains($"{WriterProperty.StopPhrase} r-events", refused.Output);

        await Lab.MustAsync(PrintedAdvice.First(refused.Output)!.Commands[0]);
        await Lab.MustAsync(logs.RestoreCommand);
        Assert.Equal(LogSeries.LinesInAnIndex, (int)(await Lab.GetAsync("/r-events/_count"))["count"]!);
    }

    [Theory]
    [InlineData("deleted")]
    [InlineData("damaged")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Index_WithAnArchivedSetting_ComesBackWithoutItAndTakesWrites(string name)
    {
        var logs = new LogSeries(Lab, name, Naming.Plain);
        await logs.BeginAsync(shards: 3);
        await ArchiveASettingAsync(name);
        await Lab.SendAsync("PUT", $"/beside-{name}", """{"aliases":{"in-use":{}}}""");
        await Lab.MustAsync("Snapshot");
        await (name == "deleted" ? Lab.SendAsync("DELETE", $"/{name}") : logs.LoseAShardOfAsync(name));

        var run = await Lab.MustAsync(logs.RestoreCommand);

        Assert.Contains("index.opendistro.rollover_alias", run.Output);
        Assert.DoesNotContain(await SettingsAsync(name), setting => setting.Key.Contains("archived") || setting.Key.Contains("blocks"));
        await Lab.SendAsync("DELETE", $"/{name}");
    }

    /// <summary>
    /// Gives an index an archived setting. A restore archives settings that the nodes do not know, such as those of Amazon OpenSearch
    /// Service.
    /// </summary>
    private async Task ArchiveASettingAsync(string index)
    {
        var snapshot = $"/_snapshot/quorum/of-{index}";
        await Lab.SendAsync("PUT", $"{snapshot}?wait_for_completion=true", $$"""{"indices":"{{index}}","include_global_state":false}""");
        await Lab.SendAsync("DELETE", $"/{index}");
        const string unknownSettingBody = """{"index_settings":{"index.opendistro.rollover_alias":"logs"}}""";
        await Lab.SendAsync("POST", $"{snapshot}/_restore?wait_for_completion=true", unknownSettingBody);
    }

    private async Task<IDictionary<string, JsonNode?>> SettingsAsync(string index) =>
        (await Lab.GetAsync($"/{index}/_settings?flat_settings=true"))[index]!["settings"]!.AsObject();
}
