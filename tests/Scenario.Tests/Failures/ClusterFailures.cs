using Quorum.Rollout.Observing;
using Quorum.Scenarios.Outages;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios in which slots, volumes or disks fail.</summary>
internal static class ClusterFailures
{
    private const string PasswordRefusedMessage = "refuses Quorum's own password";
    private const string Destroy = $"Destroy --confirm {Lab.ClusterName} --delete-data es-a1-data+es-b1-data+es-c1-data";

    public static readonly FailureScenario[] All =
    [
        new("healthy", "nothing is wrong, and a slot is just starting", async lab =>
        {
            await lab.MustAsync("Status");
            await lab.StopAsync("es-b1");
            await lab.StartSlotsAsync("es-b1");
        })
        {
            OnRealNodes = true,
            ForbiddenOutput =
            [
                "in time|the request timed out",
                "problem: .*(does not start|cannot join|has not joined)",
                @"\A[^$]*\$[^$]*(is silent|problem)",
            ],
        },
        new("other-clusters-volume", "after Destroy and Deploy, a slot gets a volume of the earlier cluster", AttachOldClusterVolumeAsync)
        {
            Runbook = "slot-will-not-start",
            OnRealNodes = true,
            ExpectedOutput =
                ["No slot was touched, because es-a1 runs, but cannot join", "why: its volume es-a1-data holds the data of cluster"],
            ForbiddenOutput = [PasswordRefusedMessage],
        },
        new("masters-deleted", "Destroy deleted only the masters' volumes, and Deploy makes a new cluster", DeleteMastersAsync)
        {
            Parameters = [("SlotsPerZone", "2")],
            ExpectedOutput = ["problem: the data on es-a2-data.* belongs to an earlier cluster"],
            ForbiddenOutput = ["there is no data yet", "WipeSlot"],
        },
        new("voters-down", "two voters are stopped, and the third node restarts", async lab =>
        {
            await lab.StopAsync("es-a1", "es-b1", "es-c1");
            await lab.StartSlotsAsync("es-c1");
            await lab.UntilAsync(status => Lab.Slots(status).Last().TaskStatus == "RUNNING");
        })
        {
            ExpectedOutput = ["problem: es-a1, es-b1 stopped, and there is no master", "copies unknown"],
            ForbiddenOutput = [PasswordRefusedMessage],
        },
        new("red", "a slot is stopped, and an index has no replica", async lab =>
        {
            await lab.FillAsync("notes", Lab.BookCount, replicas: 0);
            await lab.StopAsync("es-b1");
            await lab.UntilAsync(status => status.Health == HealthStatus.Red);
        })
        {
            Runbook = "red",
            ManualSteps = [("number_of_replicas", lab => lab.SendAsync("PUT", "/notes/_settings", """{"index.number_of_replicas":1}"""))],
            ExpectedOutput = [@"without a primary: notes\[\d\]", "problem: es-b1 stopped"],
            ForbiddenOutput = ["RestoreData"],
            ExpectedDocuments = [(Lab.Books, Lab.BookCount), ("notes", Lab.BookCount)],
        },
        new("quorum-lost", "two of three masters have lost their volumes", async lab =>
        {
            await lab.LoseVolumesAsync("es-a1", "es-b1");
            await lab.UntilAsync(status => status.Problem?.Name == "quorum-lost");
        })
        {
            Runbook = "quorum-lost",
            OnRealNodes = true,
            ExpectedOutput = ["problem: the quorum is permanently lost", @"2 of 3 masters .*\(es-a1, es-b1\)"],
            ForbiddenOutput = [PasswordRefusedMessage, "master none +0 copies"],
            FinalChecks = lab => Task.Run(() => Require(
                Directory.GetDirectories(lab.PathOf(".nuke/temp/local/local/volumes/es-c1")).Length > 0, "the surviving volume is gone")),
        },
        new("flood-stage", "a disk is full, and writes get 429", async lab =>
        {
            await lab.InjectFaultAsync("es-a1", "fill");
            await lab.UntilAsync(() => IsReadOnlyAsync(lab));
        })
        {
            Runbook = "disk-full",
            OnRealNodes = true,
            // A real node's volume is a local folder that cannot grow, so the test frees space instead.
            ManualSteps = [("set VolumeSize", lab => lab.IsReal ? lab.InjectFaultAsync("es-a1", "free") : Task.CompletedTask)],
            ExpectedOutput = ["problem: these indices are read-only and reject writes with 429: .*books", "set VolumeSize to 40 in"],
            ForbiddenOutput = ["VolumeSize to 80"],
            FinalChecks = lab => lab.UntilAsync(async () => !await IsReadOnlyAsync(lab)),
        },
        new("zone-lost", "a zone is away for a while", async lab =>
        {
            await lab.CallCloudAsync(HttpMethod.Delete, $"zones/{lab.Settings.Region}c");
            using var aws = new Quorum.Base.Clients.Aws.AwsClients(lab.Settings, lab.Clock);
            var request = new Amazon.EC2.Model.DescribeInstancesRequest { Filters = [new("tag:quorum:slot", ["es-c1"])] };
            var found = await aws.Ec2.DescribeInstancesAsync(request);
            await aws.Ec2.TerminateInstancesAsync(new() { InstanceIds = [found.Reservations[0].Instances[0].InstanceId] });
            await lab.UntilAsync(status => status.Problem?.Name == "no-instance");
        })
        {
            Runbook = "zone-lost",
            ManualSteps = [("expects the zone to recover", lab => lab.CallCloudAsync(HttpMethod.Put, $"zones/{lab.Settings.Region}c"))],
            ExpectedOutput = ["problem: no instance for es-c1", "set \"fallbackInstanceTypes\": "],
        },
        new("volume-damaged", "a slot's volume does not mount on its next instance", async lab =>
        {
            new AffectedSlot(lab, "es-c1").Apply(Outage.FindByName("damaged-volume").Begin);
            await lab.UntilAsync(status => status.Problem?.Name == "volume-damaged");
            await lab.UntilAlarmAsync("es-c1/volume", "ALARM");
        })
        {
            Runbook = "slot-lost",
            ExpectedOutput = ["problem: es-c1 cannot use its volume", "the volume is kept with the tag quorum:former-slot"],
            ForbiddenOutput = ["no instance", "is still waiting for a new instance"],
        },
    ];

    public static async Task<bool> IsReadOnlyAsync(Lab lab) =>
        (await (await lab.ClientAsync()).IndexSettingsAsync(lab.Cancellation))
        .Any(index => index.Name == Lab.Books && index.IsOn("index.blocks.read_only_allow_delete"));

    private static Task UntilJoinRefusedAsync(Lab lab, string slot) => lab.UntilAsync(async () =>
        (await lab.OnClusterAsync(cluster => cluster.LogsAsync(slot, lab.Cancellation)))
        .Any(line => line.Text.Contains("previously joined a cluster", StringComparison.Ordinal)));

    private static async Task DeleteMastersAsync(Lab lab)
    {
        await lab.MustAsync(Destroy);
        await lab.MustAsync("ProvisionInfra");
        using var ctrlC = new CancellationTokenSource();
        var deploy = lab.RunAsync("Deploy", ctrlC: ctrlC.Token);
        await UntilJoinRefusedAsync(lab, "es-a2");
        await ctrlC.CancelAsync();
        await deploy;
    }

    private static async Task AttachOldClusterVolumeAsync(Lab lab)
    {
        var (volume, volumeCopy) = (lab.VolumeFolderOf("es-a1"), lab.PathOf("kept"));
        await lab.StopAsync("es-a1");
        Copy(lab, volume, volumeCopy);
        await lab.MustAsync(Destroy);
        await lab.MustAsync("Deploy");
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        await lab.StopAsync("es-a1");
        // Simulated nodes read their volumes when the embedded AWS starts.
        if (!lab.IsReal) await lab.MustAsync("LocalDown");
        lab.EmptyVolume("es-a1");
        Copy(lab, volumeCopy, volume);
        await lab.MustAsync("LocalUp");
        await lab.StartSlotsAsync("es-a1");
        await lab.UntilAsync(status => status is { Problem.Name: "other-cluster", Health: HealthStatus.Green or HealthStatus.Yellow });
        await UntilJoinRefusedAsync(lab, "es-a1");
        Require(!(await lab.RunAsync("Deploy")).Succeeded, "Deploy did not notice the slot");
    }

    /// <summary>Copies a folder. The files of a real node must keep their owner.</summary>
    private static void Copy(Lab lab, string from, string to)
    {
        if (lab.IsReal) ProcessRun.Must("cp", "-a", $"{from}/.", to);
        else Lab.CopyFolder(from, to);
    }
}
