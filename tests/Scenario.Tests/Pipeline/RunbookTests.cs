using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Pipeline.Plan;
using Quorum.Rollout.Observing;
using Quorum.Scenarios.Operations.Roll;
using Quorum.Scenarios.Outages;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Scenarios.Pipeline;

/// <summary>
/// Tests the runbooks. Each test causes a failure on the embedded AWS, then recovers the cluster with the runbook's commands.
/// </summary>
public sealed class RunbookTests : LabScenario
{
    private const string Folder = "docs/runbooks/";

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Zone_WithoutCapacityAndThenGone_EachCommandOfThePageDoesItsPart()
    {
        var page = new Page(Folder + "zone-lost.md");
        await Lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);

        new AffectedSlot(Lab, "es-c1").Apply(Outage.FindByName("no-capacity").Begin);
        await Lab.UntilAsync(status => status.Problem?.Name == "no-instance");
        Assert.Contains("no instance for es-c1", (await RunAsync("Status")).Output);

        Lab.SetInfraOption("fallbackInstanceTypes", "m6a.large,m5.large");
        await RunAsync("ProvisionInfra");
        await Lab.UntilAsync(status => status.Health == HealthStatus.Green && Lab.Slot(status, "es-c1").InCluster);
        Assert.Single(await Lab.InstancesAsync("running"), instance => instance.InstanceType == "m6a.large");
        await RunAsync("Smoke");

        var slot = new AffectedSlot(Lab, "es-c1");
        slot.Apply(Outage.FindByName("zone-gone").Begin);
        await Lab.UntilAsync(status => status.Problem?.Name == "no-instance");
        Lab.SetInfraOption("zoneLetters", "a,b,d");
        await RunAsync("Deploy");
        Assert.Equal(["es-a1", "es-b1", "es-d1"], Lab.Slots(await Lab.StatusAsync()).Select(each => each.Name));
        Assert.Contains(slot.Inventory.Volumes, volume => volume.Id == slot.Volume.Id);

        slot.Apply(affected => affected.Inventory.ClosedZones.Clear());
        await RunAsync("Deploy --allow es-c1-data");
        Assert.DoesNotContain(slot.Inventory.Volumes, volume => volume.Id == slot.Volume.Id);
        Assert.Equal(Lab.BookCount, await (await Lab.ClientAsync()).CountAsync(Lab.Books, Lab.Cancellation));
        Assert.Empty(page.NotRun);

        Task<LabRun> RunAsync(string command) => Lab.MustAsync(page.Take($"./build.sh {command} --profile prod"));
    }

    /// <summary>An unreachable slot appears in the status and blocks a roll. The roll continues once the slot is reachable again.</summary>
    [Fact]
    [NeedsProcess("SIGINT", Tier.Scheduled)]
    public async Task ZoneLost_IsSeenAndHoldsARollUntilItIsBack()
    {
        Assert.SkipUnless(ProcessRun.CanInterrupt, "no kill on PATH, or SIGINT is ignored here, as in a shell's background job");
        var (zoneLostPage, stuckRollPage) = (new Page(Folder + "zone-lost.md#The zone will come back"), new Page(Folder + "stuck-roll.md"));
        var deploy = stuckRollPage.Take("./build.sh Deploy --profile prod");
        Lab.ConfigureRecovery("54mb");
        await Lab.InjectFaultAsync("es-c1", "cut");
        await Lab.UntilAsync(status => !Lab.Slot(status, "es-c1").InCluster);
        var plan = await Lab.OnClusterAsync((context, _) => new DeploymentPlanner(context).CreateAsync(null, default));
        Assert.Contains("blocked now by", plan.Facts.Roll, StringComparison.Ordinal);
        Assert.Contains("es-c1", plan.Facts.Roll, StringComparison.Ordinal);

        // The log-stream check runs before the roll, whether or not the cluster responds.
        var stopped = await Lab.Copy.RunWithAsync(null, deploy, ("log-stream: ", ProcessRun.InterruptAsync));

        const int endedBySigInt = 130;
        Assert.Equal(endedBySigInt, stopped.ExitCode);
        // The failure is printed only once, although Nuke has its own handler for Ctrl+C.
        Assert.Single(stopped.Lines, line => line.StartsWith("RollService failed: ", StringComparison.Ordinal));
        Assert.Contains("Not run: SmokeTestCluster, Deploy", stopped.Lines);
        Assert.Single(stopped.Error.Split('\n'), line => line.StartsWith("Interrupted", StringComparison.Ordinal));
        Assert.Contains("continues where it stopped", stopped.Output, StringComparison.Ordinal);

        await Lab.InjectFaultAsync("es-c1", "heal");
        await Lab.UntilAsync(status => status.Health == HealthStatus.Green && Lab.Slot(status, "es-c1").InCluster);
        await Lab.MustAsync(zoneLostPage.Take("./build.sh Smoke --profile prod"));
        await Lab.MustAsync(deploy);
        Assert.Equal("completed", Lab.LastRoll.Report!.Outcome);
        Assert.Empty(zoneLostPage.NotRun.Concat(stuckRollPage.NotRun));
    }

    /// <summary>Requests through Systems Manager normally use the bastion. In this test, the bastion was in the lost zone.</summary>
    [Fact]
    [NeedsProcess("the bastion's shell", Tier.Scheduled)]
    public async Task BastionsZoneLost_ASlotRespondsUntilTheNextBastionDoes()
    {
        var ssm = Lab.Settings with { Access = "ssm" };
        var bastion = (await Lab.BastionAsync())!;
        var lostZone = bastion.Placement.AvailabilityZone;
        await Lab.SetZonesAvailableAsync(false, "abc");
        var slots = await Lab.InstancesAsync("running");
        await Lab.TerminateAsync(slots.Where(slot => slot.Placement.AvailabilityZone == lostZone).Append(bastion));

        var status = await Lab.OnClusterAsync((_, cluster) => cluster.Status.ReadAsync(default), ssm);
        Assert.Equal(2, status.Zones.SelectMany(zone => zone.Slots).Count(slot => slot.InCluster));
        var plan = await Lab.OnClusterAsync(
            (context, _) => new DeploymentPlanner(context).CreateAsync(null, default), ssm);
        Assert.Contains($"es-{lostZone[^1]}1", plan.Facts.Roll, StringComparison.Ordinal);
        Assert.Contains("quorum:slot", (await Lab.LastSsmTargetAsync()).Tags.Select(tag => tag.Key));

        await Lab.SetZonesAvailableAsync(true, "abc".Replace($"{lostZone[^1]}", ""));
        Amazon.EC2.Model.Instance? next;
        while ((next = await Lab.BastionAsync()) is null) await Lab.PauseAsync();
        Assert.NotEqual(lostZone, next.Placement.AvailabilityZone);
        do await Lab.OnClusterAsync((_, cluster) => cluster.Status.ReadAsync(default), ssm);
        while ((await Lab.LastSsmTargetAsync()).InstanceId != next.InstanceId);

        await Lab.SetZonesAvailableAsync(true, "abc");
        await Lab.UntilAsync(back =>
            back.Health == HealthStatus.Green && back.Zones.All(zone => zone.Slots.All(slot => slot.InCluster)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task DiskFull_FailsItsCheckUntilTheRunningSlotHasALargerVolume()
    {
        var page = new Page(Folder + "disk-full.md");
        await Lab.InjectFaultAsync("es-a1", "fill");
        await Lab.UntilAsync(status => Lab.Slot(status, "es-a1").DiskUsedPercent > 90);
        await Lab.UntilAlarmAsync("es-a1/disk", "ALARM");
        Assert.Contains("es-a1 is over 80 % full: ./build.sh Docs disk-full", (await Lab.StatusAsync()).Alarms);
        var diskFullError = await Lab.FailureOfAsync("Smoke");
        Assert.Contains("disk-below-low-watermark: es-a1 uses 97 %", diskFullError.Summary, StringComparison.Ordinal);
        Lab.Copy.Configure(("VolumeSize", "1000"));
        var plan = await Lab.MustAsync(page.Take("./build.sh Plan --profile prod"));
        Assert.Matches(@"[1-9]\d* to change", plan.Output);
        var tasks = await Lab.TasksAsync();
        await Lab.MustAsync(page.Take("./build.sh ProvisionInfra --profile prod"));
        // The runbook says that a volume cannot shrink.
        Lab.Copy.Configure(("VolumeSize", "100"));
        var shrinkRefusal = await Lab.FailureOfAsync("Deploy");
        Assert.Contains("es-a1 has 1000 GiB, but the settings specify 100 GiB", shrinkRefusal.Summary, StringComparison.Ordinal);
        var ec2Refusal = await Assert.ThrowsAnyAsync<StageException>(
            () => new ProvisionStage(Lab.Clock).RunAsync(Lab.Settings, Lab.SilentProgress, default));
        Assert.Contains("New size cannot be smaller than existing size", ec2Refusal.Message, StringComparison.Ordinal);
        await Lab.FollowAsync(await Lab.FailureOfAsync("ProvisionInfra"));
        Lab.Copy.Configure(("VolumeSize", "1000"));
        page.Take("./build.sh Status --profile prod");
        await Lab.UntilAsync(status => Lab.Slot(status, "es-a1").DiskUsedPercent < 20);
        await Lab.MustAsync(page.Take("./build.sh Smoke --profile prod"));
        await Lab.UntilAlarmAsync("es-a1/disk", "OK");
        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Empty(page.NotRun);
    }

    [Fact]
    public async Task Red_NamesTheShardAndTheStoppedSlotIsStartedBeforeAnythingElse()
    {
        const string index = "books";
        var page = new Page(Folder + "red.md");
        var client = await Lab.ClientAsync();
        await client.CreateIndexAsync(index, shards: 1, replicas: 0, default);
        await client.CreateDocumentAsync(index, "1", """{ "title": "still here" }""", default);
        var slot = Assert.Single(await client.ShardsAsync(default), copy => copy.Index == index).NodeName!;

        using (var aws = new AwsClients(Lab.Settings, Lab.Clock))
            await aws.Ecs.UpdateServiceAsync(new UpdateServiceRequest { Cluster = "quorum-test", Service = slot, DesiredCount = 0 });
        page.Take("./build.sh Status --profile prod");
        var status = await Lab.UntilAsync(seen => seen.Health == HealthStatus.Red);
        Assert.Contains(status.WithoutPrimary, shard => shard.StartsWith($"{index}[0]", StringComparison.Ordinal));
        Assert.False(Lab.Slot(status, slot).InCluster);
        await Lab.UntilAlarmAsync("red", "ALARM");
        await Lab.UntilAlarmAsync($"{slot}/heap", "ALARM");
        Assert.Single(
            (await Lab.StatusAsync()).Alarms, alarm => alarm == $"{slot} is silent (it sends no metrics): ./build.sh Docs alarms");
        page.Take("./build.sh Logs --profile prod");
        var logs = await Lab.OnClusterAsync((_, cluster) => cluster.LogsAsync(null, default));
        Assert.Contains(logs, line => line.Slot == slot && line.Text.Contains("received SIGTERM", StringComparison.Ordinal));

        // After the slot has started, the smoke test reports why the cluster went red: the index has no replicas.
        page.Take("./build.sh StartSlots --profile prod");
        Assert.Contains($"started {slot}", (await Lab.MustAsync("StartSlots")).Output, StringComparison.Ordinal);
        await Lab.UntilAsync(seen => seen.Health == HealthStatus.Green);
        var failed = await Lab.FailureOfAsync("Smoke");
        Assert.Contains(
            $"copies-in-two-zones: 1 of 1 shards would not survive the loss of a zone: {index}[0] has 1 started copy", failed.Summary);
        Assert.Contains("still here", (await client.GetDocumentAsync(index, "1", default)).Text, StringComparison.Ordinal);

        await client.DeleteIndexAsync(index, default);
        await Lab.MustAsync("Smoke");
        await Lab.UntilAlarmAsync("red", "OK");

        // FormerVolumeTests runs the commands of this section.
        foreach (var command in new Page(Folder + "red.md#A slot has an empty volume").Commands) page.Take(command);
        Assert.Empty(page.NotRun);
    }

    [Fact]
    [FromNothing]
    [NeedsProcess("an exit code")]
    public async Task LostState_OfTheEmbeddedAws_BeginsAnewByTheSameCommand()
    {
        var page = new Page(Folder + "lost-state.md");
        await Lab.MustAsync("LocalUp");
        await ProcessRun.KillAsync(Lab.Copy.CloudPid!.Value);

        var folder = Path.Combine(Lab.Copy.LocalFolder, "state");
        Directory.CreateDirectory(folder); // No state has been saved yet, so the folder may not exist.
        File.WriteAllText(Path.Combine(folder, "journal"), "{");
        var journalError = await Lab.FailureOfAsync("LocalUp");
        Assert.Contains("state/journal is damaged", journalError.Summary, StringComparison.Ordinal);
        await Lab.FollowAsync(journalError);
        Assert.NotEmpty(Directory.GetFiles(folder, "journal.damaged-*"));
        await Lab.MustAsync(page.Take("./build.sh LocalDown --forget"));
        Assert.False(Directory.Exists(Lab.Copy.LocalFolder));
        Assert.Empty(page.NotRun);
    }
}
