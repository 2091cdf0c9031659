using Quorum.Scenarios.EndToEnd.Seeds;
using Quorum.Scenarios.Interruptions;

namespace Quorum.Scenarios.Features.Logins.Shippers;

/// <summary>Checks <see cref="WriterProperty"/> for every command that changes a cluster, and for every kind of data loss.</summary>
public sealed class WriterPropertyTests
{
    private static readonly Dictionary<string, string> SkipReasons = new()
    {
        ["first-deploy"] = "there is no cluster yet",
        ["start-slots"] = "no node answers",
        ["renew-certificates"] = "no node answers",
        ["restore-all"] = "the cluster must have no index",
        ["restore-replace"] = "it is asked to delete all that takes writes",
        ["snapshot"] = "checksums need the writers stopped",
        ["curl"] = "it is asked to delete",
        ["destroy"] = "it is asked to delete",
    };

    /// <summary>The Ci tier runs these cases in rotation, and runs the slow cases less often.</summary>
    public static IEnumerable<TheoryDataRow<string>> Commands =>
        from row in Situations.All.ExceptBy(SkipReasons.Keys, situation => situation.Name).Index()
        let tier = Tier.EveryNth(Tier.Ci, row.Index, period: 2 * row.Item.Weight)
        select new TheoryDataRow<string>(row.Item.Name).WithTrait(Tier.Name, tier);

    /// <summary>For each commit, CI tests data streams and one other kind of write target.</summary>
    public static IEnumerable<TheoryDataRow<string, int, string>> LostShardCases =>
        from naming in Enum.GetValues<Naming>()
        from shards in new[] { 1, 3 }
        from rolloverTiming in new[] { "never", "before", "after" }
        where naming != Naming.Plain || rolloverTiming == "never"
        let tier = naming == Naming.DataStream ? Tier.Ci : Tier.EveryNth(Tier.Ci, (int)naming, period: 3)
        select new TheoryDataRow<string, int, string>($"{naming}", shards, rolloverTiming).WithTrait(Tier.Name, tier);

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Command_UnderShippers_DropsNoLine(string name)
    {
        var situation = Situations.FindByName(name);
        await using var lab = await Lab.OpenAsync(situation.Shape);
        await lab.SendAsync("PUT", "/_data_stream/logs-shop-default");
        await situation.SetUp(lab);

        // The drill cannot compare a regular index that is continuously written to, and a restore refuses to replace one.
        var pattern = name is "restore-drill" or "restore-declared" ? "logs-*" : "*";
        Assert.NotEmpty(await WriterProperty.RequireAsync(lab, situation.Command, pattern));
    }

    /// <param name="rolloverTiming">Whether the rollover happens before the snapshot, after it, or never.</param>
    [Theory]
    [MemberData(nameof(LostShardCases))]
    public async Task Repair_UnderShippers_DropsNoLineAndStopsNoDataStream(string naming, int shards, string rolloverTiming)
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        var logs = new LogSeries(lab, "events", Enum.Parse<Naming>(naming));
        var snapshottedIndex = await logs.BeginAsync(shards);
        if (rolloverTiming == "before") snapshottedIndex = await logs.RollOverAsync();
        await lab.MustAsync("Snapshot");
        if (rolloverTiming == "after") await GiveAReplicaAsync(lab, await logs.RollOverAsync());
        await logs.LoseAShardOfAsync(snapshottedIndex);

        var writers = await WriterProperty.RequireAsync(lab, logs.RestoreCommand);

        if (naming == nameof(Naming.DataStream)) Assert.Contains(writers, writer => writer.Target == "events");
    }

    [Theory]
    [InlineData("lines-2", false, false)]
    [InlineData("unrelated", true, false)]
    [InlineData("unrelated", false, true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restore_OfAnIndexWhoseAliasHasMoved_DropsLinesOnlyAgainstItsPlan(string successor, bool followsPlan, bool dropsLines)
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        const string deleted = "lines-1", withAlias = """{"aliases":{"events":{}}}""";
        await lab.SendAsync("PUT", $"/{deleted}", withAlias);
        await lab.MustAsync("Snapshot");
        await lab.SendAsync("DELETE", $"/{deleted}");
        await lab.SendAsync("PUT", $"/{successor}", withAlias);

        var check = WriterProperty.RequireAsync(lab, $"RestoreData --restore-indices {deleted}", followsPlan: followsPlan);

        if (dropsLines) Assert.Contains("dropped after 400", (await Assert.ThrowsAsync<GuaranteeViolatedException>(() => check)).Message);
        else Assert.NotEmpty(await check);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Refresh_OfSomeIndices_StopsOnlyTheirShippers()
    {
        var replaceSituation = Situations.FindByName("restore-replace");
        await using var lab = await Lab.OpenAsync(replaceSituation.Shape);
        await replaceSituation.SetUp(lab);

        var writers = await WriterProperty.RequireAsync(lab, $"{replaceSituation.Command} --restore-indices books");

        Assert.Equal(["scratch"], writers.Select(writer => writer.Target));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Property_ForAShipperThatIgnoresThePlan_Fails()
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        var logs = new LogSeries(lab, "events", Naming.Plain);
        await logs.BeginAsync(shards: 3);
        await lab.MustAsync("Snapshot");
        await logs.LoseAShardOfAsync("events");

        var violation =
            await Assert.ThrowsAsync<GuaranteeViolatedException>(
                () => WriterProperty.RequireAsync(lab, logs.RestoreCommand, followsPlan: false));

        Assert.Contains("lines for events were dropped", violation.Message);
    }

    private static async Task GiveAReplicaAsync(Lab lab, string index)
    {
        await lab.SendAsync("PUT", $"/{index}/_settings", """{"number_of_replicas":1}""");
        await lab.UntilShardsSettleAsync();
    }
}
