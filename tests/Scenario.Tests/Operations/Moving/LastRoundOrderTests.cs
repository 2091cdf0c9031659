using Quorum.Features.Snapshots.Lifecycles;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>A last round deletes nothing before its checks have passed, and allows writes only when everything else is ready.</summary>
public sealed class LastRoundOrderTests : LabScenario
{
    private const string WriteBlock = "index.blocks.write";

    [Fact]
    public async Task LastRound_ThatFindsALateWrite_KeepsTheCopyOfADeletedIndex()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop-1");
        await old.Client.SendAsync("PUT", "/shop-0");
        var move = await FirstRoundAsync(old);
        await old.Client.SendAsync("DELETE", "/shop-0");
        await old.Client.SendAsync("PUT", "/shop-1/_doc/in-time", "{}");
        await old.SnapshotAsync("backups", "last");
        Task? lateWrite = null;

        var refused = await RunAsync(old, $"{move} --move-last", WriteAfterThePlan);
        await lateWrite!;

        Assert.Contains("failed verification", refused.Output);
        Assert.Equal("true", await SettingAsync("shop-0", WriteBlock));

        void WriteAfterThePlan(string printed)
        {
            if (printed.Contains("Templates, pipelines", StringComparison.Ordinal))
                lateWrite ??= old.Client.SendAsync("PUT", "/shop-1/_doc/late", "{}");
        }
    }

    [Fact]
    public async Task LastRound_KilledWhenWritesMayBegin_HasPreparedExactlyTheChosenIndices()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop-1", """{"settings":{"index.lifecycle.name":"days"}}""");
        await old.Client.SendAsync("PUT", "/shop-archive", $$$"""{"settings":{"{{{WriteBlock}}}":true}}""");
        await old.Client.SendAsync("PUT", "/shop-now");
        await old.Client.SendAsync("PUT", "/carts");
        var move = await FirstRoundAsync(old);

        // An alias takes the name of a deleted index, and the team freezes the old index for the last snapshot.
        await old.Client.SendAsync("DELETE", "/shop-now");
        await old.Client.SendAsync("POST", "/_aliases", """{"actions":[{"add":{"index":"shop-1","alias":"shop-now"}}]}""");
        await old.Client.SendAsync("PUT", "/shop-now/_doc/1?refresh=true", "{}");
        await old.Client.SendAsync("PUT", "/shop-1/_settings", """{"index.blocks.read_only":true}""");
        await old.SnapshotAsync("backups", "last");
        var runner = new Runner();

        await runner.RunAsync(() => RunAsync(old, $"{move} --move-indices shop-* --move-last", KillWhenWritesMayBegin));

        Assert.True(runner.IsDead, Lab.Transcript);
        await Lab.SendAsync("PUT", "/shop-now/_doc/2?refresh=true", "{}");
        Assert.Equal(2, (int)(await Lab.GetAsync("/shop-1/_count"))["count"]!);
        Assert.Equal("days", LifecycleMark.Parse(await SettingAsync("shop-1", LifecycleMark.Setting)).Policy);
        Assert.Equal("true", await SettingAsync("shop-archive", WriteBlock));
        Assert.Equal("true", await SettingAsync("carts", WriteBlock));

        void KillWhenWritesMayBegin(string printed)
        {
            if (printed.Contains("Writes may begin", StringComparison.Ordinal)) runner.Kill();
        }
    }

    [Fact]
    public async Task LastRound_WithoutTheOldCluster_LeavesTheBlocksOfAFrozenIndexBehind()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/frozen", """{"settings":{"index.blocks.read_only":true}}""");
        var repository = await old.AddRepositoryAsync("backups");
        await old.SnapshotAsync("backups", "last");

        await Lab.MustAsync($"MoveIn --move-from {repository} --move-snapshot last --move-last");

        Assert.Equal("", await SettingAsync("frozen", "index.blocks.read_only"));
    }

    [Fact]
    public async Task LastRound_WhoseRestoreOfOneIndexIsRefused_RestoresTheOtherAndKeepsItReadOnly()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop-0");
        await old.Client.SendAsync("PUT", "/shop-1");
        var repository = await old.AddRepositoryAsync("backups");
        await old.SnapshotAsync("backups", "last");
        var model = Lab.World.Get<SimulatedNodes>().Model;

        var refused = await RunAsync(old, $"MoveIn --move-from {repository} --move-snapshot last --move-last", TakeANameAfterThePlan);

        Assert.Matches(@"(?s)Some indices could not be restored.*shop-0.*an open index", refused.Output);
        Assert.Equal("true", await SettingAsync("shop-1", WriteBlock));

        void TakeANameAfterThePlan(string printed)
        {
            if (printed.Contains("shop-0", StringComparison.Ordinal) && model.Cluster!.Index("shop-0") is null)
                Lab.World.Do(() => model.CreateIndex(model.Cluster!.Master!, "shop-0"));
        }
    }

    /// <returns>The command that runs another round.</returns>
    private async Task<string> FirstRoundAsync(OldLab old)
    {
        var move = $"MoveIn --move-from {await old.AddRepositoryAsync("backups")} --move-old-cluster {old.Address}";
        await old.SnapshotAsync("backups", "first");
        var round = await RunAsync(old, move, onOutput: null);
        Assert.True(round.Succeeded, round.Output);
        return move;
    }

    private Task<LabRun> RunAsync(OldLab old, string command, Action<string>? onOutput) =>
        Lab.RunAsync(PrintedAdvice.SplitArguments(command), old.CredentialHooks with { OnOutput = onOutput });

    private async Task<string> SettingAsync(string index, string setting) =>
        $"{(await Lab.GetAsync($"/{index}/_settings?flat_settings=true"))[index]!["settings"]![setting]}";
}
