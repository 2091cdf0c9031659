namespace Quorum.Scenarios.Operations.Moving;

/// <summary>A later round brings what has changed on the old cluster, and overwrites nothing that was written on this one.</summary>
public sealed class LaterRoundTests : LabScenario
{
    private string? _repository;

    [Fact]
    public async Task Round_AfterIndicesWereDeletedOrRecreated_MakesTheCopiesTheSame()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop-gone");
        await old.Client.SendAsync("PUT", "/shop-split");
        await MustRunRoundAsync(old, "first");
        await old.Client.SendAsync("DELETE", "/shop-gone,shop-split");
        await old.Client.SendAsync("PUT", "/shop-split", """{"settings":{"number_of_shards":2}}""");

        await MustRunRoundAsync(old, "second");

        var (name, copy) = Assert.Single((await Lab.GetAsync("/shop-*/_settings?flat_settings=true")).AsObject());
        Assert.Equal(("shop-split", "2"), (name, $"{copy!["settings"]!["index.number_of_shards"]}"));
    }

    [Fact]
    public async Task Round_AfterOneThatLeftACopyOut_StillSeesThatCopysOwnWrite()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop");
        await old.Client.SendAsync("PUT", "/carts");
        await MustRunRoundAsync(old, "first");
        await Lab.SendAsync("PUT", "/carts/_settings", """{"index.blocks.write":false}""");
        await Lab.SendAsync("PUT", "/carts/_doc/here?refresh=true", "{}");
        await Lab.SendAsync("PUT", "/carts/_block/write");
        await MustRunRoundAsync(old, "second", "--move-except", "carts");

        var refused = await RunRoundAsync(old, "third");

        Assert.Contains("it has received writes on this cluster", refused.Output);
        Assert.Equal(1, (int)(await Lab.GetAsync("/carts/_count"))["count"]!);
    }

    /// <summary>A round closes a copy before it restores over it, so a runner that dies in between leaves the copy closed.</summary>
    [Fact]
    public async Task LastRound_AfterOneThatLeftACopyClosed_OpensIt()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop/_doc/1?refresh=true", "{}");
        await MustRunRoundAsync(old, "first");
        await Lab.SendAsync("POST", "/shop/_close");

        await MustRunRoundAsync(old, "last", "--move-last");

        await Lab.SendAsync("PUT", "/shop/_doc/2?refresh=true", "{}");
        Assert.Equal(2, (int)(await Lab.GetAsync("/shop/_count"))["count"]!);
    }

    [Fact]
    public async Task LastRound_OfAnIndexThatOnlyGainedAField_BringsTheField()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        await old.Client.SendAsync("PUT", "/shop");
        await MustRunRoundAsync(old, "first");
        await old.Client.SendAsync("PUT", "/shop/_mapping", """{"properties":{"isbn":{"type":"keyword"}}}""");

        await MustRunRoundAsync(old, "last", "--move-last");

        Assert.Contains("isbn", await Lab.SendAsync("GET", "/shop/_mapping"));
    }

    private async Task MustRunRoundAsync(OldLab old, string snapshot, params string[] options)
    {
        var round = await RunRoundAsync(old, snapshot, options);
        Assert.True(round.Succeeded, round.Output);
    }

    /// <summary>Takes a snapshot on the old cluster, and runs a round from it.</summary>
    private async Task<LabRun> RunRoundAsync(OldLab old, string snapshot, params string[] options)
    {
        _repository ??= await old.AddRepositoryAsync("backups");
        await old.SnapshotAsync("backups", snapshot);
        string[] command = ["MoveIn", "--move-from", _repository, "--move-old-cluster", $"{old.Address}", "--move-snapshot", snapshot];
        return await Lab.RunAsync([.. command, .. options], old.CredentialHooks);
    }
}
