using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>Tests the guards that prevent lost writes on either cluster when a round runs or a move is abandoned.</summary>
public sealed class MoveGuardTests : LabScenario
{
    private const string Delete = "MoveIn --move-give-up delete", ConfirmOption = $"--confirm {Lab.ClusterName}";

    [Fact]
    public async Task GivingUp_WithConsent_DeletesOnlyTheChosenCopies()
    {
        await new MoveCases(Lab, "shop").BeginAsync();
        await Lab.SendAsync("PUT", "/ours/_doc/1", "{}");

        await AssertPrintsAsync($"{Delete} --dry-run", "would delete shop");
        await MoveCases.ExpectRefusalAsync(Lab, Delete, "Nothing was changed");
        await AssertPrintsAsync($"{Delete} {ConfirmOption} --move-from backups/other/", "no move is under way");
        await AssertPrintsAsync($"{Delete} {ConfirmOption} --move-except shop", "no move is under way");
        await AssertPrintsAsync($"{Delete} {ConfirmOption} --move-from backups/shop/", "deleted shop");

        Assert.Equal("ours", Assert.Single((await Lab.GetAsync("/shop*,ours")).AsObject()).Key);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Copy_ThatMayHoldWritesOfItsOwn_CanOnlyBeKept(int blankListings)
    {
        var move = new MoveCases(Lab, "shop");
        await move.BeginAsync();
        await Lab.SendAsync("PUT", "/shop/_settings", """{"index.blocks.write":false}""");
        await MoveCases.ExpectRefusalAsync(Lab, $"{Delete} {ConfirmOption}", "writes that only this cluster has");

        await Lab.SendAsync("PUT", "/shop/_doc/here?refresh=true", "{}");
        await Lab.SendAsync("PUT", "/shop/_block/write");
        Lab.Conditions.BlankShardListings = blankListings;
        await MoveCases.ExpectRefusalAsync(Lab, $"{Delete} {ConfirmOption}", "writes that only this cluster has");
        await MoveCases.ExpectRefusalAsync(Lab, move.RoundCommand(2), "Nothing was restored", "it has received writes on this cluster");

        await Lab.MustAsync($"MoveIn --move-give-up keep {ConfirmOption}");
        await Lab.SendAsync("PUT", "/shop/_doc/later?refresh=true", "{}");
        Assert.Equal(5, (int)(await Lab.GetAsync("/shop/_count"))["count"]!);
    }

    [Fact]
    public async Task Copy_WhoseShardsReportNoWrites_IsNeitherDeletedNorReplaced()
    {
        var move = new MoveCases(Lab, "shop");
        await move.BeginAsync();
        Lab.Conditions.BlankShardListings = int.MaxValue;

        await MoveCases.ExpectRefusalAsync(Lab, $"{Delete} {ConfirmOption}", "writes that only this cluster has");
        await MoveCases.ExpectRefusalAsync(Lab, move.RoundCommand(2), "one of its shards does not respond on this cluster");
    }

    [Fact]
    public async Task Rounds_WithoutTheOldCluster_ReportWhatHasComeAndWhatWasNotCompared()
    {
        var move = new MoveCases(Lab, "shop");
        await move.BeginAsync();

        await AssertPrintsAsync($"{move.RoundCommand(1)} --dry-run", "would restore no new documents");
        await AssertPrintsAsync(move.RoundCommand(1), "the selected indices are already up to date with snapshot move-1");
        await AssertPrintsAsync($"{move.RoundCommand(2)} --move-last", "the old cluster was not compared");
    }

    [Fact]
    public async Task LastRound_KilledOnceItsIndexTakesWrites_IsFinishedWithoutAnotherRestore()
    {
        var move = new MoveCases(Lab, "shop");
        var lastRound = $"{move.RoundCommand(2)} --move-last";
        await move.BeginAsync();
        var runner = new Runner();
        await runner.RunAsync(() => Lab.RunAsync(PrintedAdvice.SplitArguments(lastRound), new() { OnOutput = KillOnceWritable }));
        await Lab.Clock.Delay(TimeSpan.FromMinutes(2), Lab.Cancellation);
        await Lab.SendAsync("PUT", "/shop/_doc/here?refresh=true", "{}");

        await AssertPrintsAsync(lastRound, "finished the interrupted last round");

        Assert.Equal(4, (int)(await Lab.GetAsync("/shop/_count"))["count"]!);

        void KillOnceWritable(string printed)
        {
            if (printed.Contains("Address:", StringComparison.Ordinal)) runner.Kill();
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task LastRound_WhileTheOldClusterContinues_FinishesTheMoveOnlyWhenNothingChosenDiffers(int blankListings)
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        Lab.Conditions.BlankShardListings = blankListings;
        var move = $"MoveIn --move-from {await old.AddRepositoryAsync("backups")} --move-old-cluster {old.Address} --move-indices shop-*";
        await Lab.SendAsync("PUT", "/ours", """{"aliases":{"mine":{}}}""");
        await old.Client.SendAsync("PUT", "/shop-1", """{"settings":{"number_of_replicas":0},"aliases":{"shop":{}}}""");
        await old.Client.SendAsync(
            "PUT", "/shop-2", $$$"""{"settings":{"number_of_replicas":3,"{{{SourceCluster.AmazonOnlySetting}}}":"all"}}""");
        await old.SnapshotAsync("backups", "first");
        var first = await RoundAsync(
            "", succeeds: true, "shop-1 had no replica", "shop-2 are reduced to 2", "so it is removed from shop-2");
        Assert.DoesNotContain("was removed", first, StringComparison.Ordinal);

        await old.Client.SendAsync("POST", "/shop-2/_close");
        await RoundAsync("--dry-run", succeeds: false, "These problems would stop the last round");
        await RoundAsync("--move-last", succeeds: false, "Nothing was restored", "it has been closed");
        await RoundAsync(
            "--move-except shop-1", succeeds: false, "None of the selected indices in snapshot", "is an open index on the old cluster");
        await old.Client.SendAsync("POST", "/shop-2/_open");

        await LastRoundDuringWritesAsync(
            ["shop-1", "shop-3"], succeeds: false, "shop-1: shard 0", "shop-3: it was created on the old cluster");
        Assert.Matches("\"index.blocks.write\":\"true\"", await Lab.SendAsync("GET", "/shop-2/_settings?flat_settings=true"));

        await old.SnapshotAsync("backups", "last");
        var lastRound = await LastRoundDuringWritesAsync(["other"], succeeds: true, "shop-1: 1 document", "from earlier rounds");
        Assert.Matches(@"Aliases: shop\s", lastRound);

        async Task<string> RoundAsync(string options, bool succeeds, params string[] phrases) =>
            Require(await Lab.RunAsync(PrintedAdvice.SplitArguments($"{move} {options}"), old.CredentialHooks), succeeds, phrases);

        async Task<string> LastRoundDuringWritesAsync(string[] indices, bool succeeds, params string[] phrases)
        {
            var writes = new List<Task>();
            var run =
                await Lab.RunAsync(
                    PrintedAdvice.SplitArguments($"{move} --move-last"),
                    old.CredentialHooks with { OnOutput = WriteAfterThePlan });
            await Task.WhenAll(writes);
            return Require(run, succeeds, phrases);

            void WriteAfterThePlan(string printed)
            {
                if (writes is [] && printed.Contains("Templates, pipelines", StringComparison.Ordinal))
                    writes.AddRange(indices.Select(index => old.Client.SendAsync("PUT", $"/{index}/_doc/late", "{}")));
            }
        }
    }

    private static string Require(LabRun run, bool succeeds, params string[] phrases)
    {
        Assert.True(run.Succeeded == succeeds && phrases.All(run.Output.Contains), run.Output);
        return run.Output;
    }

    private async Task AssertPrintsAsync(string command, string phrase) => Require(await Lab.RunAsync(command), succeeds: true, phrase);
}
