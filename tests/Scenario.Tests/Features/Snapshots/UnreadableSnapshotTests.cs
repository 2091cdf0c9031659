using Quorum.Scenarios.Operations.Restore;
using Quorum.Scenarios.Operations.Restore.Lifecycles;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>A snapshot that cannot be read is named, and an older one never takes its place unasked.</summary>
public sealed class UnreadableSnapshotTests : LifecycleScenario
{
    private const string Restore = "RestoreData --restore-indices notes", Cause = "codec header mismatch";

    [Fact]
    public async Task NewestSnapshot_ThatCannotBeRead_IsNamedAndAnOlderOneNeedsItsName()
    {
        var (older, newer) = await TakeTwoSnapshotsAsync();
        await Lab.SendAsync("DELETE", "/notes");
        var file = await SummaryFileOfAsync(newer);
        var intact = File.ReadAllBytes(file);
        File.WriteAllText(file, new string('x', intact.Length));
        try
        {
            var refused = await Lab.RunAsync(Restore);
            var list = await Lab.MustAsync("Snapshot --snapshot-list");

            Assert.False(refused.Succeeded, refused.Output);
            Assert.Matches($"Nothing was changed.*{newer}.*{Cause}", refused.Output);
            Assert.Matches($"{newer}.*{Cause}", list.Output);
            Assert.Matches($"Nothing was changed.*{Cause}", (await Lab.RunAsync($"{Restore} --restore-snapshot {newer}")).Output);
            await Lab.RunPrintedAsync(refused, $"--restore-snapshot {older}");
            Assert.Equal(1, await Lab.CountAsync("notes"));
        }
        finally
        {
            File.WriteAllBytes(file, intact);
        }
    }

    [Fact]
    public async Task OlderSnapshot_ThatCannotBeRead_StopsNothing()
    {
        var (older, _) = await TakeTwoSnapshotsAsync();
        await Lab.SendAsync("DELETE", "/notes");
        var file = await SummaryFileOfAsync(older);
        var intact = File.ReadAllBytes(file);
        File.WriteAllText(file, "");

        var run = await Lab.RunAsync(Restore);
        File.WriteAllBytes(file, intact);

        Assert.True(run.Succeeded, run.Output);
        Assert.Contains(older, run.Output);
        Assert.Equal(2, await Lab.CountAsync("notes"));
    }

    [Fact]
    public async Task Snapshot_ThatBeganAfterTheRequestedTime_StopsNothing()
    {
        await Ilm.WriteAsync("notes", 1);
        await Lab.MustAsync("Snapshot");
        await Lab.Clock.Delay(TimeSpan.FromSeconds(5), Lab.Cancellation);
        var time = $"{Lab.Clock.Now.UtcDateTime:s}Z";
        await Lab.MustAsync("Snapshot");
        File.WriteAllText(await SummaryFileOfAsync((await Lab.SnapshotNamesAsync("quorum"))[^1]), "");

        await Lab.MustAsync($"{Restore} --restore-prefix then- --restore-before {time}");
    }

    [Theory]
    [InlineData(Restore)]
    [InlineData("Snapshot --snapshot-list")]
    public async Task Repository_WithoutAReadableSnapshot_FailsWithTheCause(string command)
    {
        var snapshot = Assert.Single(await Lab.SnapshotNamesAsync("quorum"));
        File.WriteAllText(await SummaryFileOfAsync(snapshot), "");

        var run = await Lab.RunAsync(command);

        Assert.False(run.Succeeded, run.Output);
        Assert.Matches($"{snapshot}.*{Cause}", run.Output);
    }

    [Theory]
    [InlineData("MoveIn --move-from old/ --move-indices notes")]
    [InlineData($"{Restore} --confirm {Lab.ClusterName}")]
    public async Task MoveOrRepair_WhoseNewestSnapshotCannotBeRead_IsRefused(string command)
    {
        var (_, newer) = await TakeTwoSnapshotsAsync();
        File.WriteAllText(await SummaryFileOfAsync(newer), "");
        Lab.CopySnapshots("old");
        if (command.StartsWith("MoveIn")) await Lab.SendAsync("DELETE", "/notes");
        else await Lab.LoseVolumesAsync(await Lab.PrimarySlotAsync("notes"));
        await Lab.UntilShardsSettleAsync();

        var run = await Lab.RunAsync(command);

        Assert.False(run.Succeeded, run.Output);
        Assert.Matches($"Nothing was changed.*{newer}.*{Cause}", run.Output);
    }

    /// <summary>The older snapshot has one note, and the newer has two.</summary>
    private async Task<(string Older, string Newer)> TakeTwoSnapshotsAsync()
    {
        await Lab.SendAsync("PUT", "/notes", """{"settings":{"number_of_replicas":0}}""");
        for (var snapshot = 0; snapshot < 2; snapshot++)
        {
            await Ilm.WriteAsync("notes", 1);
            await Lab.MustAsync("Snapshot");
        }

        var names = await Lab.SnapshotNamesAsync("quorum");
        return (names[^2], names[^1]);
    }

    private async Task<string> SummaryFileOfAsync(string snapshot)
    {
        var uuid = (await Lab.GetAsync($"/_snapshot/quorum/{snapshot}"))["snapshots"]![0]!["uuid"];
        return Path.Combine(Lab.Settings.LocalSnapshotFolder, $"snap-{uuid}.dat");
    }
}
