using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Hosting.Runner;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Resources;
using Quorum.Operations.Roll;
using Quorum.Testing.Machine;
using static Quorum.Scenarios.Base.Stack.StackChange;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>Failure scenarios for a stack. They run with both the embedded engine and the Pulumi engine.</summary>
[FromNothing]
public abstract partial class StackFailureScenarios : LabScenario
{
    private protected const string Provision = "ProvisionInfra";

    [Fact]
    public async Task Destroy_InStepsAndWithOtherSettings_GoesByTheStack()
    {
        using var engine = await BeginAsync();
        await Lab.MustAsync($"{Provision} --infra-options {GitHubOption}");
        AddSnapshot(Lab);

        Assert.Contains("vpc: LimitExceeded", (await Lab.WhileRefusingAsync("vpc", () => Lab.RunAsync(Destroy))).Output);
        var deletableCount = (await ResourcesAsync()).Count - 10;
        Assert.Contains($"would delete {deletableCount} resources", (await Lab.MustAsync("Destroy --dry-run")).Output);
        Assert.Contains($"{deletableCount} resources deleted, 10 kept", (await Lab.MustAsync(Destroy)).Output);
        await FailsAsync("Status", "was destroyed. Destroy kept 10 resources");

        await FailsAsync($"{Destroy} --delete-data es-a1-dta", "expected one of");
        await Lab.MustAsync($"{Destroy} --delete-data es-a1-data+es-b1-data+es-c1-data+snapshot-bucket");
        Assert.Equal(["github-provider"], await NamesAsync());
        Assert.False(File.Exists(SnapshotFileOf(Lab)));
        await Lab.MustAsync($"{Provision} --infra-options {GitHubOption}");
    }

    [Fact]
    public async Task FirstRun_RefusedEarly_IsInTheArtifactsAndCanBeDestroyed()
    {
        using var engine = await BeginAsync();
        await Lab.WhileRefusingAsync("dns-zone", () => FailsAsync(Provision, "dns-zone: LimitExceeded"));
        Assert.Contains(Lab.FilesWith(["dns-zone: LimitExceeded"]), file => file.StartsWith(Lab.Settings.ArtifactsFolder));
        await FailsAsync("Status", "no complete cluster");

        await Lab.MustAsync(DestroyAll);
        Assert.Empty(await NamesAsync());
    }

    [Fact]
    public async Task Growth_RefusedAtItsThirdVolumeAndReverted_KeepsTwoVolumesUntilTheyAreNamed()
    {
        using var engine = await BeginAsync();
        await Lab.MustAsync(Provision);
        var before = await NamesAsync();
        await Lab.WhileRefusingAsync("es-c2-data", () => FailsAsync($"{Provision} --slots-per-zone 2", "es-c2-data: LimitExceeded"));

        await Lab.MustAsync(Provision);
        var commandWithAllow = $"{Provision} --allow es-a2-data+es-b2-data";
        Assert.Contains("would delete 2 of", (await Lab.MustAsync($"{commandWithAllow} --dry-run")).Output);
        Assert.Equal(["es-a2-data", "es-b2-data"], (await NamesAsync()).Except(before));

        await Lab.MustAsync(commandWithAllow);
        Assert.Equal(before, await NamesAsync());
    }

    [Fact]
    public async Task Volume_EnlargedByHand_StopsTheDryRunAsItDoesTheRun()
    {
        using var engine = await BeginAsync();
        await Lab.MustAsync(Provision);
        await ChangeByHandAsync("es-a1-data", inputs => inputs["size"] = 500);

        await FailsAsync($"{Provision} --dry-run", "es-a1 has 500 GiB");
        await FailsAsync(Provision, "es-a1 has 500 GiB");
    }

    [Fact]
    public async Task RuleAndRole_WhoseResponsesAreLost_AreAdoptedInTheSameRun()
    {
        using var engine = await BeginAsync();
        using var http = Client();
        await http.PutAsync("lost-answers/transport-in", null);
        await http.PutAsync("lost-answers/role-task", null);

        var run = await Lab.MustAsync(Provision);

        Assert.Contains("transport-in: adopted", run.Output);
        Assert.Contains("role-task: adopted", run.Output);
        Assert.Contains("nothing to change", (await Lab.MustAsync(Provision)).Output);
    }

    [Theory]
    [InlineData(Provision)]
    [InlineData(Destroy)]
    public async Task RoleOfAnotherTeam_AfterAKillAndAFailedRefresh_IsLeftAlone(string finalCommand)
    {
        using var engine = await BeginAsync();
        using var http = Client();

        // Create some stack state first. Without any state, the embedded engine would recover the role by its URN.
        await Lab.WhileRefusingAsync("role-task", () => FailsAsync(Provision, "LimitExceeded"));
        var declared = JsonNode.Parse(await GraphExport.ExportAsync(Lab.Settings.Infra, Lab.Profile))!["resources"]!.AsArray();
        var foreign = declared.Single(resource => $"{resource!["name"]}" == "role-task")!;
        foreign["inputs"]!["tags"] = new JsonObject { ["team"] = "films" };
        foreign["inputs"]!.AsObject().Remove("permissionsBoundary");
        await SendAsync("create", foreign);
        await KillAfterAsync(engine, "role-task");
        await http.PutAsync("unreadable/role-task", null);
        await FailsAsync(Provision, "role-task: ServiceUnavailable");
        await http.DeleteAsync("unreadable/role-task");

        var run = await Lab.RunAsync(finalCommand);

        Assert.Equal($"{foreign["inputs"]}", $"{(await ResourceAsync("role-task"))["Inputs"]}");
        Assert.Contains(finalCommand == Provision ? "The existing resource is not adopted" : "resources deleted", run.Output);
    }

    [Theory]
    [InlineData(Provision)]
    [InlineData(Destroy)]
    public async Task Tag_AddedAfterAFailedUpdate_Stays(string nextCommand)
    {
        using var engine = await BeginAsync();
        await Lab.WhileRefusingAsync("es-c1-data", () => FailsAsync(Provision, "LimitExceeded"));
        await ChangeByHandAsync("es-a1-data", inputs => inputs["tags"]!["Backup"] = "daily");

        await Lab.MustAsync(nextCommand);
        await Lab.MustAsync(Provision);

        Assert.Equal("daily", $"{(await ResourceAsync("es-a1-data"))["Inputs"]!["tags"]!["Backup"]}");
    }

    [Fact]
    public async Task Key_ScheduledForDeletionAfterAFailedUpdate_IsRescuedAsAdvised()
    {
        const string command = $"{Provision} --infra-options kmsKey=own";
        using var engine = await BeginAsync();
        await Lab.WhileRefusingAsync("es-c1-data", () => FailsAsync(command, "LimitExceeded"));
        var enabledKey = await ResourceAsync("key");
        await ChangeByHandAsync("key", inputs => inputs[LookupArea.KeyStateInput] = "PendingDeletion");

        await FailsAsync(command, "aws kms cancel-key-deletion");
        await SendAsync("update", enabledKey);

        Assert.DoesNotContain("key: adopted", (await Lab.MustAsync(command)).Output);
        Assert.Distinct(await NamesAsync());
    }

    /// <summary>Runs ProvisionInfra, and kills it after AWS has received the call for the given resource.</summary>
    private protected virtual async Task KillAfterAsync(IDisposable? engine, string resource)
    {
        await new Runner { DiesAfterWrite = resource }.RunAsync(() => Lab.RunAsync(Provision));
        await Lab.Clock.Delay(RollPolicies.For(Lab.Settings).Lock.Expiry * 2, Lab.Cancellation);
    }

    private protected virtual async Task<IDisposable?> BeginAsync()
    {
        await Lab.MustAsync("LocalUp");
        return null;
    }

    private protected async Task<LabRun> FailsAsync(string command, string expectedText)
    {
        var run = await Lab.RunAsync(command);
        Assert.True(!run.Succeeded && run.Output.Contains(expectedText), $"{command} was to fail with '{expectedText}':\n{run.Output}");
        return run;
    }

    private protected async Task<List<string>> NamesAsync() => [.. (await ResourcesAsync()).Select(each => $"{each["Name"]}").Order()];

    private async Task<JsonNode> ResourceAsync(string name) => Assert.Single(await ResourcesAsync(), each => $"{each["Name"]}" == name);

    private async Task ChangeByHandAsync(string name, Action<JsonNode> change)
    {
        var resource = await ResourceAsync(name);
        change(resource["Inputs"]!);
        await SendAsync("update", resource);
    }

    private async Task SendAsync(string verb, JsonNode resource)
    {
        using var http = Client();
        var graph = new { config = new { Lab.Settings.Region }, resources = new[] { resource } };
        using var answer = await http.PostAsJsonAsync($"resources/{verb}/it", graph);
        answer.EnsureSuccessStatusCode();
    }

    private async Task<List<JsonNode>> ResourcesAsync()
    {
        using var http = Client();
        return [.. JsonNode.Parse(await http.GetStringAsync("resources"))!["resources"]!.AsArray().Select(entry => entry!["resource"]!)];
    }

    private HttpClient Client()
    {
        var http = new LocalAccessKey(Lab.Settings.LocalKeyFile).Client();
        http.BaseAddress = new($"{Lab.Settings.LocalEndpoint}/_quorum/");
        return http;
    }
}

[Trait(Tier.Name, Tier.Ci)]
public sealed class EmbeddedStackFailureTests : StackFailureScenarios
{
    /// <summary>
    /// Up to state format 4, the embedded AWS kept no list of its resources, and Destroy deleted the resource graph file as its last step.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task State_ThatAReleaseDestroyedFullyOrPartly_KeepsItsData(bool hasGraph)
    {
        await Lab.MustAsync("Deploy");
        await Lab.CreateIndexAsync("kept");
        var file = Path.Combine(Lab.Copy.LocalFolder, "applied-graph.json");
        var graph = File.ReadAllText(file);
        await Lab.MustAsync(Destroy);
        var store = Lab.World.Get<ResourceStore>();
        Lab.World.Get<Inventory>().Applied[store.Keys.Last()] = "a hash";
        Lab.World.Do(() => store.Keys.ToList().ForEach(store.Remove));
        File.Delete(file);
        if (hasGraph) File.WriteAllText(file, graph);

        Assert.Matches("Kept: .*es-a1-data", (await Lab.MustAsync(Destroy)).Output);
        await Lab.MustAsync("Deploy");

        Assert.Equal(2, await Lab.StartedCopiesAsync("kept"));
    }

    [Fact]
    public async Task State_DestroyedThenOpenedInAnotherFolder_KeepsItsData()
    {
        await Lab.MustAsync("Deploy");
        await Lab.CreateIndexAsync("kept");
        await Lab.MustAsync(Destroy);
        var saved = await Lab.SaveAsync();
        await Lab.DisposeAsync();

        Lab = await Lab.OpenAsync(Shape.Empty);
        await Lab.RestoreAsync(saved);
        await Lab.MustAsync("Deploy");

        Assert.Equal(2, await Lab.StartedCopiesAsync("kept"));
    }

    [Fact]
    public async Task Volume_RestoredFromAnEbsSnapshotWithItsTags_IsAdoptedOnceItsDateIsAccepted()
    {
        await BeginAsync();
        await Lab.MustAsync(Provision);
        var before = await NamesAsync();
        var restored = new ManualVolumeChanges(Lab, "es-a1").Restore(takenAt: new(2026, 3, 4, 5, 6, 0, TimeSpan.Zero));

        var snapshot = Lab.World.Get<Inventory>().Volumes.Single(volume => volume.Id == restored).Origin!.Id;
        await FailsAsync($"{Provision} --dry-run", $"es-a1: {restored} was restored from {snapshot}, taken at 2026-03-04 05:06 UTC");
        var refusal = await FailsAsync(Provision, "--allow restored-es-a1-data");
        Assert.Contains("es-a1-data: is gone", refusal.Output);

        const string commandWithAllow = $"{Provision} --allow restored-es-a1-data";
        Assert.Contains("would adopt: Volume es-a1-data", (await Lab.MustAsync($"{commandWithAllow} --dry-run")).Output);
        var run = await Lab.MustAsync(commandWithAllow);
        Assert.Contains($"es-a1-data: adopted ({restored})", run.Output);
        Assert.DoesNotContain("is lost", run.Output);
        Assert.Equal(before, await NamesAsync());
        Assert.Contains("nothing to change", (await Lab.MustAsync(Provision)).Output);
    }

    [Fact]
    public async Task Create_WhoseResponseIsLost_IsAdoptedOnlyWithTheClustersTag()
    {
        await BeginAsync();
        var provider = Lab.World.Get<Provider>();
        Lab.World.Do(() => provider.LostResponses.UnionWith(["nat-a", "smoke-document"]));
        Assert.Matches("(?s)nat-a: adopted.*smoke-document: adopted", (await Lab.MustAsync(Provision)).Output);
        Assert.Distinct(await NamesAsync());

        var document = Lab.World.Get<ResourceStore>().Graph.Resources.Single(each => each.Name == "smoke-document");
        Lab.World.Do(() => provider.Remove(document));
        await Lab.WhileRefusingAsync(document.Name, () => FailsAsync(Provision, "smoke-document: LimitExceeded"));
        document.Inputs["tags"]!["quorum:cluster"] = "another";
        Lab.World.Do(() => provider.Put(document));

        await FailsAsync(
            Provision,
            "The AWS name of smoke-document is already in use in this account. "
                + "The existing resource is not adopted into the stack, because it does not have the tag quorum:cluster=quorum-test");
        Assert.DoesNotContain(document.Name, (await Lab.MustAsync("Destroy --dry-run")).Output);
        document.Inputs["tags"]!["quorum:cluster"] = Lab.ClusterName;
        Assert.Contains("smoke-document: adopted", (await Lab.MustAsync(Provision)).Output);
    }

    [Fact]
    public async Task Destroy_WhileAPersonHasTheLock_StopsNoNode()
    {
        await Lab.MustAsync("Deploy");
        var tasks = await Lab.TasksAsync();
        Lab.Copy.Write(Path.Combine(Lab.Copy.LocalFolder, "stack.lock"), $"created by ops@desk (pid 7) at {Lab.Clock.Now.UtcDateTime:s}Z");

        await FailsAsync(Destroy, "is locked by ops@desk");

        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.DoesNotContain("not finished", (await Lab.MustAsync("Status")).Output);
    }
}

[NeedsProcess("Pulumi's CLI", Tier.Scheduled)]
public sealed class PulumiStackFailureTests : StackFailureScenarios
{
    [Fact]
    public async Task Update_KilledTwice_IsFinishedWithEachThingOnce()
    {
        using var aws = (FakeAwsAccount)(await BeginAsync())!;
        foreach (var resource in (string[])["bastion-https", "es-a1-data"]) await KillAfterAsync(aws, resource);

        Assert.Matches("(?s)removing the lock of a run that died.*es-a1-data: adopted", (await Lab.MustAsync(Provision)).Output);
        Assert.Distinct(await NamesAsync());
        Assert.Contains("nothing to change", (await Lab.MustAsync(Provision)).Output);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Stack_IsExportedAgainOnlyIfATeamsOwnCodeMayHaveRun(bool hasOwnTargets, int exportCount)
    {
        using var aws = (FakeAwsAccount)(await BeginAsync())!;
        await Lab.MustAsync(Provision);
        // The previews of Quorum's own commands share one result in a run, so they would not export the stack again.
        var command = new ProbeCommand(run => new StackUpdate(run.Context, run.Progress).PlanAsync(run.Cancellation), Effect.Reads);
        await using var runner = new CommandRunner(Lab.Settings, Lab.Clock, [command], new NoOutput()) { HasOtherTargets = hasOwnTargets };
        await PreviewAsync();
        var earlierCallCount = aws.Pulumi.Calls.Count;

        await PreviewAsync();

        Assert.Equal(exportCount, aws.Pulumi.Calls.Skip(earlierCallCount).Count(call => call.StartsWith("stack export")));

        Task PreviewAsync() => runner.RunAsync(command, Lab.Cancellation);
    }

    [Fact]
    public async Task Plan_ThatASafetyCheckRefuses_BlamesNeitherPulumiNorALocalStep()
    {
        using var aws = (FakeAwsAccount)(await BeginAsync())!;
        Assert.DoesNotContain("LocalUp", (await Lab.MustAsync(Provision)).Output);

        var plan = await Lab.RunAsync("Plan --volume-size 10");

        Assert.Matches("The changes are not listed. .*volume", plan.Output);
        Assert.DoesNotMatch("LocalUp|did not complete", plan.Output);
    }

    [Fact]
    public async Task Plan_OfAStack_ExportsItOnce()
    {
        using var aws = (FakeAwsAccount)(await BeginAsync())!;
        await Lab.MustAsync(Provision);
        var earlierCallCount = aws.Pulumi.Calls.Count;

        await Lab.RunAsync("Plan");

        Assert.Single(aws.Pulumi.Calls.Skip(earlierCallCount), call => call.StartsWith("preview"));
        Assert.Single(aws.Pulumi.Calls.Skip(earlierCallCount), call => call.StartsWith("stack export"));
    }

    [Fact]
    public async Task Status_BeforeAnyInstanceExists_GivesTheReasonOfAws()
    {
        using var aws = await BeginAsync();
        await Lab.SetZonesAvailableAsync(isAvailable: false, "abc");
        await Lab.MustAsync(Provision);

        Assert.Contains("capacity", (await FailsAsync("Status", "No slot of cluster quorum-test has an instance")).Output);
    }

    [Fact]
    public async Task State_MovedAsTheRunbookSays_WorksAndTheOldOneIsRefused()
    {
        using var aws = (FakeAwsAccount)(await BeginAsync())!;
        await Lab.MustAsync(Provision);
        var provisionWithNewBackend = $"{Provision} --infra-options stateBackend=s3://state/search";
        await FailsAsync(provisionWithNewBackend, "has its state in the stack local in s3://state,");

        Lab.CopyFolder(Path.Combine(aws.Pulumi.Root, "state/.pulumi"), Path.Combine(aws.Pulumi.Root, "state/search/.pulumi"));
        using var clients = new AwsClients(Lab.Settings, Lab.Clock);
        await clients.Ssm.PutParameterAsync(new() { Name = "/quorum/quorum-test/roll/stack", Value = "moved", Overwrite = true });

        Assert.DoesNotMatch(@"\d to (create|update|delete)", (await Lab.MustAsync(provisionWithNewBackend)).Output);
        await FailsAsync(Destroy, "has its state in the stack local in s3://state/search,");
    }

    private protected override async Task KillAfterAsync(IDisposable? engine, string resource)
    {
        var aws = (FakeAwsAccount)engine!;
        aws.Set("PULUMI_DOUBLE_DIES_AFTER", resource);
        await FailsAsync(Provision, "could not update the stack");
        aws.Set("PULUMI_DOUBLE_DIES_AFTER", null);
    }

    private protected override async Task<IDisposable?> BeginAsync()
    {
        await base.BeginAsync();
        var aws = new FakeAwsAccount(Lab);
        aws.UsePulumiDouble();
        return aws;
    }
}
