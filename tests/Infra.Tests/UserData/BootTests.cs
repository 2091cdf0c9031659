using System.Security.Cryptography;
using Quorum.Features.Status;

namespace Infra.Tests.UserDataScript;

/// <summary>Tests a slot's start-up and reporting scripts by booting a virtual machine.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Fixture", "machine")]
[Trait("Weight", "60")]
public sealed class BootTests
{
    private const string DataFolder = "/var/lib/quorum/data", ReportCommand = "systemctl start quorum-report.service";
    private const string AgentStartLine = "AGENT start: cluster=quorum-local data=/dev/nvme";

    [Fact]
    public async Task Instance_ThatHasBootedOnce_NeedsNoControlPlaneAndReportsWhatItCan()
    {
        await using var machine = await BootingMachine.StartAsync();
        await machine.LaunchAsync(BootingMachine.Cluster);
        await machine.UntilAsync(AgentStartLine);
        await machine.InGuestAsync($"systemctl stop quorum-report.timer; start-node; {ReportCommand}");
        Assert.Contains("--metric-name VolumeFaults --value 0", machine.Calls);

        machine.InjectFaults(failingServices: "ssm", hangingPaths: "_nodes");
        Assert.Contains("--metric-name ClusterStatus --value 0", await ReportMetricsAsync(machine));

        await machine.RunVmCommandAsync("add_volume");
        machine.InjectFaults(failingServices: "ec2 route53");
        await machine.InGuestAsync("fallocate -l $(($(df -B1 --output=avail / | tail -1) - 9999999)) /full; cat /dev/zero >/rest; reboot");
        await machine.UntilAsync(AgentStartLine, times: 2);
        Assert.Equal("done", (await machine.InGuestAsync($"tail -1 {DataFolder}/stopping")).Trim());

        await machine.InGuestAsync($"systemctl stop quorum-report.timer; rm /full /rest; xfs_io -x -c shutdown {DataFolder}");
        var callsAfterFault = await ReportMetricsAsync(machine);
        Assert.Contains("--metric-name VolumeFaults --value 1", callsAfterFault);
        Assert.Contains("--metric-name ClusterStatus --value 0", callsAfterFault);
        Assert.DoesNotContain("AGENT start: cluster=default", machine.Console);
    }

    [Fact]
    public async Task Volume_OfARelease_MountsAndIsNotFormattedWhenItsFirstSectorIsDamaged()
    {
        await using var machine = await BootingMachine.StartAsync();

        // Every Quorum release so far has created its file systems with these arguments.
        ProcessRun.Must("mkfs.xfs", "-q", "-L", "quorum", machine.VolumeFile);
        await machine.LaunchAsync(BootingMachine.Cluster);
        await machine.UntilAsync(AgentStartLine);
        await machine.RunVmCommandAsync("cut");
        await machine.RunVmCommandAsync("boot");
        await machine.UntilAsync(AgentStartLine, times: 2);
        Assert.Equal("active", (await machine.InGuestAsync("systemctl is-active quorum-report.timer")).Trim());

        await machine.RunVmCommandAsync("cut");
        await machine.RunVmCommandAsync("detach");
        using (var volume = File.OpenWrite(machine.VolumeFile)) volume.WriteByte(0);
        var damagedHash = HashOf(machine.VolumeFile);
        await machine.LaunchAsync(BootingMachine.Cluster);
        await machine.UntilAsync(@"the ECS agent stays down\r?\n");

        Assert.EndsWith("does not mount: its file system is damaged", MachineReader.BootFailureIn(machine.Console));
        Assert.DoesNotContain("making its file system", machine.Console);
        Assert.Equal(damagedHash, HashOf(machine.VolumeFile));
    }

    [Fact]
    public async Task BootCommands_ThatRestartTheAgentAndReboot_LetTheSlotComeUp()
    {
        await using var machine = await BootingMachine.StartAsync();

        await machine.LaunchAsync(BootingMachine.Cluster with { BootCommands = ["systemctl restart docker ecs", "reboot", "sleep 600"] });

        await machine.UntilAsync(AgentStartLine);
        Assert.DoesNotContain("AGENT start: cluster=default", machine.Console);
    }

    /// <returns>The AWS CLI calls from one run of the metrics reporting service.</returns>
    private static async Task<string> ReportMetricsAsync(BootingMachine machine)
    {
        var before = machine.Calls.Length;
        await machine.InGuestAsync(ReportCommand);
        return machine.Calls[before..];
    }

    private static string HashOf(string file)
    {
        using var stream = File.OpenRead(file);
        return Convert.ToHexString(SHA256.HashData(stream));
    }
}
