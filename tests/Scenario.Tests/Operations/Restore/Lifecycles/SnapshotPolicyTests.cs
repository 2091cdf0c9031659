namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>The snapshot policies of an older global state delete no snapshot.</summary>
public sealed class SnapshotPolicyTests : LifecycleScenario
{
    private const string Restore = "RestoreData --restore-features global-state --restore-snapshot quorum-manual";
    private const string Policies = "/_slm/policy";

    internal override Shape Shape => WithIlmSkipSupport;

    [Fact]
    public async Task Policies_ChangedAfterTheSnapshot_AreTodaysAndDeleteNothing()
    {
        await PutPolicyAsync("raised", "1h");
        await PutPolicyAsync("retired", "1h");
        await PutPolicyAsync("retire", "1h");
        await PutPolicyAsync("endless", expireAfter: null);
        await Lab.MustAsync("Snapshot");
        await PutPolicyAsync("raised", "365d");
        await PutPolicyAsync("newer", "365d");
        foreach (var policy in (string[])["raised", "retired", "endless"]) await TakeAsync(policy);
        foreach (var policy in (string[])["retired", "retire", "endless"]) await Lab.SendAsync("DELETE", $"{Policies}/{policy}");

        var run = await Lab.MustAsync(Restore);
        if (!Lab.IsReal) await Lab.AdvanceTimeAsync(TimeSpan.FromDays(2));

        Assert.Equal(3, (await Lab.GetAsync("/_snapshot/quorum/by-*"))["snapshots"]!.AsArray().Count);
        Assert.Equal(["endless ", "newer 365d", "raised 365d", "retire 1h"], await RetentionsAsync());
        await Lab.RunPrintedAsync(run, $"{Policies}/retired");
        Assert.Contains("retired 1h", await RetentionsAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Policy_AfterAKilledRestore_IsPutBackByTheNextOne(bool isAnotherRequest)
    {
        await RaiseRetentionAfterASnapshotAsync();
        var saved = (await Lab.GetAsync("/_snapshot/quorum/quorum-manual-*"))["snapshots"]![0]!["snapshot"];
        await Lab.KillAfterTheRestoreRequestAsync(Restore);

        await Lab.MustAsync(isAnotherRequest ? Restore.Replace("quorum-manual", $"{saved}") : Restore);

        Assert.Equal(["raised 365d"], await RetentionsAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Policy_ThatTheRecordOfAnOlderReleaseLacks_IsRemovedAndTheRestoreFails(bool hasState)
    {
        await RaiseRetentionAfterASnapshotAsync();
        await Lab.KillAfterTheRestoreRequestAsync(Restore);
        await Lab.DowngradeRestoreRecordAsync(hasState);

        var run = await Lab.RunAsync(Restore);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains($"{Policies}/raised", run.Output);
        Assert.Empty(await RetentionsAsync());
        Assert.Contains("quorum-nightly", await Lab.SendAsync("GET", Policies));
        Assert.Equal("RUNNING", await Ilm.ModeAsync());
    }

    [Fact]
    public async Task Policy_ThatElasticsearchRefusesToTakeBack_FailsTheRestoreAndItsOlderFormIsRemoved()
    {
        await RaiseRetentionAfterASnapshotAsync();
        await Lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"slm.minimum_interval":"1m"}}""");
        await PutPolicyAsync("raised", "365d", schedule: "0 0/5 * * * ?");

        var run = await Lab.RunAsync(Restore);

        Assert.False(run.Succeeded, run.Output);
        Assert.Matches($"{Policies}/raised.*365d", run.Output);
        Assert.Empty(await RetentionsAsync());
    }

    private async Task RaiseRetentionAfterASnapshotAsync()
    {
        await PutPolicyAsync("raised", "1h");
        await Lab.MustAsync("Snapshot");
        await PutPolicyAsync("raised", "365d");
        await TakeAsync("raised");
    }

    private Task PutPolicyAsync(string name, string? expireAfter, string schedule = "0 0 0 1 1 ? 2099")
    {
        var retention = expireAfter is null ? "" : $$""","retention":{"expire_after":"{{expireAfter}}"}""";
        var policy = $$"""{"name":"by-{{name}}","schedule":"{{schedule}}","repository":"quorum"{{retention}} }""";
        return Lab.SendAsync("PUT", $"{Policies}/{name}", policy);
    }

    /// <summary>The test image cannot run a policy, so there the snapshot gets the policy's mark by hand.</summary>
    private async Task TakeAsync(string policy)
    {
        var body = $$"""{"include_global_state":false,"metadata":{"policy":"{{policy}}"} }""";
        if (Lab.IsReal) await Lab.SendAsync("PUT", $"/_snapshot/quorum/by-{policy}", body);
        else await Lab.SendAsync("POST", $"{Policies}/{policy}/_execute");
        await Lab.UntilAsync(async () => !(await Lab.SendAsync("GET", "/_snapshot/quorum/by-*")).Contains("IN_PROGRESS"));
    }

    private async Task<string[]> RetentionsAsync() =>
    [
        .. from policy in (await Lab.GetAsync(Policies)).AsObject()
           where !policy.Key.StartsWith("quorum-")
           orderby policy.Key
           select $"{policy.Key} {policy.Value!["policy"]!["retention"]?["expire_after"]}",
    ];
}
