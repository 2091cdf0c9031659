using System.Text.RegularExpressions;
using Quorum.LocalCloud.Ssm;
using Quorum.Scenarios.Base.Stack;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Operations.Destroying;

/// <summary>Destroy lists the remaining resources. It prints commands to delete them only when no data is kept.</summary>
public sealed class RemainingResourceTests : LabScenario
{
    private const string Destroy = $"Destroy --confirm {Lab.ClusterName}", Volumes = "es-a1-data+es-b1-data+es-c1-data";
    private const string DestroyAllData = $"{Destroy} --delete-data {Volumes}+snapshot-bucket";

    internal override Shape Shape => BackedUpCluster.Shape;

    [Theory]
    [InlineData(Destroy, @"es-a1-data, es-b1-data, es-c1-data: [\d.]+ USD a month")]
    [InlineData($"{Destroy} --delete-data snapshot-bucket", "es-c1-data: ")]
    [InlineData($"{Destroy} --delete-data {Volumes}", "snapshot-bucket.*: about 0.023 USD")]
    [InlineData($"{DestroyAllData} --dry-run", "would remain")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Destroy_WhileDataIsKept_NamesWhatRemainsAndNoCommandThatDeletes(string command, string expected)
    {
        var output = (await Lab.MustAsync(command)).Output;

        Assert.Matches(expected, output);
        Assert.Contains("parameters under /quorum/quorum-test", output);
        Assert.DoesNotMatch("--forget|last copy|not in the stack", output);
    }

    [Fact]
    public async Task Destroy_BesideASlotsVolumeThatTheStackLacks_CountsItAsKeptData()
    {
        var restored = new ManualVolumeChanges(Lab, "es-b1").Copy();

        var output = (await Lab.MustAsync(DestroyAllData)).Output;

        Assert.Contains($"the volume {restored}", output);
        Assert.DoesNotMatch("--forget|last copy", output);
    }

    [Theory]
    [InlineData("ecr", "the images could not be read", true)]
    [InlineData("ec2", "the volumes could not be read", false)]
    public async Task Destroy_WhileAServiceIsDown_SucceedsAndAssumesThatUnreadVolumesKeepData(
        string service, string expected, bool advisesForget)
    {
        await Lab.MustAsync(DestroyAllData);
        Lab.Conditions.UnavailableServices.Add(service);

        var output = (await Lab.MustAsync(DestroyAllData)).Output;

        Assert.Contains(expected, output);
        Assert.Equal(advisesForget, output.Contains("--forget", StringComparison.Ordinal));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Destroy_OfAllData_NamesTheRestAndSparesTheBackupsOfALongerName()
    {
        Lab.AddProfile("second", ("ClusterName", $"{Lab.ClusterName}-2"));
        await Lab.MustAsync("Deploy --profile second");
        var secondClusterBackups = await Lab.SnapshotNamesAsync(BackedUpCluster.BackupRepository);
        await Lab.MustAsync($"LocalUp --profile {Lab.DefaultProfile}");
        await Lab.StopAsync("es-a1");
        await Lab.MustAsync($"WipeSlot --slot-to-wipe es-a1 --new-volume --confirm {Lab.ClusterName}");
        await Lab.MustAsync("ProvisionInfra");

        var output = (await Lab.MustAsync(DestroyAllData)).Output;

        Assert.Matches(@"the replaced volume vol-\w+ of es-a1, \d+ GiB: [\d.]+ USD a month", output);
        Assert.Contains($" {Lab.World.Get<ParameterStore>().All.Count()} parameters under", output);
        Assert.Contains($"in the repository {Lab.Settings.RepositoryName}", output);

        // The output must not contain an AWS CLI command, because that command would run against a real account.
        Assert.DoesNotContain(" aws ", output);
        await Lab.MustAsync(Assert.Single(PrintedAdvice.AllCommands(output)));
        var backups = Regex.Match(output, @"last copy.*\n +rm -r (\S+)").Groups[1].Value;
        foreach (var folder in Directory.GetDirectories(Lab.Root, backups)) Directory.Delete(folder, recursive: true);

        var files = Directory.GetFiles(Lab.Settings.LocalBackupFolder, "*", SearchOption.AllDirectories);
        Assert.All(files, file => Assert.Contains($"{Lab.ClusterName}-2", file));
        await Lab.MustAsync("Status --profile second");
        Assert.Contains(secondClusterBackups[0], await Lab.SnapshotNamesAsync(BackedUpCluster.BackupRepository));
    }
}
