using Quorum.Scenarios.Features.Logins.Shippers;
using Quorum.Scenarios.Features.Snapshots;
using Quorum.Scenarios.Operations.Moving;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>ILM does not delete a restored index, whatever step the snapshot has saved.</summary>
public sealed class SavedPhaseTests : LifecycleScenario
{
    internal override Shape Shape => WithIlmSkipSupport;

    [Fact]
    public async Task Index_SavedInAMistakenDeletePhase_FollowsTheCorrectedPolicyWithItsAge()
    {
        var series = new ManagedSeries(Lab, "audit");
        await series.BeginAsync();
        var date = await Ilm.LifecycleDateAsync(series.FirstIndex);
        await Ilm.PausePollsAsync();
        await series.SetLaterPhasesAsync(Ilm.DeletePhase("0ms"));
        await Ilm.SnapshotAndDeleteAsync(series.FirstIndex);
        await series.SetLaterPhasesAsync(Ilm.DeletePhase("365d"));

        await Lab.MustAsync($"RestoreData --restore-indices {series.FirstIndex}");
        await Ilm.WaitForThreePollsAsync();

        Assert.Equal(Ilm.Documents, await Lab.CountAsync(series.FirstIndex));
        await Ilm.UntilStepAsync(series.FirstIndex, "hot/complete");
        Assert.Equal(date, await Ilm.LifecycleDateAsync(series.FirstIndex));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ShrunkenIndex_SavedInAMistakenDeletePhase_IsNotShrunkOrDeletedAgain(bool isStream)
    {
        var series = new ManagedSeries(Lab, isStream ? "traces" : "spans", isStream);
        await series.BeginAsync();
        var shrunken = await series.ShrinkAsync();
        var date = await Ilm.LifecycleDateAsync(shrunken);
        await Ilm.PausePollsAsync();
        await series.SetLaterPhasesAsync(Ilm.ShrinkPhase, Ilm.DeletePhase("0ms"));
        await Ilm.SnapshotAndDeleteAsync(shrunken);
        await Ilm.DeleteAllDataAsync();
        await series.SetLaterPhasesAsync(Ilm.ShrinkPhase, Ilm.DeletePhase("365d"));

        await Lab.MustAsync($"RestoreData --restore-indices {series.Name}* --restore-prefix copy-");
        await Lab.MustAsync($"RestoreData --restore-indices {series.Name}*");
        await Ilm.WaitForThreePollsAsync();

        await Ilm.UntilStepAsync(shrunken, "warm/complete");
        Assert.Equal(date, await Ilm.LifecycleDateAsync(shrunken));
        Assert.Equal(Ilm.Documents, await Lab.CountAsync(shrunken));
        Assert.Equal(ManagedSeries.Documents, await Lab.CountAsync($"copy-*{series.Name}*"));
    }

    [Fact]
    public async Task BackingIndex_RestoredAloneFromADeletePhase_IsDetachedBecauseItsRolloverWouldFail()
    {
        var series = new ManagedSeries(Lab, "events", isStream: true);
        await series.BeginAsync();
        await Ilm.PausePollsAsync();
        await series.SetLaterPhasesAsync(Ilm.DeletePhase("0ms"));
        await Ilm.SnapshotAndDeleteAsync(series.FirstIndex);
        await series.SetLaterPhasesAsync(Ilm.DeletePhase("365d"));

        var run = await Lab.MustAsync($"RestoreData --restore-indices {series.FirstIndex}");

        Assert.Contains($"detached ILM policy \"events\" from {series.FirstIndex}", run.Output);
        await RequireSurvivalUnderANewPolicyAsync(series.FirstIndex);
    }

    [Fact]
    public async Task BackingIndex_ThatLosesItsPolicy_IsKeptFromItsStreamsRetention()
    {
        var logs = new LogSeries(Lab, "both");
        await Ilm.PutPolicyAsync("brief", Ilm.DeletePhase("30m"));
        var old = await logs.BeginAsync(shards: 1, """{"lifecycle":{"data_retention":"30m"},"settings":{"lifecycle.name":"brief"}}""");
        await logs.RollOverAsync();
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();

        var run = await Lab.MustAsync("RestoreData --restore-indices both");

        Assert.Contains("made the retention of both count from now", run.Output);
        Assert.Contains("origination_date", await Lab.SendAsync("GET", $"/{old}/_settings"));
    }

    [Fact]
    public async Task BackingIndex_WhoseRestoreIsKilledAsItLosesItsPolicy_IsAlreadyKeptFromItsStreamsRetention()
    {
        var logs = new LogSeries(Lab, "both");
        await Ilm.PausePollsAsync();
        await Ilm.PutPolicyAsync("brief", Ilm.DeletePhase("0ms"));
        var old = await logs.BeginAsync(shards: 1, """{"lifecycle":{"data_retention":"30m"},"settings":{"lifecycle.name":"brief"}}""");
        var newest = await logs.RollOverAsync();
        await Ilm.UntilStepAsync(old, $"delete/{Ilm.LeasesStep}");
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();
        var runner = new Runner { DiesAfterWrite = $"POST /{old}%2C{newest}/_ilm/remove" };

        await runner.RunAsync(() => Lab.MustAsync("RestoreData --restore-indices both"));

        Assert.True(runner.IsDead, Lab.Transcript);
        Assert.Contains("index.lifecycle.origination_date", await Lab.SendAsync("GET", $"/{old}/_settings?flat_settings=true"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("copy-")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Index_RestoredWithoutItsPolicy_SurvivesALaterPolicy(string prefix)
    {
        await Ilm.CreateSnapshotAndExpireAsync("brief", "bills");

        var run = await Lab.MustAsync($"RestoreData --restore-indices bills{(prefix == "" ? "" : $" --restore-prefix {prefix}")}");

        Assert.Equal(prefix == "", run.Output.Contains("detached ILM policy \"brief\" from bills"));
        await RequireSurvivalUnderANewPolicyAsync($"{prefix}bills");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Status_OfAnIndexThatLostOnlyItsPolicySetting_WarnsUntilItsAdviceIsFollowed()
    {
        await Ilm.PausePollsAsync();
        await Ilm.PutPolicyAsync("brief", Ilm.DeletePhase("0ms"));
        await Lab.SendAsync("PUT", "/relic", """{"settings":{"lifecycle.name":"brief"}}""");
        await Ilm.WriteAsync("relic", Ilm.Documents);
        await Ilm.UntilStepAsync("relic", $"delete/{Ilm.LeasesStep}");
        Assert.DoesNotContain("delete phase", (await Lab.MustAsync("Status")).Output);
        await Lab.SendAsync("PUT", "/relic/_settings", """{"index.lifecycle.name":null}""");

        var status = await Lab.MustAsync("Status");

        Assert.Matches("warning: .*delete phase.*relic", status.Output);
        await DetachAsAdvisedAsync(status);
        Assert.DoesNotContain("delete phase", (await Lab.MustAsync("Status")).Output);
        await RequireSurvivalUnderANewPolicyAsync("relic");
    }

    [Fact]
    public async Task MissingPolicy_ThatWouldDeleteARestoredIndex_IsRefusedUntilTheIndexIsDetached()
    {
        await Ilm.CreateSnapshotAndExpireAsync("lost", "orders");
        await Lab.SendAsync("DELETE", "/_ilm/policy/lost");

        var restore = await Lab.MustAsync("RestoreData --restore-indices orders");
        Lab.Copy.Write("cluster/ilm/lost.json", Ilm.Policy(Ilm.DeletePhase("1s")));

        Assert.Matches("lifecycle policy lost: delete.min_age .*orders", (await Lab.MustAsync("Plan")).Output);
        Assert.Matches("(?s)Deploying is not safe.*which affects the existing orders", (await Lab.RunAsync("Deploy")).Output);
        await DetachAsAdvisedAsync(restore);
        Assert.DoesNotContain("lifecycle policy lost: delete.min_age", (await Lab.MustAsync("Plan")).Output);
        await Lab.MustAsync("Deploy");
        await Ilm.WaitForThreePollsAsync();
        Assert.Equal(Ilm.Documents, await Lab.CountAsync("orders"));
    }

    [Fact]
    public async Task ExpiredIndices_WhileIlmPollsDuringTheRestore_AreAllKept()
    {
        string[] indices = ["day-1", "day-2"];
        await Ilm.CreateSnapshotAndExpireAsync("brief", indices);
        await Ilm.PollOftenAsync();

        var writes = await new SlowRestore(Lab).RunAsync("RestoreData --restore-indices day-*");
        await Ilm.WaitForThreePollsAsync();

        Assert.Equal(indices.Length * Ilm.Documents, await Lab.CountAsync("day-*"));
        Assert.DoesNotContain(writes, write => write.Name.Contains("_ilm/stop"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Index_WithAnOriginationDate_IsJudgedByThatDate()
    {
        await Ilm.PollOftenAsync();
        await Ilm.PutPolicyAsync("aging", Ilm.DeletePhase("36500d"));
        await Lab.SendAsync("PUT", "/aged-early", """{"settings":{"lifecycle.name":"aging","lifecycle.origination_date":1000}}""");
        await Lab.SendAsync("PUT", "/aged-late", """{"settings":{"lifecycle.name":"aging","lifecycle.origination_date":-1}}""");
        await Ilm.WaitForThreePollsAsync();
        await Lab.MustAsync("Snapshot");
        await Ilm.DeleteAllDataAsync();
        await Ilm.PutPolicyAsync("aging", Ilm.DeletePhase("30d"));

        await Lab.MustAsync("RestoreData --restore-indices aged-*");
        await Ilm.WaitForThreePollsAsync();

        Assert.Null(await Ilm.PolicyOfAsync("aged-early"));
        Assert.Equal("aging", await Ilm.PolicyOfAsync("aged-late"));
    }

    [Fact]
    public async Task RedIndex_RepairedFromAMistakenDeletePhase_IsKept()
    {
        await Ilm.PausePollsAsync();
        await Ilm.PutPolicyAsync("mistaken", Ilm.DeletePhase("0ms"));
        await Lab.SendAsync("PUT", "/ledger", """{"settings":{"lifecycle.name":"mistaken","number_of_replicas":0}}""");
        await Ilm.WriteAsync("ledger", Ilm.Documents);
        await Ilm.UntilStepAsync("ledger", $"delete/{Ilm.LeasesStep}");
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("POST", "/ledger/_ilm/remove");
        await Ilm.PutPolicyAsync("year", Ilm.DeletePhase("365d"));
        await Lab.SendAsync("PUT", "/ledger/_settings", """{"index.lifecycle.name":"year"}""");

        await LoseAShardAndRepairAsync("ledger");

        Assert.Equal(Ilm.Documents, await Lab.CountAsync("ledger"));
        Assert.Equal("year", await Ilm.PolicyOfAsync("ledger"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RedIndex_RepairedFromBeforeItsRollover_KeepsItsDateOfDeletion(int shards)
    {
        var series = new ManagedSeries(Lab, $"clicks{shards}") { Shards = shards };
        await Ilm.PausePollsAsync();
        await series.CreateAsync();
        await Ilm.UntilStepAsync(series.FirstIndex, "hot/check-rollover-ready");
        await Lab.MustAsync("Snapshot");
        await series.RollOverAsync();
        const string replicaSettings = """{"number_of_replicas":1,"routing.allocation.total_shards_per_node":null}""";
        await Lab.SendAsync("PUT", $"/{series.WriteIndex}/_settings", replicaSettings);
        var date = await Ilm.LifecycleDateAsync(series.FirstIndex);

        await LoseAShardAndRepairAsync(series.FirstIndex);

        await Ilm.UntilStepAsync(series.FirstIndex, "hot/complete");
        Assert.Equal(date, await Ilm.LifecycleDateAsync(series.FirstIndex));
        Assert.Equal(ManagedSeries.Documents, await Lab.CountAsync(series.Name));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task MovedIndices_SavedInADeletePhaseOrShrunken_AllArriveAndStay()
    {
        var series = new ManagedSeries(Lab, "visits");
        await series.BeginAsync();
        await series.ShrinkAsync();
        await Ilm.CreateSnapshotAndExpireAsync("corrected", "carts");
        await Ilm.DeleteAllDataAsync();
        await Ilm.PutPolicyAsync("corrected", Ilm.DeletePhase("365d"));
        await Ilm.PollOftenAsync();
        var snapshot = (await Lab.GetAsync("/_snapshot/quorum/_all"))["snapshots"]!.AsArray()[^1]!["snapshot"];
        Lab.CopySnapshots("old");
        var move = $"MoveIn --move-from old/ --move-snapshot {snapshot} --move-indices carts+visits-*";

        await Lab.MustAsync(move);
        await new SlowRestore(Lab).RunAsync($"{move} --move-last");
        await Ilm.WaitForThreePollsAsync();

        Assert.Equal(Ilm.Documents, await Lab.CountAsync("carts"));
        Assert.Equal("corrected", await Ilm.PolicyOfAsync("carts"));
        Assert.Equal(ManagedSeries.Documents, await Lab.CountAsync("visits"));
        await series.RequireRolloverAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Copy_OfAMoveThatIsGivenUp_SurvivesALaterPolicy()
    {
        await Ilm.CreateSnapshotAndExpireAsync("brief", "carts");
        Lab.CopySnapshots("old");
        await Lab.MustAsync("MoveIn --move-from old/");

        await Lab.MustAsync($"MoveIn --move-give-up keep --confirm {Lab.ClusterName}");

        await RequireSurvivalUnderANewPolicyAsync("carts");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Move_FromARunningClusterInAShrinkAndADeletePhase_BringsEachDocumentOnce()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        var oldIlm = new Ilm(old.Lab);
        var series = new ManagedSeries(old.Lab, "visits") { Replicas = 2 };
        await series.BeginAsync();
        await oldIlm.SetAllocationAsync("new_primaries");
        await series.SetLaterPhasesAsync(Ilm.ShrinkPhase);
        await oldIlm.UntilStepAsync(series.FirstIndex, "warm/shrunk-shards-allocated");
        await oldIlm.PausePollsAsync();
        await oldIlm.PutPolicyAsync("corrected", Ilm.DeletePhase("0ms"));
        await old.Lab.SendAsync("PUT", "/carts", """{"settings":{"lifecycle.name":"corrected"}}""");
        await oldIlm.UntilStepAsync("carts", $"delete/{Ilm.LeasesStep}");
        var move = $"MoveIn --move-from {await old.AddRepositoryAsync("backups")} --move-old-cluster {old.Address} --move-last";
        await old.SnapshotAsync("backups", "last");
        await new ManagedSeries(Lab, "visits").SetLaterPhasesAsync(Ilm.ShrinkPhase);
        await Ilm.PutPolicyAsync("corrected", Ilm.DeletePhase("365d"));

        var run = await Lab.RunAsync(PrintedAdvice.SplitArguments(move), old.CredentialHooks);
        await Ilm.WaitForThreePollsAsync();

        Assert.True(run.Succeeded, run.Output);
        await Ilm.UntilStepAsync(series.FirstIndex, "warm/complete");
        Assert.Equal(await oldIlm.LifecycleDateAsync(series.FirstIndex), await Ilm.LifecycleDateAsync(series.FirstIndex));
        Assert.Equal(ManagedSeries.Documents, await Lab.CountAsync("*visits*"));
        Assert.Equal("corrected", await Ilm.PolicyOfAsync("carts"));
    }

    [Fact]
    public async Task Move_OfIndicesWithoutAPolicy_MarksOnlyTheOneWithASavedStep()
    {
        await using var old = await OldLab.StartNextToAsync(Lab);
        var oldIlm = new Ilm(old.Lab);
        await oldIlm.PausePollsAsync();
        await oldIlm.PutPolicyAsync("brief", Ilm.DeletePhase("0ms"));
        await old.Lab.SendAsync("PUT", "/carts", """{"settings":{"lifecycle.name":"brief"}}""");
        await oldIlm.WriteAsync("carts", Ilm.Documents);
        await oldIlm.UntilStepAsync("carts", $"delete/{Ilm.LeasesStep}");
        await old.Lab.SendAsync("PUT", "/carts/_settings", """{"index.lifecycle.name":null}""");
        await oldIlm.WriteAsync("plain", 1);
        var move = $"MoveIn --move-from {await old.AddRepositoryAsync("backups")} --move-old-cluster {old.Address} --move-last";
        await old.SnapshotAsync("backups", "last");

        var exchanges = Lab.Conditions.Exchanges = [];
        var run = await Lab.RunAsync(PrintedAdvice.SplitArguments(move), old.CredentialHooks);

        Assert.True(run.Succeeded, run.Output);
        // The only change of the plain index makes it writable.
        Assert.Single(exchanges, each => each.Call.StartsWith("PUT ", StringComparison.Ordinal) && each.Call.Contains("plain"));
        await RequireSurvivalUnderANewPolicyAsync("carts");
    }

    private async Task LoseAShardAndRepairAsync(string index)
    {
        await Ilm.UntilGreenAsync();
        await Lab.LoseVolumesAsync(await Lab.PrimarySlotAsync(index));
        await Lab.UntilShardsSettleAsync();
        await Ilm.PollOftenAsync();
        var repair = $"RestoreData --restore-indices {index} --confirm {Lab.ClusterName}";
        await new SlowRestore(Lab).RunAsync(repair);
        await Ilm.WaitForThreePollsAsync();
    }

    private async Task RequireSurvivalUnderANewPolicyAsync(string index)
    {
        Assert.Null(await Ilm.PolicyOfAsync(index));
        await Ilm.PutPolicyAsync("forever", """ "warm":{"actions":{}} """);
        await Lab.SendAsync("PUT", $"/{index}/_settings", """{"index.lifecycle.name":"forever"}""");
        await Ilm.WaitForThreePollsAsync();
        Assert.Equal(Ilm.Documents, await Lab.CountAsync(index));
    }
}
