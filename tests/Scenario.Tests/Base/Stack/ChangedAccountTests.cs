using System.Text.Json.Nodes;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Resources;
using Quorum.Scenarios.Base.Stack.Company;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>Tests changes that are made outside of Pulumi in the AWS account of a running cluster.</summary>
public sealed class ChangedAccountTests : CompanyScenario
{
    private Inventory Inventory => Lab.World.Get<Inventory>();

    [Fact]
    public async Task Volume_RestoredWhileTheOthersHaveEveryShard_IsAdoptedWithoutConfirmation()
    {
        var restored = new ManualVolumeChanges(Lab, "es-a1").Restore(Lab.Clock.Now.AddDays(-1));

        Assert.Contains($"es-a1-data: adopted ({restored})", await RunInWorkflowAsync("Deploy"));
        Assert.Contains("3 volumes, encrypted", await RunInWorkflowAsync("Verify"));
    }

    [Fact]
    public async Task Volumes_UnsuitableOrDuplicate_AreReportedAndNoneIsCreated()
    {
        var (first, second) = (new ManualVolumeChanges(Lab, "es-a1"), new ManualVolumeChanges(Lab, "es-b1"));
        var duplicateIds = $"{first.Restore(Lab.Clock.Now)} and {first.Copy()}";
        var wrongZoneId = second.Copy(zone: $"{Lab.Settings.Region}c");
        second.Delete();

        var run = await Lab.RunAsync("ProvisionInfra");

        Assert.False(run.Succeeded);
        Assert.Contains($"es-a1: {duplicateIds} each have this slot's tags", run.Output);
        Assert.Contains($"es-b1: {wrongZoneId} is in {Lab.Settings.Region}c", run.Output);
        Assert.DoesNotContain(Account.Graph.Resources, resource => resource.Name == "es-b1-data");
    }

    [Theory]
    [InlineData("c", true)]
    [InlineData("a", false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Volume_RestoredInTheWrongZoneOrUnencrypted_GetsTheCommandThatRestoresIt(string zone, bool isEncrypted)
    {
        var volume = new ManualVolumeChanges(Lab, "es-a1");
        volume.Copy(Lab.Settings.Region + zone);
        Inventory.Volumes[^1] = Inventory.Volumes[^1] with { Encrypted = isEncrypted, Origin = new("snap-1", Lab.Clock.Now) };
        volume.Delete();

        var run = await Lab.RunAsync("ProvisionInfra");

        Assert.Contains($"aws ec2 create-volume --snapshot-id snap-1 --availability-zone {Lab.Settings.Region}a --encrypted", run.Output);
        Assert.Contains("{Key=quorum:cluster,Value=quorum-test},{Key=quorum:slot,Value=es-a1}", run.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task SecondVolume_WhileOursIsAttached_IsNamedAndStopsOnlyThatSlotsNewInstance()
    {
        var second = new ManualVolumeChanges(Lab, "es-a1").Copy();
        Inventory.Volumes[^1] = Inventory.Volumes[^1] with { SizeGiB = 500 };
        var tasks = await Lab.TasksAsync();
        var warning = $"the tags of slot es-a1 are on {second} as well as on";

        foreach (var command in (string[])["Plan", "ProvisionInfra"]) Assert.Contains(warning, await RunInWorkflowAsync(command));

        const string refreshCommand = "RefreshInstances --slot-to-refresh es-a1";
        foreach (var command in (string[])[$"{refreshCommand} --dry-run", refreshCommand])
        {
            var refused = await Lab.RunAsync(command);
            Assert.True(!refused.Succeeded && refused.Output.Contains(warning), refused.Output);
        }

        Assert.Equal(tasks, await Lab.TasksAsync());
        await Lab.MustAsync("RefreshInstances --slot-to-refresh es-b1");
        Lab.ConfigureRecovery("70mb");
        await RunInWorkflowAsync("Deploy");
        Inventory.Volumes.Single(volume => volume.Id == second).Tags.Remove("quorum:slot");
        await Lab.MustAsync(refreshCommand);
    }

    [Fact]
    public async Task SecondVolume_OfTheSlotOfADrill_KeepsItsInstance()
    {
        foreach (var slot in Lab.Settings.Infra.Slots) new ManualVolumeChanges(Lab, slot.Name).Copy();
        var tasks = await Lab.TasksAsync();

        Assert.Contains("No instance was replaced", (await Lab.RunAsync("Drill --drill-kind instance")).Output);
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact]
    public async Task SecondVolume_WhileNeitherIsAttached_IsNamedAndStopsNoUpdate()
    {
        var second = new ManualVolumeChanges(Lab, "es-a1").Copy();
        await Lab.SetZonesAvailableAsync(isAvailable: false, "a");
        Lab.World.Do(() => GroupInstances.Terminate(Lab.World, Inventory, Inventory.InstanceOf("es-a1")!));

        var run = await Lab.MustAsync("ProvisionInfra");

        Assert.Contains($"--resources {second}", run.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task HostedZone_DeletedByHand_StopsARollAndComesBackWithTheSlotsNames()
    {
        var tasks = await Lab.TasksAsync();
        Lab.World.Do(() => Lab.World.Get<Provider>().Remove(LiveResource("dns-zone")));

        Assert.Contains("the DNS names in quorum-test.internal are lost", (await Lab.MustAsync("Plan")).Output);
        var refused = await Lab.RunAsync("RefreshInstances --slot-to-refresh es-a1");
        Assert.Equal(tasks, await Lab.TasksAsync());
        var run = await Lab.MustAsync(PrintedAdvice.First(refused.Output)!.Commands[0]);

        Assert.Contains("lacked the DNS records of es-a1, es-b1, es-c1", run.Output);
        Assert.Equal(3, Inventory.SlotsWithDns(Inventory.Sites[0]).Count());
        Assert.Contains("nothing to change", await RunInWorkflowAsync("ProvisionInfra"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task HostedZone_ThatAnEarlierRunLeftEmpty_GetsTheNamesBeforeANodeStops()
    {
        var zone = LiveResource("dns-zone");
        Lab.World.Do(() => Lab.World.Get<Provider>().Remove(zone));
        Lab.World.Do(() => Lab.World.Get<Provider>().Put(zone));
        var runner = new Runner();

        await runner.RunAsync(() => RunInWorkflowAsync("RefreshInstances --slot-to-refresh es-a1"));

        Assert.Contains(runner.Writes.TakeWhile(write => !write.StopsANode), write => write.Name.Contains("rrset"));
        Assert.Equal(3, Inventory.SlotsWithDns(Inventory.Sites[0]).Count());
    }

    [Fact]
    public async Task VolumeAndBucket_DeletedByHand_AreReportedAsLostAndTheSlotRecovers()
    {
        await Lab.CreateIndexAsync("kept");
        new ManualVolumeChanges(Lab, "es-a1").Delete();
        await Lab.Clock.Delay(TimeSpan.FromMinutes(10), Lab.Cancellation);
        Lab.World.Do(() => Lab.World.Get<Provider>().Remove(LiveResource("snapshot-bucket")));

        foreach (var command in (string[])["Plan", "Deploy"])
        {
            var output = (await Lab.MustAsync(command)).Output.ReplaceLineEndings(" ");

            Assert.Contains($"every snapshot in {Lab.Settings.Infra.SnapshotBucket} is lost", output);
            Assert.Matches("the data of es-a1 is lost.* the other nodes, which have a copy of every shard", output);
        }

        Assert.Equal(2, await Lab.StartedCopiesAsync("kept"));
    }

    [Theory]
    [InlineData("0.0.0.0/0", 9200, 9300, "sg-slots allows traffic from 0.0.0.0/0 on ports 9200 to 9300")]
    [InlineData("10.9.0.0/16", 9300, 9300, "sg-slots allows traffic from 10.9.0.0/16 on port 9300")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rule_ThatEndangersTheCluster_StaysAndIsReportedByEveryCheck(string source, int from, int to, string expectedWarning)
    {
        AddRule("harmless", "10.9.0.0/16", 9200, 9200);
        Assert.Contains("others have added 1 rule", await RunInWorkflowAsync("Verify"));
        AddRule("theirs", source, from, to);

        foreach (var command in (string[])["Plan", "ProvisionInfra --dry-run", "ProvisionInfra", "Smoke --write-probe false"])
            Assert.Contains(expectedWarning, await RunInWorkflowAsync(command));

        var verify = await Lab.RunAsync("Verify");
        Assert.False(verify.Succeeded);
        Assert.Contains("--security-group-rule-ids sgr-theirs", verify.Output);
    }

    [Theory]
    [InlineData("sg-clients")]
    [InlineData(null)]
    public async Task Destroy_WhileAnApplicationRunsInTheVpc_NamesItAndStopsNoNode(string? group)
    {
        var tasks = await Lab.TasksAsync();
        var inputs = new JsonObject
        {
            ["subnetId"] = LiveResource("private-a").Id,
            ["securityGroups"] = new JsonArray(group is null ? "sg-theirs" : LiveResource(group).Id),
            ["privateIp"] = "10.42.0.77",
            ["description"] = "the shop",
        };
        Lab.World.Do(() => Account.Put(new(NetworkInterfaces.Type, "shop", "urn:shop", inputs, Custom: true, "eni-shop")));

        foreach (var command in (string[])["Destroy --dry-run", StackChange.Destroy])
        {
            var run = await Lab.RunAsync(command);

            Assert.False(run.Succeeded);
            Assert.Equal("  eni-shop at 10.42.0.77, used by the shop", run.Output.Split('\n').Last(line => line.Contains("eni-")));
        }

        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Contains("DependencyViolation", (await Lab.RunAsync($"{StackChange.Destroy} --allow others-in-the-network")).Output);
    }

    [Theory]
    [InlineData("VPC Endpoint Interface vpce-0a1", "GuardDutyManagedSecurityGroup-vpc-1", true)]
    [InlineData("VPC Endpoint Interface vpce-0a1", "endpoints", false)]
    [InlineData("the shop", "GuardDutyManagedSecurityGroup-vpc-1", false)]
    public async Task Destroy_BesideAnInterfaceOfOthers_PassesOnlyGuardDutysEndpoint(string description, string groupName, bool isGuardDuty)
    {
        var inputs = new JsonObject
        {
            ["subnetId"] = LiveResource("private-a").Id,
            ["securityGroups"] = new JsonArray("sg-theirs"),
            ["description"] = description,
            ["tags"] = new JsonObject { ["GuardDutyManaged"] = isGuardDuty ? "true" : "false" },
        };
        var group = new JsonObject { ["name"] = groupName };
        Lab.World.Do(() =>
            Account.Put(new("aws:ec2/securityGroup:SecurityGroup", "theirs", "urn:group", group, Custom: true, "sg-theirs")));
        Lab.World.Do(() => Account.Put(new(NetworkInterfaces.Type, "other", "urn:other", inputs, Custom: true, "eni-other")));

        var run = await Lab.RunAsync(StackChange.Destroy);

        Assert.True(run.Succeeded == isGuardDuty, run.Output);
        Assert.Equal(!isGuardDuty, run.Output.Contains("other workloads"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Destroy_WhileOurBalancersInterfacesListNoGroup_TakesThemForOurs()
    {
        Set("loadBalancer", "true");
        await Lab.MustAsync("ProvisionInfra");

        Assert.DoesNotContain("ELB net/", (await Lab.MustAsync("Destroy --dry-run")).Output);
    }

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_InAnAccountThatMayNotCreateBalancers_AdvisesASupportCase()
    {
        Set("loadBalancer", "true");
        await Lab.MustAsync("LocalUp");
        Lab.World.Get<Provider>().RefusesBalancers = true;

        var refused = await Lab.RunAsync("Deploy");

        Assert.DoesNotContain("fix the cause", refused.Output);
        Assert.Contains("ask AWS Support to allow load balancers", refused.Output);

        Lab.World.Get<Provider>().RefusesBalancers = false;
        await Lab.MustAsync("Deploy");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Log_OfAnUpdate_NamesDeletionsAndRepairsAndCountsTheRest()
    {
        ChangeOutsideStack(LiveResource("sg-slots"), inputs => inputs["tags"]!["Name"] = "by hand");
        Set("natGateways", "one");

        foreach (var (command, verb) in ((string, string)[])[("ProvisionInfra --dry-run", "would"), ("ProvisionInfra", "will")])
        {
            var output = (await Lab.MustAsync(command)).Output;

            Assert.Contains($"{verb} delete: NatGateway nat-b, nat-c", output);
            Assert.Contains($"{verb} repair: SecurityGroup sg-slots", output);
            Assert.Contains($"{verb} update: 2 Route", output);
        }

        Assert.Contains("would delete: Subnet private-a, private-b, private-c", (await Lab.MustAsync("Destroy --dry-run")).Output);
    }

    private void AddRule(string name, string source, int from, int to)
    {
        var rule = LiveResource("transport-in");
        var inputs = new JsonObject
        {
            ["securityGroupId"] = rule.Text("securityGroupId"),
            ["ipProtocol"] = "tcp",
            ["fromPort"] = (double)from,
            ["toPort"] = (double)to,
            ["cidrIpv4"] = source,
        };
        Lab.World.Do(() => Account.Put(new(rule.Type, name, $"urn:{name}", inputs, Custom: true, $"sgr-{name}")));
    }
}
