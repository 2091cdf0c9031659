using System.Text.Json.Nodes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Operations.Moving;
using Quorum.Operations.Restore.Steps;
using Quorum.Scenarios.Base.Stack;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore;

public sealed class DataGuardTests : LabScenario
{
    private const string NewVolumeCommand = $"WipeSlot --slot-to-wipe es-a1 --new-volume --confirm {Lab.ClusterName}";

    [Fact]
    public async Task OtherCopies_WithoutTheOnlyCopyOfOneShard_AreNotComplete()
    {
        await Lab.FillAsync("replicated", documents: 1, replicas: 2);
        await Lab.FillAsync("single", documents: 1, replicas: 0);
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var copies = new OtherCopies(context);

        Assert.True(await copies.HasAllShardsWithoutAsync([], Lab.Cancellation));
        Assert.False(await copies.HasAllShardsWithoutAsync([await Lab.PrimarySlotAsync("single")], Lab.Cancellation));

        await Lab.SendAsync("PUT", "/nowhere?wait_for_active_shards=0", """{"settings":{"index.routing.allocation.require._name":"x"}}""");
        Assert.False(await copies.HasAllShardsWithoutAsync([], Lab.Cancellation));
    }

    [Fact]
    public async Task Restore_ThatReplaces_DeletesOnlyTheNamedUserData()
    {
        foreach (var index in (string[])["books", "books-2", ".own"])
            await Lab.SendAsync("PUT", $"/{index}", """{"aliases":{"shared":{}}}""");
        var client = await Lab.ClientAsync();
        var target = await RestoreSite.ReadAsync(client, Lab.Cancellation);

        var (data, siteAfter) = await ReplacedData.ReadAsync(client, RestoreRequest.Read(indices: "books+.own"), target, Lab.Cancellation);

        Assert.Equal(["books"], data.Names);
        Assert.Contains("books-2", siteAfter.Aliases["shared"]);
    }

    [Fact]
    public async Task NewVolume_OfASlot_LeavesTheVolumeOfASlotWithALongerName()
    {
        await Lab.StopAsync("es-a1");
        var other = new ManualVolumeChanges(Lab, "es-a1").Copy();
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        await context.Aws.Ec2.CreateTagsAsync(new() { Resources = [other], Tags = [new("quorum:slot", "es-a10")] }, Lab.Cancellation);

        var preview = await Lab.MustAsync($"{NewVolumeCommand} --dry-run");

        Assert.Contains("would remove vol-", preview.Output);
        Assert.DoesNotContain(other, preview.Output);
    }

    [Fact]
    public async Task Lock_HeldTwice_IsKeptUntilTheOuterHoldEnds()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        await using var outer = await context.Lock.HoldAsync(Lab.Cancellation);

        var inner = await context.Lock.HoldAsync(Lab.Cancellation);
        await inner.DisposeAsync();

        Assert.NotNull(await new SsmLock(context.Records).HolderAsync(Lab.Clock.Now, TimeSpan.FromMinutes(1), Lab.Cancellation));
    }

    [Fact]
    public async Task Move_AfterAnInterruptedRestore_DeletesOnlyItsOwnFailedCopyThatCannotHoldWrites()
    {
        var request = new MoveRequest("backups/old/", ["*"], ["excepted"], null, null, IsFinalRound: false);
        Directory.CreateDirectory(Path.Combine(Lab.Settings.LocalSnapshotFolder, request.From));
        var source = new RestoreSource(request.From, Lab.Settings, "--restore-from");
        var mark = new MoveMark(source.Key, SnapshotStartMillis: 1, HasAliases: false);
        await CreateAsync("failed", mark);
        await CreateAsync("excepted", mark);
        await CreateAsync("foreign", mark with { Source = $"{source.Key}0" });
        await CreateAsync("started", mark, nodes: "es-*");
        await CreateAsync("writable", mark, isBlocked: false);
        await CreateAsync("arrived", mark with { WriteCount = 3 });
        await Lab.SendAsync("POST", "/arrived/_close");
        var client = await Lab.ClientAsync();

        await new MovedIndices(client, source, request, new(client, Lab.Clock, Lab.SilentProgress), Lab.Cancellation)
            .FinishInterruptedAsync();

        var remainingIndices = (await client.NamesInUseAsync(Lab.Cancellation)).Where(RestoreSelection.IsUserData);
        Assert.Equal(["arrived", "excepted", "foreign", "started", "writable"], remainingIndices.Order());

        Task CreateAsync(string index, MoveMark indexMark, string nodes = "none", bool isBlocked = true)
        {
            var settings = new JsonObject
            {
                [MoveMark.Setting] = $"{indexMark}",
                [MoveMark.BlockSetting] = isBlocked,
                ["index.routing.allocation.require._name"] = nodes,
            };
            return Lab.SendAsync("PUT", $"/{index}?wait_for_active_shards=0", $$"""{"settings":{{settings}} }""");
        }
    }

    [Fact]
    public async Task NewVolume_Resumed_LeavesAVolumeThatTheSlotHasGotSince()
    {
        await Lab.StopAsync("es-a1");
        await new Runner { DiesAfterWrite = "TerminateInstances" }.RunAsync(() => Lab.RunAsync(NewVolumeCommand));
        await Lab.Clock.Delay(TimeSpan.FromMinutes(2), Lab.Cancellation);
        var newer = new ManualVolumeChanges(Lab, "es-a1").Copy();

        var resumed = await Lab.MustAsync(NewVolumeCommand);

        Assert.Contains("removed vol-", resumed.Output);
        Assert.DoesNotContain(newer, resumed.Output);
    }
}
