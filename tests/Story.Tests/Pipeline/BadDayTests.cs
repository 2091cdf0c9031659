using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Commands.Deploy;
using Quorum.Commands.Local;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Rollout;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Pipeline.Tests;

/// <summary>
/// Days on which something is lost. Each is made on the embedded AWS, and the commands of its page bring the cluster back.
/// </summary>
[Trait("Kind", "Scenario")]
public sealed class BadDayTests(DeployedCluster cluster) : IClassFixture<DeployedCluster>
{
    private const string Folder = "docs/runbooks/";
    private readonly Deployment _deployment = cluster.Deployment;

    /// <summary>A slot that nobody reaches: it is seen, it holds a roll, and the roll continues when it is back.</summary>
    [Fact]
    public async Task ZoneLost_IsSeenAndHoldsARollUntilItIsBack()
    {
        Assert.SkipUnless(ProcessRun.CanInterrupt, "no kill on PATH, or SIGINT is ignored here, as in a shell's background job");
        var (lost, stuck) = (new Page(Folder + "zone-lost.md"), new Page(Folder + "stuck-roll.md"));
        lost.Take("./build.sh Status --profile prod");
        var deploy = stuck.Take("./build.sh Deploy --profile prod");
        await _deployment.ConfigureAsync("54mb");
        await _deployment.StrikeAsync("es-c1", "cut");
        await _deployment.UntilAsync(status => !Deployment.Slot(status, "es-c1").InCluster);
        var plan = await _deployment.OnClusterAsync((context, _) => new DeploymentPlanner(context).MakeAsync(null, default));
        Assert.Contains("blocked now by", plan.Roll, StringComparison.Ordinal);
        Assert.Contains("es-c1", plan.Roll, StringComparison.Ordinal);

        // This check comes before the roll, whether the cluster answers or not.
        var stopped = await _deployment.Copy.RunWithAsync(null, deploy, ("log-stream: ", ProcessRun.InterruptAsync));

        const int endedBySigInt = 130;
        Assert.Equal(endedBySigInt, stopped.ExitCode);
        // Once, though the engine has a handler of its own for Ctrl+C.
        Assert.Single(stopped.Lines, line => line.StartsWith("RollService failed: ", StringComparison.Ordinal));
        Assert.Contains("Not run: SmokeTestCluster, Deploy", stopped.Lines);
        Assert.Single(stopped.Error.Split('\n'), line => line.StartsWith("Interrupted", StringComparison.Ordinal));
        Assert.Contains("continues where it stopped", stopped.Output, StringComparison.Ordinal);

        await _deployment.StrikeAsync("es-c1", "heal");
        await _deployment.UntilAsync(status => status.Health == HealthStatus.Green && Deployment.Slot(status, "es-c1").InCluster);
        await _deployment.SmokeAsync(_deployment.By(lost.Take("./build.sh Smoke --profile prod")));
        var (_, rolled) = await _deployment.DeployAsync(_deployment.By(deploy));
        Assert.Equal("completed", rolled.Report!.Outcome);
        Assert.Empty(lost.NotRun.Concat(stuck.NotRun));
    }

    /// <summary>Each question through Systems Manager goes to the bastion, which was in the lost zone.</summary>
    [Fact]
    public async Task BastionsZoneLost_ASlotAnswersUntilTheNextBastionDoes()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the embedded bastion needs a POSIX shell");
        var ssm = _deployment.Settings with { Access = "ssm" };
        var bastion = (await _deployment.BastionAsync())!;
        var lost = bastion.Placement.AvailabilityZone;
        await _deployment.OpenAsync(false, "abc");
        var slots = await _deployment.InstancesAsync("running");
        await _deployment.TerminateAsync(slots.Where(slot => slot.Placement.AvailabilityZone == lost).Append(bastion));

        var status = await _deployment.OnClusterAsync((_, cluster) => cluster.StatusAsync(default), ssm);
        Assert.Equal(2, status.Zones.SelectMany(zone => zone.Slots).Count(slot => slot.InCluster));
        var plan = await _deployment.OnClusterAsync(
            (context, _) => new DeploymentPlanner(context).MakeAsync(null, default), ssm);
        Assert.Contains($"es-{lost[^1]}1", plan.Roll, StringComparison.Ordinal);
        Assert.Contains("quorum:slot", (await _deployment.LastAskedAsync()).Tags.Select(tag => tag.Key));

        await _deployment.OpenAsync(true, "abc".Replace($"{lost[^1]}", ""));
        Amazon.EC2.Model.Instance? next;
        while ((next = await _deployment.BastionAsync()) is null) await Task.Delay(100);
        Assert.NotEqual(lost, next.Placement.AvailabilityZone);
        do await _deployment.OnClusterAsync((_, cluster) => cluster.StatusAsync(default), ssm);
        while ((await _deployment.LastAskedAsync()).InstanceId != next.InstanceId);

        await _deployment.OpenAsync(true, "abc");
        await _deployment.UntilAsync(back =>
            back.Health == HealthStatus.Green && back.Zones.All(zone => zone.Slots.All(slot => slot.InCluster)));
    }

    [Fact]
    public async Task DiskFull_FailsItsCheckUntilTheRunningSlotHasALargerVolume()
    {
        var page = new Page(Folder + "disk-full.md");
        await _deployment.StrikeAsync("es-a1", "fill");
        await _deployment.UntilAsync(status => Deployment.Slot(status, "es-a1").DiskUsedPercent > 90);
        await _deployment.UntilAlarmAsync("es-a1/disk", "ALARM");
        Assert.Contains("es-a1 is over 80 % full: ./build.sh Docs disk-full", (await _deployment.StatusAsync()).Alarms);
        var full = await Assert.ThrowsAsync<StageException>(() => _deployment.SmokeAsync());
        Assert.Contains("disk-below-low-watermark: es-a1 uses 97 %", full.Message, StringComparison.Ordinal);
        _deployment.Copy.Configure(("VolumeSize", "1000"));
        var larger = _deployment.By(page.Take("./build.sh Plan --profile prod"));
        var plan = await _deployment.OnClusterAsync(
            (context, _) => new DeploymentPlanner(context).MakeAsync(null, default), larger);
        Assert.Contains("to change", plan.Infra, StringComparison.Ordinal);
        var tasks = await _deployment.TasksAsync();
        var provision = _deployment.By(page.Take("./build.sh ProvisionInfra --profile prod"));
        using (var context = new StageContext(provision, SystemClock.Instance))
            await new ProvisionInfraCommand().RunOnAsync(context);
        // As the page says: a volume never shrinks.
        _deployment.Copy.Configure(("VolumeSize", "100"));
        var smaller = await Assert.ThrowsAsync<StageException>(() => _deployment.DeployAsync());
        Assert.Contains("es-a1 has 1000 GiB, the settings ask for 100", smaller.Message, StringComparison.Ordinal);
        var unguarded = await Assert.ThrowsAsync<StageException>(
            () => new ProvisionStage().RunAsync(_deployment.Settings, Deployment.Quiet, default));
        Assert.Contains("New size cannot be smaller than existing size", unguarded.Message, StringComparison.Ordinal);
        await _deployment.FollowAsync(smaller, "ProvisionInfra");
        _deployment.Copy.Configure(("VolumeSize", "1000"));
        page.Take("./build.sh Status --profile prod");
        await _deployment.UntilAsync(status => Deployment.Slot(status, "es-a1").DiskUsedPercent < 20);
        await _deployment.SmokeAsync(_deployment.By(page.Take("./build.sh Smoke --profile prod")));
        await _deployment.UntilAlarmAsync("es-a1/disk", "OK");
        Assert.Equal(tasks, await _deployment.TasksAsync());
        Assert.Empty(page.NotRun);
    }

    [Fact]
    public async Task Red_NamesTheShardAndTheStoppedSlotIsStartedBeforeAnythingElse()
    {
        const string index = "books";
        var page = new Page(Folder + "red.md");
        var client = await _deployment.ClientAsync();
        await client.CreateIndexAsync(index, shards: 1, replicas: 0, default);
        await client.CreateDocumentAsync(index, "1", """{ "title": "still here" }""", default);
        var slot = Assert.Single(await client.ShardsAsync(default), copy => copy.Index == index).NodeName!;

        using (var aws = new AwsClients(_deployment.Settings))
            await aws.Ecs.UpdateServiceAsync(new UpdateServiceRequest { Cluster = "quorum-test", Service = slot, DesiredCount = 0 });
        page.Take("./build.sh Status --profile prod");
        var status = await _deployment.UntilAsync(seen => seen.Health == HealthStatus.Red);
        Assert.Contains(status.WithoutPrimary, shard => shard.StartsWith($"{index}[0]", StringComparison.Ordinal));
        Assert.False(Deployment.Slot(status, slot).InCluster);
        await _deployment.UntilAlarmAsync("red", "ALARM");
        await _deployment.UntilAlarmAsync($"{slot}/heap", "ALARM");
        Assert.Single((await _deployment.StatusAsync()).Alarms, alarm => alarm == $"{slot} is silent: ./build.sh Docs alarms");
        page.Take("./build.sh Logs --profile prod");
        var logs = await _deployment.OnClusterAsync((_, cluster) => cluster.LogsAsync(null, default));
        Assert.Contains(logs, line => line.Slot == slot && line.Text.Contains("received SIGTERM", StringComparison.Ordinal));

        // It starts the slot; what the smoke test says then of an index without replicas is why there was a red day.
        page.Take("./build.sh StartSlots --profile prod");
        Assert.Contains($"started {slot}", (await _deployment.RunAsync("StartSlots")).Output, StringComparison.Ordinal);
        await _deployment.UntilAsync(seen => seen.Health == HealthStatus.Green);
        var failed = await Assert.ThrowsAsync<StageException>(() => _deployment.SmokeAsync());
        Assert.Contains(
            $"copies-in-two-zones: 1 of 1 shards would not survive the loss of a zone: {index}[0] has 1 started copy", failed.Message);
        Assert.Contains("still here", (await client.GetDocumentAsync(index, "1", default)).Text, StringComparison.Ordinal);

        await client.DeleteIndexAsync(index, default);
        await _deployment.SmokeAsync();
        await _deployment.UntilAlarmAsync("red", "OK");
        Assert.Empty(page.NotRun);
    }

    [Fact]
    public async Task LostState_OfTheEmbeddedAws_BeginsAnewByTheSameCommand()
    {
        var page = new Page(Folder + "lost-state.md");
        await using var deployment = new Deployment(slotsPerZone: 1);
        var up = new LocalUpCommand();
        await up.RunOnAsync(deployment.Settings);
        await ProcessRun.KillAsync(deployment.Copy.CloudPid!.Value);

        var folder = Path.Combine(deployment.Copy.LocalFolder, "state");
        Directory.CreateDirectory(folder); // nothing was changed yet, so nothing was kept
        await File.WriteAllTextAsync(Path.Combine(folder, "journal"), "{");
        var damaged = await Assert.ThrowsAsync<StageException>(() => up.RunOnAsync(deployment.Settings));
        Assert.Contains("state/journal is damaged", damaged.Message, StringComparison.Ordinal);
        await deployment.FollowAsync(damaged, "LocalUp");
        Assert.NotEmpty(Directory.GetFiles(folder, "journal.damaged-*"));
        page.Take("./build.sh LocalDown --forget");
        await new LocalDownCommand(Forget: true).RunOnAsync(deployment.Settings);
        Assert.False(Directory.Exists(deployment.Copy.LocalFolder));
        Assert.Empty(page.NotRun);
    }
}
