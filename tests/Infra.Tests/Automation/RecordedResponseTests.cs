using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Tests.Base.Clients.Access;

namespace Infra.Tests.Automation;

/// <summary>Tests how the stages handle responses recorded from the real Pulumi engine.</summary>
public sealed class RecordedResponseTests : PulumiTest
{
    private IEnumerable<string> EngineRuns => pulumi.Calls.Where(call => call.Contains("--exec-kind")).Select(call => call.Split(' ')[0]);

    [Fact]
    public async Task Run_Unchanged_RunsTheEngineOnceAndWritesNoState()
    {
        pulumi.Answer("preview", FakePulumi.Replay(10));
        Assert.Equal(StageResult.Unchanged, (await RunAsync()).Outcome.Result);
        Assert.Equal(
            ["version", "stack select", "stack export", "config set-all", "preview --refresh"],
            pulumi.Calls.Select(call => string.Join(' ', call.Split(' ').Take(2))));
    }

    [Theory]
    [InlineData("es-a1-data")]
    [InlineData("pulumi:pulumi:Stack")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Run_OnlyAnOutputOrOnlyAProtectionDiffers_SavesIt(string omittedResource)
    {
        pulumi.Answer("preview", FakePulumi.Replay(20, without: $"\"urn\":\"[^\"]*{omittedResource}"));
        Assert.Equal("stack prod: outputs updated", (await RunAsync()).Outcome.Summary);
        Assert.Equal(["preview", "up"], EngineRuns);
    }

    [Theory]
    [InlineData("up", 8, "update the stack prod: es-b1-group: creating .* LimitExceeded: The account has reached its number of groups")]
    [InlineData("destroy", 15, "destroy the stack prod: vpc: deleting .* UnauthorizedOperation: not allowed")]
    [InlineData("destroy", 19, "destroy the stack prod: snapshot-bucket: deleting .* is not empty")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Command_RefusedByAws_FailsWithTheResourceAndTheReason(string command, int recording, string expectedText)
    {
        pulumi.Plan("{}", "create aws:ec2/vpc:Vpc vpc");
        Action<StubCall> longOutput = call => call.Print(string.Join('\n', Enumerable.Range(1, 300)));
        pulumi.Answer(command, longOutput + FakePulumi.Replay(recording));
        var error = await Assert.ThrowsAsync<StackException>(() => command == "up" ? RunAsync() : DestroyAsync());
        Assert.Matches($"^Pulumi could not {expectedText}$", error.Message);
        Assert.Contains("\n299\n300\n", File.ReadAllText(Path.Combine(pulumi.Root, error.Remedy.ToString().Split(' ')[^1])));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Preview_ThatMeetsProtection_PassesOnlyIfAllIsNamed()
    {
        pulumi.Answer("preview", FakePulumi.Replay(11));
        var error = await Assert.ThrowsAsync<StageException>(() => PreviewAsync("allow=es-a1-data+es-b1-data"));
        Assert.Contains("es-c1-data: the slot's data would be lost", error.Message);
        Assert.Equal(3, (await PreviewAsync("allow=es-a1-data+es-b1-data+es-c1-data")).Count(change => change.Change == "replace"));
        Assert.False(pulumi.Called("state"));

        pulumi.Answer("preview", FakePulumi.Replay(12));
        var all = StateOf(9).Graph.Resources.Where(resource => resource.Custom).Select(resource => resource.Name);
        Assert.Contains(await PreviewAsync($"allow={string.Join('+', all)}"), change => change is { Change: "delete", Name: "es-a1-data" });
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Run_AfterAKilledUpdate_ReproducesTheRecordedRepair()
    {
        pulumi.State = Recorded.Text(1, "state");
        pulumi.Answer("refresh", pulumi.Until("cancel", FakePulumi.Replay(2)));
        pulumi.Answer("preview", FakePulumi.Fail(1));
        var startedAt = new DateTimeOffset(2026, 12, 27, 22, 11, 38, TimeSpan.Zero);
        await WriteRecordAsync(new(null, [new(new("root", "vm", 1, startedAt), "another machine", true, startedAt.AddMinutes(1))]));
        RespondToHttp = RespondAfterKilledUpdate;

        await Assert.ThrowsAsync<StackException>(() => RunAsync());

        Assert.Equal(["refresh", "refresh", "refresh", "preview"], EngineRuns);
        Assert.All(pulumi.Calls.Where(call => call.StartsWith("refresh")), call => Assert.Contains("--target", call));
        var repaired = PulumiExport.Read(JsonElement.Parse(pulumi.State));
        Assert.Empty(repaired.Pending);
        Assert.Equal(ResourceLines(StateOf(6)), ResourceLines(repaired));

        static IEnumerable<string> ResourceLines(StackState state) =>
            state.Graph.Resources.Select(each => $"{each.Urn} {each.Id} {each.Protect} {each.Parent} {each.Dependencies.Count}").Order();
    }

    [Fact]
    public async Task Preview_OfADeletedVolume_NamesItsLossAndNoDrift()
    {
        pulumi.Answer("preview", FakePulumi.Replay(21));

        var plan = await Stage.PlanAsync(Settings, Progress, default);

        string[] expected =
        [
            "es-a1-data: is gone the account no longer has the Volume vol-3c28cf580ae9485ca",
            "warning: the data of es-a1 is lost",
            "would recreate: Volume es-a1-data",
        ];
        var notices = progress.Where(update => update.Item != Settings.Profile)
            .Select(update => $"{update.Item}: {update.State} {update.Detail}");
        Assert.Equal(expected, notices.Select(notice => notice.Split(',')[0].Trim()));
        Assert.Empty(plan.Drifted);
    }

    [Theory]
    [InlineData(Recorded.Cluster)]
    [InlineData("another")]
    public async Task Create_OfWhatExists_IsAdoptedIfTheRefreshFindsOurTag(string owner)
    {
        var export = JsonNode.Parse(pulumi.State)!;
        export["deployment"]!["resources"]!.AsArray().RemoveAll(each => $"{each!["urn"]}".EndsWith("::smoke-document"));
        pulumi.State = export.ToJsonString();
        pulumi.Plan("{}", "create aws:ssm/document:Document smoke-document");
        var updates = 0;
        pulumi.Answer("up", call =>
        {
            if (++updates == 1) FakePulumi.Replay(22)(call);
        });
        const string id = "\"id\":\"quorum-staging-smoke\"";
        var found = $$$"""{{{id}}},"outputs":{"tags":{"quorum:cluster":"{{{owner}}}"}}""";
        pulumi.Answer("refresh", _ => pulumi.State = new Regex(id).Replace(pulumi.State, found, count: 1));

        var failure = await Record.ExceptionAsync(() => RunAsync());

        var state = PulumiExport.Read(JsonElement.Parse(pulumi.State));
        Assert.Empty(state.Pending);
        Assert.Equal(owner == Recorded.Cluster ? "quorum-staging-smoke" : null, state.Graph.Named("smoke-document")?.Id);
        Assert.Matches(
            owner == Recorded.Cluster ? "^$" : "(?s)DocumentAlreadyExists.*The existing resource is not adopted", failure?.Message ?? "");
    }

    [Fact]
    public async Task Preview_AfterARefreshThatOnlyFillsInValues_FindsNoDrift()
    {
        pulumi.Answer("preview", FakePulumi.Replay(10));
        Assert.Empty((await Stage.PlanAsync(Settings, Progress, default)).Drifted);
    }

    [Theory]
    [InlineData("null", "[]", "would update")]
    [InlineData("""[{"a":1}]""", """[{"a":1,"b":{}}]""", "would update")]
    [InlineData("""["topic"]""", "[]", "would repair")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Update_AfterARefresh_IsARepairOnlyIfAValueDiffers(string before, string after, string expectedText)
    {
        const string type = "aws:cloudwatch/metricAlarm:MetricAlarm";
        var metadata = new
        {
            op = "refresh",
            urn = FakePulumi.Urn(type, "red"),
            type,
            old = ResourceStateWith(before),
            @new = ResourceStateWith(after)
        };
        var refresh = JsonSerializer.Serialize(new { resOutputsEvent = new { metadata } });
        pulumi.Answer("preview", FakePulumi.Log(refresh) + FakePulumi.Events("{}", $"update {type} red"));

        await PreviewAsync();

        Assert.Contains(progress, update => update.Item == expectedText);

        static object ResourceStateWith(string value)
        {
            var values = new { okActions = JsonNode.Parse(value) };
            return new { custom = true, inputs = values, outputs = values };
        }
    }

    [Theory]
    [InlineData("theirs", "would update")]
    [InlineData("ours", "would repair")]
    public async Task Update_OfAGroupThatOthersChanged_IsNoRepairIfItKeepsTheChange(string wanted, string expectedText)
    {
        var refresh = new { resOutputsEvent = Step("refresh", "ours", "theirs") };
        var update = new { resourcePreEvent = Step("update", "theirs", wanted) };
        var events = FakePulumi.Log(JsonSerializer.Serialize(refresh), JsonSerializer.Serialize(update));
        pulumi.Answer("preview", events + FakePulumi.Events("{}"));

        await PreviewAsync();

        Assert.Contains(progress, update => update.Item == expectedText);

        static object Step(string op, string before, string after)
        {
            var urn = FakePulumi.Urn(AwsTypes.Group, "es-a1-group");
            return new
            {
                metadata = new { op, urn, type = AwsTypes.Group, old = ResourceStateWith(before), @new = ResourceStateWith(after) }
            };
        }

        static object ResourceStateWith(string arn)
        {
            var values = new { targetGroupArns = new[] { arn } };
            return new { custom = true, inputs = values, outputs = values };
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Update_OfTheProvidersSettings_IsAppliedButNotCounted()
    {
        const string provider = "update pulumi:providers:aws default";
        pulumi.Plan("{}", provider);
        await RunAsync();
        Assert.Equal(["preview", "up"], EngineRuns);

        pulumi.Plan("{}", provider, $"update {AwsTypes.LogGroup} logs");
        Assert.Equal("stack prod: 1 updated", (await RunAsync()).Outcome.Summary);
    }

    [Fact]
    public async Task Preview_OfAReplacement_CountsItOnce()
    {
        const string type = "aws:ec2/eip:Eip";
        pulumi.Plan("{}", $"create-replacement {type} a", $"replace {type} a", $"delete-replaced {type} a", $"delete-replaced {type} b");

        Assert.Equal(["replace a", "delete b"], (await PreviewAsync()).Select(change => $"{change.Change} {change.Name}"));
    }

    /// <summary>
    /// Quorum 1.3.0 imported a role without verifying its owner, because the refresh failed or the run was killed before the check.
    /// </summary>
    [Theory]
    [InlineData(null)]
    [InlineData("""{"tags":{"team":"films"}}""")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Role_ThatAReleaseImportedWithoutProof_LeavesTheStateBeforeThePreview(string? outputs)
    {
        var export = JsonNode.Parse(pulumi.State)!;
        var role = export["deployment"]!["resources"]!.AsArray().Single(each => $"{each!["urn"]}".EndsWith("::role-task"))!.AsObject();
        role.Remove("created");
        role["outputs"] = outputs is null ? null : JsonNode.Parse(outputs);
        pulumi.State = export.ToJsonString();

        await RunAsync();

        Assert.Equal("preview", EngineRuns.Last());
        Assert.Null(PulumiExport.Read(JsonElement.Parse(pulumi.State)).Graph.Named("role-task"));
    }

    [Fact]
    public async Task SecondVolume_AttachedInThePlaceOfTheStacks_StopsTheUpdate()
    {
        var own = new Volume { VolumeId = StateOf(9).Graph.Named("es-a1-data")!.Id, Tags = [new("quorum:slot", "es-a1")] };
        var other = new Volume { VolumeId = "vol-2", Tags = own.Tags, Attachments = [new() { Device = "/dev/sdf", State = "attached" }] };
        var ec2 = Scripted.Client<IAmazonEC2>(_ => new DescribeVolumesResponse { Volumes = [other, own] });

        var error =
            await Assert.ThrowsAsync<StageException>(() => new DuplicateVolumes(ec2, Settings, default).CheckAsync(StateOf(9).Graph));

        Assert.Contains($"if es-a1 runs on vol-2, take an EBS snapshot of {own.VolumeId}", error.Remedy.ToString());
    }

    [Fact]
    public async Task SecondVolume_WhenNeitherIsAttached_IsNotChosenByItsAge()
    {
        var older = new Volume { VolumeId = "vol-1", CreateTime = DateTime.UnixEpoch, Tags = [new("quorum:slot", "es-a1")] };
        var newer = new Volume { VolumeId = "vol-2", CreateTime = DateTime.UnixEpoch.AddDays(1), Tags = older.Tags };
        var ec2 = Scripted.Client<IAmazonEC2>(_ => new DescribeVolumesResponse { Volumes = [older, newer] });

        var refusal = await new DuplicateVolumes(ec2, Settings, default).RefusalAsync(["es-a1"]);

        Assert.StartsWith("first check which volume has the slot's latest data", refusal!.Remedy.ToString());
    }

    [Fact]
    public void Note_OfACreateWithASecret_KeepsOnlyThePlainInputs()
    {
        var inputs = JsonElement.Parse("""{"name":"a","value":{"4dabf18193072939515e22adb298388d":"1b47","plaintext":"hunter2"}}""");
        var note = new RepairNote([StateOf(9).Graph.Named("logs")! with { Inputs = inputs }], [], []);

        var repaired = PulumiExport.Repair(JsonElement.Parse(pulumi.State), new() { Note = note }, DateTimeOffset.UnixEpoch);

        Assert.Equal("""{"name":"a"}""", $"{PulumiExport.Read(JsonElement.Parse(repaired)).PendingCreates.Single().Inputs}");
    }

    /// <summary>A Pulumi preview shows a resource as updated if it uses an output of another resource that will be created.</summary>
    [Fact]
    public async Task LogGroup_ThatIsCreatedAgain_UpdatesNothingThatNeedsAnAdministrator()
    {
        var graph = await (Configs.Given with { Kibana = true }).GraphAsync();

        var dependents = graph.Resources.Where(resource => resource.Dependencies.Contains(graph.Named("logs")!.Urn));

        Assert.Empty(dependents.Select(resource => resource.Type).Intersect(ProvisioningRights.ByHand));
    }

    /// <summary>
    /// After a killed run, an earlier Quorum release created the volume a second time, and left the first create operation pending in the
    /// state.
    /// </summary>
    [Fact]
    public async Task Adoption_OfWhatTheStackHasToo_StopsWhileThereAreTwo()
    {
        var state = StateOf(9) with { Pending = [.. StateOf(4).Pending.Where(each => each.Resource.Name == "es-a1-data")] };
        var own = state.Graph.ByUrn(state.Pending.Single().Resource.Urn)!.Id!;

        var error = await Assert.ThrowsAsync<StageException>(() => DecideAsync(new([own, "vol-2"])));
        Assert.Contains($"es-a1-data (aws:ebs/volume:Volume): the stack has {own}, and the account also has vol-2", error.Message);
        Assert.Empty(await DecideAsync(new([own])));
        Assert.Contains(
            "--allow forget-es-a1-data",
            (await Assert.ThrowsAsync<StageException>(() => DecideAsync(LookupResult.Unknown))).Remedy.ToString());
        Assert.Empty(await DecideAsync(LookupResult.Unknown, "forget-es-a1-data"));

        Task<List<GraphResource>> DecideAsync(LookupResult found, params string[] allowed) =>
            new Adoption(_ => Task.FromResult(found), allowed.Contains).DecideAsync(state);
    }

    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(9, 2, 9)]
    [InlineData(15, 0, 9)]
    [InlineData(17, 0, 9)]
    [InlineData(20, 2, 14)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Destroy_FromAnyRecordedState_NamesOnlyWhatTheStackHas(int recording, int unprotectedCount, int keptCount)
    {
        var export = JsonNode.Parse(Recorded.Text(recording, "state"))!;
        export["deployment"]!.AsObject().Remove("pending_operations");
        pulumi.State = export.ToJsonString();
        var resources = StateOf(recording).Graph.Resources;
        RespondToHttp = _ => "<PublicAccessBlockConfiguration/>";

        var outcome = await DestroyAsync();

        Assert.Equal($"{resources.Count(each => each.Custom) - keptCount} resources deleted, {keptCount} kept", outcome.Summary);
        Assert.Equal(unprotectedCount, pulumi.Calls.Count(call => call.StartsWith("state unprotect")));
        var urns = pulumi.Calls.SelectMany(call => call.Split(' ')).Where(word => word.StartsWith("urn:"));
        Assert.Empty(urns.Except(resources.Select(resource => resource.Urn)));
    }

    [Fact]
    public async Task Destroy_AfterAReleaseLeftTheBucketOpen_ClosesItOrEmptiesIt()
    {
        pulumi.State = Recorded.Text(19, "state");
        var requests = new List<string>();
        const string versions = """
            <ListVersionsResult><Version><Key>a&amp;b</Key><VersionId>1</VersionId></Version>
            <DeleteMarker><Key>c</Key><VersionId>2</VersionId></DeleteMarker></ListVersionsResult>
            """;
        RespondToHttp = request =>
        {
            requests.Add(request);
            if (request.StartsWith("POST")) return "<DeleteResult/>";
            return requests.Exists(each => each.StartsWith("POST")) ? "<ListVersionsResult/>" : versions;
        };

        await DestroyAsync();
        Assert.Equal(["GET", "PUT"], requests.Select(request => request.Split(' ')[0]));
        Assert.All(requests, request => Assert.Contains("?publicAccessBlock", request));
        Assert.True(PulumiExport.Read(JsonElement.Parse(pulumi.State)).Graph.OfType(AwsTypes.Bucket).Single().Protect);

        Assert.Equal("1 resource deleted, 0 kept", (await DestroyAsync("es-a1-data", "snapshot-bucket")).Summary);
        Assert.Contains("<Key>a&amp;b</Key><VersionId>1</VersionId></Object><Object><Key>c</Key><VersionId>2<", requests[^2]);
    }

    [Theory]
    [InlineData(8, "but no complete cluster")]
    [InlineData(15, "but no complete cluster")]
    [InlineData(17, "was destroyed. Destroy kept 9 resources")]
    public async Task Outputs_WithoutTheirResources_AreNoCluster(int recording, string expectedText)
    {
        pulumi.State = Recorded.Text(recording, "state");
        Assert.Contains(expectedText, (await Assert.ThrowsAsync<StageException>(() => Stage.ReadOutputsAsync(Settings, default))).Message);
    }

    [Fact]
    public void Outputs_NewerThanAFailedUpdate_ListOnlyTheSlotsThatExist()
    {
        var slots = StackSlots.Of(StateOf(8).Graph with { Outputs = StateOf(9).Graph.Outputs })!;
        Assert.Equal(["es-a1", "es-c1"], slots.Slots.Select(slot => slot.Name));
        Assert.Equal("es-b1", slots.KeptVolumes.Single().Name);
    }

    [Fact]
    public async Task Ids_ThatFollowFromTheInputs_AreThoseOfTheProvider()
    {
        var lookup = new Lookup(
            _ => throw new NotSupportedException(), () => throw new NotSupportedException(), Recorded.Account, Recorded.Region, default);
        var typesWithOtherIds = new SortedSet<string>();
        foreach (var resource in StateOf(9).Graph.Resources.Concat(StateOf(20).Graph.Resources).Where(each => each.Custom))
        {
            var lookupTask = lookup.FindAsync(resource);
            if (await Record.ExceptionAsync(() => lookupTask) is NotSupportedException) continue;
            if ((await lookupTask).Ids is not [var id] || id != resource.Id) typesWithOtherIds.Add(resource.Type.Split(':')[^1]);
        }

        // For ECS clusters and routes, the import id differs from the id that the provider stores in the state.
        Assert.Equal(["Cluster", "Route"], typesWithOtherIds);
    }

    [Fact]
    public async Task Type_OfAnyGraph_HasAFinder()
    {
        var graphs = await Task.WhenAll(Configs.Tiered.GraphAsync(), (Configs.Given with { Kibana = true }).GraphAsync());
        var types = graphs.SelectMany(graph => graph.Resources).Where(resource => resource.Custom).Select(resource => resource.Type);
        Assert.Equal(types.Distinct().Order(), Finders.ByType.Keys.Order());
    }

    private static StackState StateOf(int recording) => PulumiExport.Read(JsonElement.Parse(Recorded.Text(recording, "state")));

    /// <summary>
    /// Simulates AWS responses that list the resources of the repaired state, plus a deleted VPC endpoint that has the same tags.
    /// </summary>
    private static string RespondAfterKilledUpdate(string request)
    {
        var resources = StateOf(6).Graph.Resources;
        if (request.Contains("hostedzonesbyvpc"))
            return $"<HostedZoneSummaries><a><HostedZoneId>{IdOf("dns-zone")}</HostedZoneId><Name>{Recorded.Cluster}.internal.</Name></a>"
                + "<a><HostedZoneId>other</HostedZoneId><Name>other.</Name></a></HostedZoneSummaries>";

        if (request.Contains("hostedzone/"))
            return $"<HostedZone><Config><Comment>{StateOf(6).Graph.Named("dns-zone")!.Text("comment")}</Comment></Config></HostedZone>";

        var call = request.Split('=', '&')[1];
        var items = call switch
        {
            "DescribeVolumes" => [$"<volumeId>{IdOf("es-a1-data")}</volumeId>"],
            "DescribeVpcEndpoints" =>
                [$"<vpcEndpointId>{IdOf("endpoint-s3")}</vpcEndpointId>", "<vpcEndpointId>old</vpcEndpointId><state>Deleted</state>"],
            _ => resources.Where(rule => rule.Text("securityGroupId") is { } group && request.Contains(group)).Select(Rule),
        };
        return $"<{call}Response><set>{string.Concat(items.Select(item => $"<item>{item}</item>"))}</set></{call}Response>";

        string? IdOf(string name) => resources.Single(resource => resource.Name == name).Id;

        static string Rule(GraphResource rule) =>
            $"<securityGroupRuleId>{rule.Id}</securityGroupRuleId><isEgress>{(rule.Type.Contains("Egress") ? "true" : "false")}</isEgress>"
            + $"<referencedGroupInfo><groupId>{rule.Text("referencedSecurityGroupId")}</groupId></referencedGroupInfo>"
            + string.Concat("ipProtocol fromPort toPort cidrIpv4".Split(' ').Select(field => $"<{field}>{rule.Input(field)}</{field}>"));
    }
}
