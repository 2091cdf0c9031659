using Quorum.Base.Cluster.Slots;
using Quorum.Scenarios.Failures;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>Kills the runner before and after each write of a rebuild.</summary>
public sealed class KilledRebuildTests : IndexScenario
{
    private const string Block = $"PUT /{First}/_block/write";

    [Fact]
    public async Task Deploy_AfterAKill_LiftsTheBlockFirst_EvenIfItIsThenRefused()
    {
        Lab.Copy.Write("cluster/indices/films.yml", "settings: {number_of_shards: 1}");
        await Lab.MustAsync("Deploy");
        var documents = await SearchAsync();
        await KillAsync(new() { DiesAfterWrite = Block }, await ChangeTypeAsync(Lab));
        AssertSays(await Lab.RunAsync("Status"), $"{First} rejects writes, because it has index.blocks.write");
        await ExpireLockAsync();
        Lab.Copy.Write("cluster/ingest/broken.json", "{");

        await MustFailAsync("Deploy", "cluster/ingest/broken.json");

        Assert.Equal([First], await VersionsAsync());
        Assert.Equal(documents, await SearchAsync());
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/1", "{}");
    }

    [Fact]
    public async Task Index_ThatSomebodyElseCreatedUnderTheNewName_IsNotDeleted()
    {
        await KillAsync(new() { DiesAfterWrite = Block }, await ChangeTypeAsync(Lab));
        await ExpireLockAsync();
        await Lab.SendAsync("DELETE", $"/{Second}");
        await Lab.SendAsync("PUT", $"/{Second}", """{"settings":{"index.hidden":true}}""");

        await MustFailAsync("Deploy", "needs a rebuild");

        Assert.Equal([First, Second], await VersionsAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Advice_AfterAKillAtAnyWrite_LeavesAllDocumentsUnderAWritableAlias(bool lastWriteArrives)
    {
        var documents = await SearchAsync();
        await ForEachKillAsync(lastWriteArrives, async rebuild =>
        {
            await new SimulatedOperator(Lab, new("killed rebuild", rebuild, _ => Task.CompletedTask)).FollowAdviceAsync();
            await RequireUsableAsync(documents);
            Assert.Equal("integer", $"{(await MappingsAsync())["properties"]!["year"]!["type"]}");
            Assert.Equal([First, await HolderAsync()], await VersionsAsync());
        });
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Snapshot_FromAnyStep_RestoresAllDocumentsUnderTheAlias()
    {
        var documents = await SearchAsync();
        await ForEachKillAsync(lastWriteArrives: true, async _ =>
        {
            await Lab.SendAsync("DELETE", $"/{string.Join(',', await VersionsAsync())}");
            var restore = await Lab.RunAsync($"RestoreData --restore-indices {Alias} --restore-snapshot step");
            Assert.True(restore.Succeeded || restore.Output.Contains("cannot tell which index had the alias"), restore.Output);
            if (restore.Succeeded) Assert.Equal(documents, await SearchAsync());
            if (await VersionsAsync() is [_, ..] restored) await Lab.SendAsync("DELETE", $"/{string.Join(',', restored)}");

            await Lab.RunAsync($"RestoreData --restore-indices {Alias}-* --restore-snapshot step");
            Assert.Equal(documents, await SearchAsync());
        }, () => Lab.SendAsync("PUT", "/_snapshot/quorum/step?wait_for_completion=true", """{"partial":true}"""));
    }

    /// <param name="atOnce">Runs right after the kill, while a copy may still be under way.</param>
    private async Task ForEachKillAsync(bool lastWriteArrives, Func<string, Task> check, Func<Task>? atOnce = null)
    {
        // The stack has no part in a rebuild, and each kill would plan it again.
        var rebuild = $"{await ChangeTypeAsync(Lab)} --skip ProvisionInfra";
        var start = await Lab.SaveAsync();
        await Lab.RestoreAsync(start);
        var whole = new Runner();
        await whole.RunAsync(() => Lab.MustAsync(rebuild));
        var first = whole.Writes.FindIndex(write => write.Name.Contains("quorum-trial-index", StringComparison.Ordinal));
        var last = whole.Writes.FindLastIndex(write => write.Name.EndsWith("/roll/indices", StringComparison.Ordinal));
        Assert.Contains(whole.Writes[first..last], write => write.Name == "POST /_aliases");
        TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', whole.Writes[first..(last + 1)].Select(write => write.Name)));
        for (var write = first; write <= last; write++)
        {
            await Lab.RestoreAsync(start);
            await KillAsync(new(write, lastWriteArrives), rebuild);
            if (atOnce is not null) await atOnce();
            await ExpireLockAsync();
            var failure = await Record.ExceptionAsync(() => check(rebuild));
            Assert.True(failure is null, $"killed at write {write}, {whole.Writes[write].Name}: {failure}\n{Lab.Transcript}");
        }
    }

    private async Task KillAsync(Runner runner, string command)
    {
        await runner.RunAsync(() => Lab.RunAsync(command));
        Assert.True(runner.IsDead, Lab.Transcript);
    }

    private Task ExpireLockAsync() =>
        Lab.Clock.Delay(RollPolicies.For(Lab.Settings).Lock.Expiry + TimeSpan.FromSeconds(1), Lab.Cancellation);
}
