using Quorum.ApiModels;
using Quorum.Foundation;

namespace Quorum.Scenarios.Outages;

/// <summary>Tests the individual commands that recover a cluster from an AWS outage.</summary>
public sealed class OutageRecoveryTests : LabScenario
{
    private const string NewVolumeCommand = "WipeSlot --slot-to-wipe es-c1 --new-volume";

    internal override Shape Shape => Shape.WithBooks;

    [Theory]
    [InlineData("ecs", true, "green")]
    [InlineData("ec2", true, "green")]
    [InlineData("monitoring", true, "green")]
    [InlineData("autoscaling", true, "green")]
    [InlineData("logs", true, "green")]
    [InlineData("ecr", true, "green")]
    [InlineData("ssm", false, "tasks: running in every slot")]
    public async Task Status_WhileAServiceIsDown_ShowsWhatItCouldRead(string service, bool succeeds, string expectedText)
    {
        Lab.Conditions.UnavailableServices.Add(service);

        var status = await Lab.RunAsync("Status");

        Assert.True(status.Succeeded == succeeds, status.Output);
        Assert.Contains(expectedText, status.Output);
    }

    [Fact]
    public async Task Status_OfALostNodeWhileEcsIsDown_NamesBoth()
    {
        await Lab.StopAsync("es-c1");
        Lab.Conditions.UnavailableServices.Add("ecs");

        var status = await Lab.MustAsync("Status");

        Assert.Contains("the cluster is missing es-c1, and ECS cannot be queried for the reason", status.Output);
    }

    /// <summary>ECS still lists the failed tasks of an outage, for example after the Docker engine was stopped.</summary>
    [Theory]
    [InlineData("es-a1")]
    [InlineData("es-a1 es-b1 es-c1")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_JustAfterTasksCouldNotStart_SucceedsAtTheFirstAttempt(string names)
    {
        await Lab.FillAsync("kept", documents: 20, replicas: 1);
        var slots = Array.ConvertAll(names.Split(' '), name => new AffectedSlot(Lab, name));
        var outage = Outage.FindByName("out-of-memory");
        foreach (var slot in slots) slot.Apply(outage.Begin);
        await Lab.UntilAsync(async () => (await Lab.StoppedTasksAsync()).Count >= 3 * slots.Length);

        // The outage ends when the roll stops the failing slot, so that ECS cannot bring the node back before the roll sees it.
        var deploy = await Lab.RunAsync(["Deploy"], new() { OnOutput = EndOutage });

        Assert.True(deploy.Succeeded, deploy.Output);
        Assert.Equal(20, (int)(await Lab.GetAsync("/kept/_count"))["count"]!);

        void EndOutage(string text)
        {
            if (text.Contains(": stop es-a1", StringComparison.Ordinal)) slots[0].Apply(outage.End);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restart_OfOneSlotAndOfAll_RestartsEachOnceAndIsNotUndone()
    {
        var before = await Lab.TasksAsync();
        await Lab.MustAsync("Restart --slot-to-restart es-b1");
        var afterOneSlot = await Lab.TasksAsync();
        Assert.StartsWith("service:es-b1 ", Assert.Single(before.Except(afterOneSlot)));

        Assert.False((await Lab.RunAsync("Restart", interruptAt: "rejoined and recovered")).Succeeded);
        await Lab.MustAsync("Restart");
        var afterAll = await Lab.TasksAsync();
        Assert.Empty(afterOneSlot.Intersect(afterAll));
        Assert.Equal(1 + 3, (await Lab.StoppedTasksAsync()).Count(task => task.Group.StartsWith("service:", StringComparison.Ordinal)));

        Assert.Contains("There is nothing to roll back", (await Lab.RunAsync("Rollback")).Output);
        await Lab.MustAsync("Deploy");
        Assert.Equal(afterAll, await Lab.TasksAsync());
    }

    [Fact]
    public async Task Restart_OfAnUnknownSlotOrOfALastCopy_StopsNothing()
    {
        var before = await Lab.TasksAsync();
        await Lab.FillAsync("notes", 1, replicas: 0);

        Assert.Contains("expected one of es-a1, es-b1", (await Lab.RunAsync("Restart --slot-to-restart es-a1+b1")).Output);
        Assert.Contains("indices without replicas: notes", (await Lab.RunAsync("Restart")).Output);
        Assert.Equal(before, await Lab.TasksAsync());
    }

    [Theory]
    [InlineData("m6i.xlarge", "m6i.2xlarge")]
    [InlineData("m6i.2xlarge", "m6i.xlarge")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_OfAnotherInstanceType_RestartsEachSlotOnce(string oldType, string newType)
    {
        await Lab.MustAsync($"Deploy --slot-instance-type {oldType}");
        var stoppedTaskCount = (await Lab.StoppedTasksAsync()).Count;
        Lab.Set("SlotInstanceType", newType);

        Assert.Contains($"to {newType} instances", (await Lab.MustAsync("Plan")).Output);
        await Lab.MustAsync("Deploy");

        var tasks = await Lab.TasksAsync();
        Assert.Equal(stoppedTaskCount + 3, (await Lab.StoppedTasksAsync()).Count);
        Assert.All(await Lab.InstancesAsync("running"), instance => Assert.Equal(newType, instance.InstanceType));
        await Lab.MustAsync("Deploy");
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact]
    public async Task Deploy_WhileEbsRefusesOneEnlargement_AppliesAllElseThenFailsUntilItIsTriedAgain()
    {
        var slot = new AffectedSlot(Lab, "es-b1");
        slot.Faults.ModifyingVolumes.Add(slot.Volume.Id);
        Lab.Set("VolumeSize", "40");
        Lab.Set("SlotsPerZone", "2");

        var failure = await Lab.FailureOfAsync("Deploy");

        Assert.StartsWith("EBS refuses to change es-b1-data now", failure.Summary);
        Assert.Contains(Lab.LastReport().Stages, stage => stage is { Stage: "SmokeTestCluster", Result: not StageResult.Failed });
        Assert.Null((await Lab.StatusAsync()).Problem);
        Assert.StartsWith("EBS refuses", (await Lab.FailureOfAsync("ProvisionInfra")).Summary);
        Assert.Equal([20, 40, 40, 40, 40, 40], slot.Inventory.Volumes.Select(volume => volume.SizeGiB).Order());
        slot.Faults.ModifyingVolumes.Clear();
        await Lab.MustAsync("ProvisionInfra");
        Assert.All(slot.Inventory.Volumes, volume => Assert.Equal(40, volume.SizeGiB));
    }

    [Fact]
    public async Task NewVolume_OfAMemberOrOfALastCopy_IsRefusedAndOnlyTheSecondCanBeConfirmed()
    {
        var slot = new AffectedSlot(Lab, "es-c1");
        await Lab.FillAsync("notes", Lab.BookCount, replicas: 0);
        Assert.Contains("it is a working member", (await Lab.RunAsync($"{NewVolumeCommand} --confirm {Lab.ClusterName}")).Output);

        slot.Apply(Outage.FindByName("damaged-volume").Begin);
        await Lab.UntilAsync(status => status.Problem?.Name == "volume-damaged");
        Assert.Contains("it may hold the only copy of", (await Lab.RunAsync(NewVolumeCommand)).Output);
        Assert.Contains("quorum:slot", slot.Volume.Tags.Keys);

        await Lab.MustAsync($"{NewVolumeCommand} --confirm {Lab.ClusterName}");
        await Lab.MustAsync("ProvisionInfra");
        await Lab.UntilAsync(status => status.Problem?.Name == "shards-lost");
        Assert.NotEmpty(Directory.GetFiles(Lab.VolumeFolderOf(slot.Volume.Id), "node.json", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Requests_ForADamagedVolume_FitTheApiModel()
    {
        using var requests = new SentRequests(Lab.Settings.LocalEndpoint);
        new AffectedSlot(Lab, "es-c1").Apply(Outage.FindByName("damaged-volume").Begin);
        await Lab.UntilAsync(status => status.Problem?.Name == "volume-damaged");

        await Lab.MustAsync($"{NewVolumeCommand} --confirm {Lab.ClusterName}");

        var ec2Requests = requests.All.Where(sent => sent.Service == "ec2").ToList();
        HashSet<string> expectedOperations = ["CreateTags", "DeleteTags", "DescribeVolumeStatus", "GetConsoleOutput"];
        Assert.Superset(expectedOperations, ec2Requests.Select(sent => sent.Operation).ToHashSet());
        Assert.Empty(ec2Requests.SelectMany(sent => ApiModel.Of("ec2").Problems(sent.Operation, sent.Request)));
    }

    [Fact]
    public async Task Refresh_OfAMemberWithoutAgent_TerminatesItsInstanceOnlyUnderTheRules()
    {
        const string refresh = "RefreshInstances --slot-to-refresh es-c1";
        var slot = new AffectedSlot(Lab, "es-c1");
        await Lab.FillAsync("notes", Lab.BookCount, replicas: 0);
        await Lab.DisconnectAgentAsync("es-c1");

        Assert.Contains("indices without replicas: notes", (await Lab.RunAsync(refresh)).Output);
        Assert.Equal(slot.Instance, slot.Inventory.InstanceOf("es-c1"));

        await Lab.SendAsync("DELETE", "/notes");
        await Lab.MustAsync(refresh);
        Assert.NotEqual(slot.Instance.Id, slot.Inventory.InstanceOf("es-c1")!.Id);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Zone_ExchangedWhileItWorks_IsDrainedAndDeletedOnlyWhenItsVolumeIsNamed()
    {
        Lab.SetInfraOption("zoneLetters", "a,b,d");

        var zoneReplacement = await Lab.WhileRefusingAsync("private-c", () => Lab.MustAsync("Deploy"));

        Assert.Contains("1 slot drained and removed", zoneReplacement.Output);
        Assert.Equal(["es-a1", "es-b1", "es-d1"], Lab.Slots(await Lab.StatusAsync()).Select(slot => slot.Name));
        Assert.Equal(3, (await Lab.InstancesAsync("running")).Count);

        Lab.SetInfraOption("zoneLetters", "a,e,d");
        Assert.False((await Lab.RunAsync("ProvisionInfra --allow es-c1-data+es-b1-data")).Succeeded);
        Assert.Contains("address space for only one old zone", Lab.Transcript);

        Lab.SetInfraOption("zoneLetters", "a,b,d");
        await Lab.MustAsync("Deploy --allow es-c1-data");
        Lab.SetInfraOption("zoneLetters", "a,c,d");
        await Lab.MustAsync("Deploy");
        Assert.Equal(Lab.BookCount, await (await Lab.ClientAsync()).CountAsync(Lab.Books, Lab.Cancellation));
    }

    [Fact]
    public async Task Deploy_HeldUpByASlot_AppliesWhatTheNodesTakeAndReportsWhatWaits()
    {
        new AffectedSlot(Lab, "es-c1").Apply(Outage.FindByName("no-capacity").Begin);
        Directory.CreateDirectory(Lab.PathOf("cluster"));
        File.WriteAllText(Lab.PathOf("cluster/users.yml"), "ann:\n  application: true\n");
        File.WriteAllText(Lab.PathOf("cluster/settings.yml"), "setting.of.a.later.version: 1\n");
        Lab.Set("ElasticsearchVersion", "8.19.26");

        var failure = await Lab.FailureOfAsync("Deploy");

        Assert.Matches("These changes from cluster/ were applied without the roll: .*user ann", failure.Summary);
        Assert.Matches("These changes from cluster/ wait for the roll: .*setting.of.a.later.version", failure.Summary);
    }
}
