using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>A name also finds the index that ILM has renamed.</summary>
public sealed class RenamedIndexTests : LifecycleScenario
{
    private const string ConfirmOption = $"--confirm {Lab.ClusterName}";

    [Theory]
    [InlineData("web-*")]
    [InlineData("web-000001+web-000002")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Name_OfAShrunkenIndex_RestoresItFromTheNewestSnapshot(string names)
    {
        var series = new ManagedSeries(Lab, "web");
        await series.BeginAsync();
        await Lab.MustAsync("Snapshot");
        var shrunken = await series.ShrinkAsync();
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();

        await Lab.MustAsync($"RestoreData --restore-indices {names}");

        Assert.Equal(ManagedSeries.Documents, await Lab.CountAsync("web"));
        Assert.Equal(Ilm.Documents, await Lab.CountAsync(shrunken));
    }

    [Fact]
    public async Task OldWriteIndex_BesideAShrunkenIndex_StillRollsOver()
    {
        var series = new ManagedSeries(Lab, "app");
        await series.BeginAsync();
        await series.ShrinkAsync();
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();
        await series.SetLaterPhasesAsync(Ilm.ShrinkPhase, Ilm.DeletePhase("30m"));

        await Lab.MustAsync("RestoreData --restore-indices *app-*");

        await series.RequireRolloverAsync();
    }

    [Theory]
    [InlineData("cpu-000001", "cpu-000001")]
    [InlineData("cpu-*", "downsample-1h-cpu-000001")]
    public async Task Name_OfADownsampledIndex_PrefersRawDocumentsOnlyIfExact(string name, string restored)
    {
        await LeaveOnlyInSnapshotAsync("cpu-000001");
        await LeaveOnlyInSnapshotAsync("downsample-1h-cpu-000001");

        await Lab.MustAsync($"RestoreData --restore-indices {name}");

        Assert.Equal([restored], await IndicesAsync("*cpu*"));
    }

    [Theory]
    [InlineData("downsample-1h-cpu-1", "cpu-1", "downsample-1h-cpu-1")]
    [InlineData("cpu-1 downsample-1h-cpu-1", "*", "cpu-1")]
    [InlineData("downsample-1d-cpu-1 downsample-1h-cpu-1", "cpu-*", "downsample-1h-cpu-1")]
    [InlineData("cpu-1 shrink-a-b_-cpu-1", "shrink-a-b_-cpu-1", "shrink-a-b_-cpu-1")]
    [InlineData("shrink-abcd-cpu-1 shrink-abcd-cpu-12 shrink-abcd-my-cpu-1", "cpu-1", "shrink-abcd-cpu-1")]
    [InlineData("cpu shrink-wrap-cpu", "*", "cpu shrink-wrap-cpu")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Snapshot_WithSimilarNames_GivesTheFormThatWasInUse(string inSnapshot, string requested, string restored)
    {
        await LeaveOnlyInSnapshotAsync(inSnapshot.Split(' '));

        await Lab.MustAsync($"RestoreData --restore-indices {requested}");

        Assert.Equal(restored.Split(' '), await IndicesAsync("*cpu*"));
    }

    [Theory]
    [InlineData("web-1", "shrink-abcd-web-1")]
    [InlineData("shrink-abcd-web-1", "shrink-wxyz-web-1")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Index_ThatIsLiveInAnotherForm_IsReplacedOnlyAfterAConfirmationThatNamesIt(string inSnapshot, string liveIndex)
    {
        await LeaveOnlyInSnapshotAsync(inSnapshot);
        Lab.CopySnapshots("prod");
        await Lab.CreateIndexAsync(liveIndex);
        const string restore = "RestoreData --restore-indices web-* --restore-from prod/";

        Assert.Matches($"already exist: {liveIndex}", (await Lab.RunAsync(restore)).Output);
        Assert.Matches($"needs confirmation, because {liveIndex}", (await Lab.RunAsync($"{restore} --restore-replace")).Output);
        Assert.Contains($"--allow {liveIndex}", (await Lab.RunAsync($"{restore} --restore-replace {ConfirmOption}")).Output);
        Assert.Equal([liveIndex], await IndicesAsync("*web*"));

        await Lab.MustAsync($"{restore} --restore-replace {ConfirmOption} --allow {liveIndex}");
        Assert.Equal([inSnapshot], await IndicesAsync("*web*"));
    }

    [Fact]
    public async Task RedShrunkenIndex_RequestedByItsFirstName_IsRepairedAfterAConfirmationThatNamesIt()
    {
        const string shrunken = "shrink-abcd-web-1";
        await Lab.FillAsync(shrunken, Ilm.Documents, replicas: 0);
        await Lab.MustAsync("Snapshot");
        await Lab.LoseVolumesAsync(await Lab.PrimarySlotAsync(shrunken));
        await Lab.UntilShardsSettleAsync();

        Assert.Matches($"{shrunken}.* needs your confirmation", (await Lab.RunAsync("RestoreData --restore-indices web-*")).Output);
        Assert.Contains($"--allow {shrunken}", (await Lab.RunAsync($"RestoreData --restore-indices web-* {ConfirmOption}")).Output);
        await Lab.MustAsync($"RestoreData --restore-indices web-* {ConfirmOption} --allow {shrunken}");

        Assert.Equal(Ilm.Documents, await Lab.CountAsync("*web*"));
    }

    private async Task LeaveOnlyInSnapshotAsync(params string[] indices)
    {
        foreach (var index in indices) await Lab.CreateIndexAsync(index);
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();
    }

    private async Task<string[]> IndicesAsync(string pattern) =>
        [.. (await Lab.GetAsync($"/{pattern}/_settings")).AsObject().Select(index => index.Key).Order(StringComparer.Ordinal)];
}
