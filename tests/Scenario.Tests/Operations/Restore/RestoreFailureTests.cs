using System.Net;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Quorum.Operations.Restore;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore;

/// <summary>Tests restores that run into rejected requests, concurrent changes, or leftovers from an earlier run.</summary>
public sealed class RestoreFailureTests : LabScenario
{
    private const string RepairCommand = $"RestoreData --restore-indices films+maps+songs --confirm {Lab.ClusterName}";
    private const string RestoreAsCopy = "RestoreData --restore-indices books --restore-prefix old-";
    private const int Documents = 12;

    private static readonly string[] DamagedIndices = ["films", "maps", "songs"];

    internal override Shape Shape => Shape.WithBooks;

    [Fact]
    public async Task Repair_RefusedBeforeAndAfterTheReplacement_BlocksWritesOnlyWhileTheCopyIsNeeded()
    {
        foreach (var index in DamagedIndices) await Lab.FillAsync(index, Documents, replicas: 0);
        await Lab.MustAsync("Snapshot");
        await Lab.LoseVolumesAsync(await Lab.PrimarySlotAsync("films"));
        await Lab.UntilShardsSettleAsync();
        var copyRun = await Lab.MustAsync("RestoreData --restore-indices films --restore-prefix old-");
        Assert.Contains("no original to compare with", copyRun.Output);

        Assert.Contains("The restore stopped", await ExpectRefusalAsync("GET /films"));
        await Lab.RunAsync(RepairCommand, interruptAt: "refilling");
        Assert.Empty(await WriteBlockedIndicesAsync());

        var partialRepairOutput = await ExpectRefusalAsync("/_bulk", "POST /maps/_close", "DELETE /quorum-refill-songs");
        Assert.Matches(@"These indices were not repaired: films, maps.* songs\s+films\S+ cannot be repaired in place", partialRepairOutput);
        Assert.Empty(await WriteBlockedIndicesAsync());

        Assert.Contains("The restore stopped", await ExpectRefusalAsync(RejectingHandler.AppliedButFailedCall));
        Assert.Equal(["films"], await WriteBlockedIndicesAsync());

        await SetWriteBlockAsync("films", "null");
        await Lab.SendAsync("DELETE", "/films/_doc/1");
        await SetWriteBlockAsync("films", "true");
        Assert.Matches(
            @"These indices were not repaired: films\s+films: Index films differs from the temporary copy", await ExpectRefusalAsync());
        Assert.Equal(["films"], await WriteBlockedIndicesAsync());

        await Lab.SendAsync("POST", "/films/_close");
        await Lab.MustAsync(RepairCommand);
        Assert.Empty(await WriteBlockedIndicesAsync());
        foreach (var index in DamagedIndices) Assert.Equal(Documents, (await Lab.DigestAsync(index)).Count);
    }

    [Fact]
    public async Task Records_OfRepairsThatCannotResume_AreClosed()
    {
        const string onlyCopy = "quorum-refill-films";
        await Lab.CreateIndexAsync("films");
        await Lab.CreateIndexAsync(onlyCopy);
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var store = new RepairStore(aws.Ssm, Lab.Settings.ParameterPath, $"{(await Lab.GetAsync("/"))["cluster_uuid"]}");
        var books = await (await Lab.ClientAsync()).DefinitionOfAsync(Lab.Books, default);
        var obsoleteRepair = new UnfinishedRepair(Lab.Books, "deleted", [0]) { Before = new(books.Uuid, null, false, false) };
        await SetWriteBlockAsync(Lab.Books, "true");
        await store.SaveAsync(obsoleteRepair, default);

        Assert.Contains("nothing is left to restore", (await Lab.MustAsync("RestoreData --restore-indices books")).Output);

        await SetWriteBlockAsync(Lab.Books, "true");
        await store.SaveAsync(new("films", "deleted", [0]) { Emptied = [0] }, default);
        var run = await Lab.RunAsync("RestoreData --restore-indices books+films");

        Assert.Contains($"copy the missing documents from the index {onlyCopy}", run.Output);
        Assert.Contains(onlyCopy, await (await Lab.ClientAsync()).NamesInUseAsync(default));
        Assert.Empty(await WriteBlockedIndicesAsync());
    }

    [Fact]
    public async Task Alias_ThatIsAddedBetweenTwoRunsOfARestore_Stays()
    {
        string[] command = ["--restore-indices", "books+films"];
        await Lab.SendAsync("DELETE", "/books");
        await Lab.CreateIndexAsync("films");
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", "/films");

        // A run prints only the first of its checks, so the test interrupts this one through its progress.
        var restore = new RestoreDataCommand(null, "books+films", null, null, null);
        var cancelAtLastCheck = new SynchronousProgress<StageProgress>(step =>
        {
            if (step is { Item: "verification", Detail: Lab.Books }) throw new OperationCanceledException();
        });
        await using var runner = new CommandRunner(Lab.Settings, Lab.Clock, [restore], new NoOutput { Progress = cancelAtLastCheck });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runner.RunAsync(restore, default));
        await Lab.CreateIndexAsync("maps");
        await Lab.SendAsync("POST", "/_aliases", """{"actions":[{"add":{"indices":["books","films","maps"],"alias":"shelf"}}]}""");

        var resumed = await Lab.RestoreAsync(command);

        Assert.EndsWith("2 indices counted only, because there is no saved checksum or live original to compare with", resumed.Summary);
        Assert.Equal(["books", "films", "maps"], (await (await Lab.ClientAsync()).AliasesAsync(default))["shelf"].Order());
    }

    [Fact]
    public async Task Restore_ThatFailsWithNoStateHalfReplaced_LeavesNothingToFinish()
    {
        await Lab.SendAsync("DELETE", "/books");

        var run = await Lab.RunAsync("RestoreData --restore-features global-state --restore-indices books+mistyped");

        Assert.Contains("mistyped could not be restored", run.Output);
        Assert.DoesNotContain("not finished", (await Lab.RunAsync("Status")).Output);

        await Lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.routing.allocation.enable":"none"}}""");
        Assert.Contains("cannot start on any node", (await Lab.RunAsync(RestoreAsCopy)).Output);
        Assert.DoesNotContain("not finished", (await Lab.RunAsync("Status")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restore_OfAFeatureWhileAllocationIsOff_PrintsTheCommandThatTurnsItOn()
    {
        await Lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.routing.allocation.enable":"none"}}""");

        var refused = await Lab.RunAsync("RestoreData --restore-features security");

        var commands = PrintedAdvice.First(refused.Output)!.Commands;
        await Lab.MustAsync($"{commands[0]} --confirm {Lab.ClusterName}");
        await Lab.MustAsync(commands[1]);
    }

    [Fact]
    public async Task Copy_BesideAnOriginalThatLacksOnlyReplicas_IsComparedWithIt()
    {
        await Lab.SendAsync("PUT", "/books/_settings", """{"index.number_of_replicas":3}""");

        Assert.Contains("the same as the live index books", (await Lab.MustAsync(RestoreAsCopy)).Output);
    }

    [Fact]
    public async Task FullRestore_OlderThanTheClusterFolder_AppliesTheFolderAndReportsTheSafetySnapshot()
    {
        await Lab.SendAsync("DELETE", "/books");
        Lab.Copy.Write("cluster/ingest/tidy.json", """{ "processors": [] }""");

        var run = await Lab.MustAsync("RestoreData");

        Assert.Contains("tidy", await Lab.SendAsync("GET", "/_ingest/pipeline/tidy"));
        Assert.Contains(
            "The global state and feature states from before the restore are kept in snapshot quorum-before-restore", run.Output);
    }

    [Fact]
    public async Task Security_InterruptedWhileElasticHasAnOldPassword_IsFinishedWithTodays()
    {
        string[] command = ["--restore-features", "security"];
        await Lab.InterruptAtAsync(["RestoreData", .. command], "features");
        await Lab.SendAsync("PUT", "/_security/user/elastic/_password", """{"password":"of-the-snapshots-day"}""");

        await Lab.RestoreAsync(command);

        Assert.Equal("elastic", $"{(await Lab.GetAsync("/_security/_authenticate"))["username"]}");
    }

    [Fact]
    public async Task DryRun_FromAForeignRepository_NeedsTheLockAndLeavesNothingRegistered()
    {
        const string preview = $"{RestoreAsCopy} --dry-run";
        Lab.CopySnapshots("moved");
        await Lab.MustAsync($"{preview} --restore-from moved/");
        Assert.Single(await (await Lab.ClientAsync()).RepositoriesAsync(default));

        using var holder = new StageContext(Lab.Settings, Lab.Clock);
        await using var hold = await holder.Lock.HoldAsync(default);

        await Lab.MustAsync(preview);
        var refused = await Lab.RunAsync($"{preview} --restore-from moved/");

        Assert.False(refused.Succeeded);
        Assert.Contains("lock", refused.Output);
    }

    [Fact]
    [FromNothing]
    public async Task Kibana_StoppedWhileItsIndicesAreReplaced_RunsAgainAfterwards()
    {
        Lab.Set("Kibana", "true");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Snapshot");

        await Lab.MustAsync("RestoreData --restore-features kibana");

        Assert.EndsWith(", healthy", (await Lab.StatusAsync()).Kibana);
    }

    private Task<string> SetWriteBlockAsync(string index, string value) =>
        Lab.SendAsync("PUT", $"/{index}/_settings", $$"""{"index.blocks.write":{{value}}}""");

    private async Task<List<string>> WriteBlockedIndicesAsync()
    {
        var indices = await (await Lab.ClientAsync()).IndexSettingsAsync(default);
        return [.. indices.Where(index => index.IsOn("index.blocks.write")).Select(index => index.Name)];
    }

    /// <summary>Runs a repair that must fail, and returns its output.</summary>
    /// <param name="rejectedCalls">Suffixes of the requests to reject. Each is rejected once, after the repair plan is printed.</param>
    private async Task<string> ExpectRefusalAsync(params string[] rejectedCalls)
    {
        List<string> callsToReject = [];
        using var rejecting = new AddedHandler(() => new RejectingHandler(callsToReject));
        var run = await Lab.RunAsync(PrintedAdvice.SplitArguments(RepairCommand), new() { OnOutput = RejectOnceRepairing });
        Assert.False(run.Succeeded, run.Output);
        return run.Output;

        void RejectOnceRepairing(string printed)
        {
            if (printed.Contains("Repair films", StringComparison.Ordinal)) callsToReject.AddRange(rejectedCalls);
        }
    }

    private sealed class RejectingHandler(List<string> callsToReject) : DelegatingHandler
    {
        /// <summary>The request that replaces an index. The test lets the request take effect, but returns an error.</summary>
        public const string AppliedButFailedCall = "-proved/_restore";

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var call = callsToReject.Find(
                end => $"{request.Method} {request.RequestUri!.AbsolutePath}".EndsWith(end, StringComparison.Ordinal));
            if (call is null) return await base.SendAsync(request, cancellationToken);

            callsToReject.Remove(call);
            if (call == AppliedButFailedCall) (await base.SendAsync(request, cancellationToken)).Dispose();
            return new(call == AppliedButFailedCall ? HttpStatusCode.InternalServerError : HttpStatusCode.BadRequest);
        }
    }
}
