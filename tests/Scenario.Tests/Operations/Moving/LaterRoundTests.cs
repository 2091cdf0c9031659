namespace Quorum.Scenarios.Operations.Moving;

/// <summary>A later round makes each copy the same as its original on the old cluster.</summary>
public sealed class LaterRoundTests : LabScenario
{
    private string? _repository;

    [Fact]
    public async Task Round_AfterIndicesWereDeletedOrRecreated_MakesTheCopiesTheSame()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop-gone");
        await old.Client.SendAsync("PUT", "/shop-split");
        await SnapshotAndRunRoundAsync(old, "first");
        await old.Client.SendAsync("DELETE", "/shop-gone,shop-split");
        await old.Client.SendAsync("PUT", "/shop-split", """{"settings":{"number_of_shards":2}}""");

        await SnapshotAndRunRoundAsync(old, "second");

        var (name, copy) = Assert.Single((await Lab.GetAsync("/shop-*/_settings?flat_settings=true")).AsObject());
        Assert.Equal(("shop-split", "2"), (name, $"{copy!["settings"]!["index.number_of_shards"]}"));
    }

    /// <summary>A round closes a copy before it restores over it, so a runner that dies in between leaves the copy closed.</summary>
    [Fact]
    public async Task LastRound_AfterOneThatLeftACopyClosed_OpensIt()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop/_doc/1?refresh=true", "{}");
        await SnapshotAndRunRoundAsync(old, "first");
        await Lab.SendAsync("POST", "/shop/_close");

        await RunRoundAsync(old, "first", "--move-last");

        await Lab.SendAsync("PUT", "/shop/_doc/2?refresh=true", "{}");
        Assert.Equal(2, (int)(await Lab.GetAsync("/shop/_count"))["count"]!);
    }

    [Fact]
    public async Task LastRound_OfAnIndexThatGainedAFieldAfterTheSnapshot_BringsTheField()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop");
        await SnapshotAndRunRoundAsync(old, "first");
        await old.Client.SendAsync("PUT", "/shop/_mapping", """{"properties":{"isbn":{"type":"keyword"}}}""");

        await RunRoundAsync(old, "first", "--move-last");

        Assert.Contains("isbn", await Lab.SendAsync("GET", "/shop/_mapping"));
    }

    private async Task SnapshotAndRunRoundAsync(OldLab old, string snapshot)
    {
        _repository ??= await old.AddRepositoryAsync("backups");
        await old.SnapshotAsync("backups", snapshot);
        await RunRoundAsync(old, snapshot);
    }

    private async Task RunRoundAsync(OldLab old, string snapshot, params string[] options)
    {
        string[] command = ["MoveIn", "--move-from", _repository!, "--move-old-cluster", $"{old.Address}", "--move-snapshot", snapshot];
        var round = await Lab.RunAsync([.. command, .. options], old.CredentialHooks);
        Assert.True(round.Succeeded, round.Output);
    }
}
