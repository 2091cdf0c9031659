using Quorum.Features.Snapshots.Unfinished;
using Quorum.Operations.Moving;
using Quorum.Scenarios.EndToEnd.Seeds;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>Tests moves with <c>--move-old-cluster</c>, in cases that need a user's decision or an additional check.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class TwoClusterTests : IAsyncLifetime
{
    private const string ConfirmOption = $"--confirm {Lab.ClusterName}";

    private Lab _lab = null!;
    private OldLab _old = null!;
    private string _moveCommand = "";
    private int _snapshotCount;

    private PlainClient OldClient => _old.Client;

    public async ValueTask InitializeAsync()
    {
        _lab = await Lab.OpenAsync(Shape.Deployed);
        _old = await OldLab.StartNextToAsync(_lab);
        _moveCommand = $"MoveIn --move-from {await _old.AddRepositoryAsync("backups")} --move-old-cluster {_old.Address}";
    }

    public async ValueTask DisposeAsync()
    {
        await _old.DisposeAsync();
        await _lab.DisposeAsync();
    }

    [Fact]
    public async Task LastRound_WithOneChangedIndex_MakesAsManyChangesBesideManyAsBesideFew()
    {
        Assert.Equal(await CountChangesAsync("few", days: 2), await CountChangesAsync("many", days: 40));

        async Task<int> CountChangesAsync(string prefix, int days)
        {
            var definition = $$"""{ "settings": { "index.lifecycle.name": "days" }, "aliases": { "{{prefix}}": {} } }""";
            for (var day = 1; day <= days; day++) await OldClient.SendAsync("PUT", $"/{prefix}-{day}", definition);
            await RoundAsync($"--move-indices {prefix}-*");
            await OldClient.SendAsync("PUT", $"/{prefix}-1/_doc/1", "{}");

            var runner = new Runner();
            await runner.RunAsync(() => RoundAsync($"--move-indices {prefix}-* --move-last"));
            return runner.Writes.Count(write => write.IsAChange);
        }
    }

    /// <summary>
    /// The general interruption tests use only one cluster, so they do not cover the writes that depend on the old cluster.
    /// </summary>
    [Fact]
    public async Task LastRound_KilledAtEachWrite_IsFinishedWithTheOldResponses()
    {
        using var newCluster = await PlainClient.OpenAsync(_lab, 0);
        var kills = 0;
        for (; ; kills++)
        {
            _lab.BeginScenario(TimeSpan.FromMinutes(30));
            var prefix = $"k{kills}-";
            var lastRound = PrintedAdvice.SplitArguments($"{_moveCommand} --move-indices {prefix}* --move-last");
            await GiveTheLastRoundAllKindsOfWorkAsync(prefix);

            var runner = new Runner(diesAtWrite: kills, lastWriteArrives: true);
            await runner.RunAsync(() => _lab.RunAsync(lastRound, _old.CredentialHooks));
            if (!runner.IsDead) break;

            await _lab.Clock.Delay(TimeSpan.FromSeconds(30), _lab.Cancellation);
            if ((await _lab.MustAsync("Status")).Output.Contains("MoveIn", StringComparison.Ordinal))
                Assert.True((await _lab.RunAsync(lastRound, _old.CredentialHooks)).Succeeded, _lab.Transcript);

            await new ResponseComparer(OldClient, newCluster, prefix).RequireAsync(_ => true);
            foreach (var cluster in new[] { OldClient, newCluster }) await cluster.SendAsync("DELETE", $"/{prefix}changed,{prefix}kept");
        }

        Assert.True(kills > 10, $"the last round has only {kills} writes");
    }

    [Fact]
    public async Task SynonymSetAndSearchTemplate_OfTheOldCluster_ComeAsFilesBeforeTheirIndex()
    {
        await OldClient.SendAsync("PUT", "/_synonyms/words", """{"synonyms_set":[{"synonyms":"tv, television"}]}""");
        await OldClient.SendAsync("PUT", "/_scripts/by-title", """{"script":{"lang":"mustache","source":"{\"size\":\"{{n}}\"}"}}""");
        await OldClient.SendAsync("PUT", "/shop", """
            { "settings": { "analysis.filter.same": { "type": "synonym_graph", "synonyms_set": "words", "updateable": true } } }
            """);

        await ExpectRefusalAsync(
            "", "shop: this cluster lacks the synonym set words", "copy artifacts/move-in/cluster/scripts into cluster/");
        Lab.CopyFolder(_lab.PathOf("artifacts/move-in/cluster"), _lab.PathOf("cluster"));
        await _lab.MustAsync("Deploy");

        Assert.DoesNotMatch("words|by-title", (await RoundAsync("--move-last")).Output);
        Assert.Matches("tv, television", await _lab.SendAsync("GET", "/_synonyms/words"));
        Assert.Contains("{{n}}", await _lab.SendAsync("GET", "/_scripts/by-title"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "shop-1")]
    [InlineData(1, "ours")]
    public async Task Alias_InUseHere_StopsTheDryRunWithTwoFixes(int variant, string expectedIndex)
    {
        await OldClient.SendAsync("PUT", "/shop-1", """{"aliases":{"Shop":{}}}""");
        await _lab.SendAsync("PUT", "/ours", """{"aliases":{"Shop":{}}}""");

        var refused = await ExpectRefusalAsync(
            "--dry-run", "Shop: this alias of the old cluster already exists here, and points to ours", "--move-except shop");
        if (variant == 0) await _lab.MustAsync([.. PrintedAdvice.AllCommands(refused.Output)[0], .. ConfirmOption.Split(' ')]);
        await RoundAsync(variant == 0 ? "--move-last" : "--move-last --move-except shop");

        Assert.Equal(expectedIndex, Assert.Single((await _lab.GetAsync("/Shop")).AsObject()).Key);
    }

    [Fact]
    public async Task Alias_ThatRolledOverHere_GainsLastYearAndKeepsItsWriteIndex()
    {
        await OldClient.SendAsync("PUT", "/log-000001", """{"aliases":{"log":{"is_write_index":true}}}""");
        await OldClient.SendAsync("POST", "/log/_rollover");
        await RoundAsync("--move-last --move-indices log-000002");
        await _lab.SendAsync("POST", "/log/_rollover");

        await RoundAsync("--move-last --move-indices log-000001");

        Assert.Equal(3, (await _lab.GetAsync("/log")).AsObject().Count);
        Assert.Matches("log-000003", await _lab.SendAsync("PUT", "/log/_doc/1", "{}"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Alias_WhoseWriteIndexStaysBehind_IsNamedIfItTakesWritesHere(bool movesBeforeTheRollover)
    {
        await CreateAsync("shop");
        await OldClient.SendAsync("PUT", "/log-000001", """{"aliases":{"log":{"is_write_index":true}}}""");
        if (!movesBeforeTheRollover) await OldClient.SendAsync("POST", "/log/_rollover");
        await RoundAsync("--move-last --move-indices log-000001");
        await OldClient.SendAsync("POST", "/log/_rollover");

        var next = await RoundAsync("--move-last --move-indices shop");

        Assert.Equal(movesBeforeTheRollover, next.Output.Contains("the alias log has a different write index here"));
    }

    [Fact]
    public async Task Index_ThatTheLoginMayNotSee_IsNotTakenForDeleted()
    {
        await CreateAsync("shop", "wages");
        await RoundAsync();
        await OldClient.SendAsync("PUT", "/_security/role/mover", """
            { "cluster": ["monitor"], "indices": [{ "names": ["shop"], "privileges": ["monitor", "view_index_metadata"] }] }
            """);
        await OldClient.SendAsync("PUT", "/_security/user/mover", """{"password":"a-long-password","roles":["mover"]}""");
        _old.CredentialHooks.Variables[OldLogin.UserVariable] = "mover";
        _old.CredentialHooks.Variables[OldLogin.PasswordVariable] = "a-long-password";

        await ExpectRefusalAsync(
            "--move-last", "wages: your login for the old cluster has no permission to see it", "synonym sets were not compared");

        Assert.Equal(1, (int)(await _lab.GetAsync("/wages/_count"))["count"]!);
    }

    [Fact]
    public async Task Copy_OfWhichNoOtherIsLeft_IsDeletedByNoRound()
    {
        await CreateAsync("shop", "wages");
        await RoundAsync();
        await OldClient.SendAsync("DELETE", "/wages");
        await OldClient.SendAsync("DELETE", "/_snapshot/backups/move-1");

        await RoundAsync();
        await ExpectRefusalAsync(
            "--dry-run",
            "wages: it is no longer on the old cluster or in any of its snapshots, so this cluster has the only copy",
            "MoveIn --move-give-up keep --move-indices wages");
        await _lab.MustAsync($"MoveIn --move-give-up keep --move-indices wages {ConfirmOption}");
        await RoundAsync("--move-last");

        Assert.Equal(1, (int)(await _lab.GetAsync("/wages/_count"))["count"]!);
    }

    /// <summary>Earlier releases marked a copied index without recording its size, and left archived settings in place.</summary>
    [Fact]
    public async Task Move_ThatAnEarlierReleaseBegan_Continues()
    {
        await OldClient.SendAsync("PUT", "/shop", $$"""{ "settings": { "{{SourceCluster.AmazonOnlySetting}}": "all" } }""");
        await RoundAsync();
        var settings = (await _lab.GetAsync("/shop/_settings?flat_settings=true"))["shop"]!["settings"]!;
        var legacyMark = string.Join('_', $"{settings[MoveMark.Setting]}".Split('_')[..4]);
        var location = (await OldClient.GetAsync("/_snapshot/backups"))["backups"]!["settings"]!["location"];
        await _lab.SendAsync("PUT", "/_snapshot/old", $$$"""{"type":"fs","settings":{"readonly":true,"location":"{{{location}}}"}}""");
        await _lab.SendAsync("DELETE", "/shop");
        await _lab.SendAsync("POST", "/_snapshot/old/move-1/_restore?wait_for_completion=true", $$"""
            { "indices": "shop", "index_settings": { "{{MoveMark.Setting}}": "{{legacyMark}}", "{{MoveMark.BlockSetting}}": true } }
            """);

        Assert.Matches("move under way: shop", (await _lab.MustAsync("Status")).Output);
        await RoundAsync("--move-last");
        await _lab.SendAsync("PUT", "/shop/_doc/1", "{}");
    }

    private async Task GiveTheLastRoundAllKindsOfWorkAsync(string prefix)
    {
        await OldClient.SendAsync("PUT", $"/{prefix}changed", $$"""
            {
              "settings": { "{{SourceCluster.AmazonOnlySetting}}": "all", "index.lifecycle.name": "days" },
              "aliases": { "{{prefix}}all": {} }
            }
            """);
        await CreateAsync($"{prefix}kept", $"{prefix}expired");
        await RoundAsync($"--move-indices {prefix}*");
        await CreateAsync($"{prefix}changed");
        await _old.SnapshotAsync("backups", $"{prefix}last");

        await OldClient.SendAsync("DELETE", $"/{prefix}expired");
        await OldClient.SendAsync("PUT", $"/{prefix}changed/_mapping", """{"properties":{"late":{"type":"long"}}}""");
        await OldClient.SendAsync("POST", $"/{prefix}kept/_close");
        await OldClient.SendAsync("PUT", $"/{prefix}kept/_settings", """{"index.codec":"best_compression"}""");
        await OldClient.SendAsync("POST", $"/{prefix}kept/_open");
    }

    private async Task CreateAsync(params string[] indices)
    {
        foreach (var index in indices) await OldClient.SendAsync("PUT", $"/{index}/_doc/1", "{}");
    }

    private async Task<LabRun> RoundAsync(string options = "")
    {
        var round = await SnapshotAndRunAsync(options);
        Assert.True(round.Succeeded, round.Output);
        return round;
    }

    private async Task<LabRun> ExpectRefusalAsync(string options, params string[] phrases)
    {
        var refused = await SnapshotAndRunAsync(options);
        Assert.True(!refused.Succeeded && phrases.All(refused.Output.Contains), refused.Output);
        return refused;
    }

    private async Task<LabRun> SnapshotAndRunAsync(string options)
    {
        await OldClient.UntilGreenAsync();
        await _old.SnapshotAsync("backups", $"move-{++_snapshotCount}");
        return await _lab.RunAsync(PrintedAdvice.SplitArguments($"{_moveCommand} {options}"), _old.CredentialHooks);
    }
}
