using Quorum.Scenarios.EndToEnd;
using Quorum.Scenarios.Operations.Restore;
using static Quorum.Scenarios.Features.Snapshots.BackedUpCluster;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>
/// Simulates a lost region by removing the embedded AWS, then follows the runbook to rebuild the cluster from the backup and the checkout.
/// </summary>
public sealed class LostRegionTests : LabScenario
{
    internal const string Runbook = "region-lost";

    private const string Orders = "shop-orders", LostRegionFolder = ".nuke/temp/lost";

    internal static readonly EndToEndTest[] EndToEndCases =
    [
        new("backup-cluster", "three nodes form one cluster with two repositories, and the drill proves both", DrillAsync),
        new("region-lost", "the runbook rebuilds the cluster from the second folder, and an application logs in", RebuildAsync),
    ];

    internal override Shape Shape => BackedUpCluster.Shape;

    [Fact]
    public async Task Cluster_WhoseRegionIsLost_IsRebuiltAndNeitherTouchesTheOthersBackups()
    {
        await RebuildAsync(Lab);
        var oldFolder = Directory.GetDirectories(Path.Combine(Lab.Settings.LocalBackupFolder, Bucket, Lab.ClusterName), "*eu-central-1*");
        var oldFiles = FilesOf(oldFolder.Single());

        await Lab.AdvanceDaysAsync(33);
        var newClusterBackups = await Lab.SnapshotNamesAsync(BackupRepository);
        Assert.Equal(oldFiles, FilesOf(oldFolder.Single()));
        Assert.DoesNotContain(newClusterBackups, name => name.Contains("-nightly-2026.12.02", StringComparison.Ordinal));

        // The old region recovers, and its cluster resumes taking and expiring snapshots.
        var newFolder = Directory.GetDirectories(Path.GetDirectoryName(oldFolder[0])!).Except(oldFolder).Single();
        await Lab.MustAsync("LocalDown");
        var newFiles = FilesOf(newFolder);
        Directory.Move(Lab.PathOf(LostRegionFolder), Lab.PathOf(".nuke/temp/local/old"));
        Lab.AddProfile("old", ("DeployRegion", "eu-central-1"));
        await Lab.MustAsync("LocalUp --profile old");
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        var oldClusterBackups = await Lab.SnapshotNamesAsync(BackupRepository);
        Assert.Equal(oldFiles.Count(file => file.EndsWith(".info", StringComparison.Ordinal)), oldClusterBackups.Count);

        await Lab.AdvanceDaysAsync(3);
        await Lab.MustAsync("RestoreDrill");
        Assert.NotEmpty((await Lab.SnapshotNamesAsync(BackupRepository)).Except(oldClusterBackups));
        Assert.Equal(newFiles, FilesOf(newFolder));

        await Lab.MustAsync($"LocalUp --profile {Lab.DefaultProfile}");
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        Assert.Empty(newClusterBackups.Except(await Lab.SnapshotNamesAsync(BackupRepository)));
    }

    [Fact]
    public void Runbook_ForTheStacksGlobalResources_SaysWhatTheyNeed()
    {
        var page = File.ReadAllText(Path.Combine(ProcessRun.Repository, "docs", "runbooks", $"{Runbook}.md"));

        Assert.Matches("IAM and Route 53 .*us-east-1", page);
        Assert.Matches("share .*dashboard", page);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Cluster_FormedAnewInTheSamePlace_GetsAnotherFolder()
    {
        var parent = Path.Combine(Lab.Settings.LocalBackupFolder, Bucket, Lab.ClusterName);
        var first = Directory.GetDirectories(parent).Single();
        var files = FilesOf(first);

        await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName} --delete-data es-a1-data+es-b1-data+es-c1-data");
        await Lab.MustAsync("Deploy");
        await Lab.AdvanceDaysAsync(3);

        Assert.Equal(2, Directory.GetDirectories(parent).Length);
        Assert.Equal(files, FilesOf(first));
    }

    private static List<string> FilesOf(string folder) => [.. Directory.GetFiles(folder).Order(StringComparer.Ordinal)];

    private static async Task<EndToEndResult> DrillAsync(Lab lab)
    {
        await lab.MustAsync("Deploy");
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        await lab.MustAsync("Snapshot");

        Assert.Contains(
            $"in {BackupRepository}: books was restored",
            (await lab.MustAsync("RestoreDrill")).Output,
            StringComparison.Ordinal);
        Assert.Contains($"the newest complete snapshot in repository {BackupRepository} is ", (await lab.MustAsync("Status")).Output);
        Assert.Contains("RollService      Unchanged", (await lab.MustAsync("Deploy")).Output, StringComparison.Ordinal);
        await (await lab.ClientAsync()).ReloadSynonymsAsync([Lab.Books], lab.Cancellation);
        return new($"{Lab.BookCount} documents came back from each; policies: {string.Join(", ", await lab.PoliciesAsync())}");
    }

    private static async Task<EndToEndResult> RebuildAsync(Lab lab)
    {
        await lab.MustAsync("Application --application-name shop");
        var (orders, books) = (await lab.FillAsync(Orders, count: 40), await lab.DigestAsync(Lab.Books));

        // The real test nodes store SLM policies, but do not run them.
        if (lab.IsReal) await lab.MustAsync("Snapshot");
        else await lab.AdvanceTimeAsync(Interval);

        await lab.MustAsync("LocalDown");
        Directory.Move(lab.Settings.LocalFolder, lab.PathOf(LostRegionFolder));

        var page = new Page($"docs/runbooks/{Runbook}.md");
        lab.EditAsShownOn(page);
        foreach (var command in (string[])["Bootstrap", "ProvisionInfra", "Verify", "Deploy"])
            await lab.MustAsync(page.Take($"./build.sh {command} --profile prod"));

        var listed = await lab.RunAsync(page.Take("./build.sh RestoreData --profile prod --restore-from backup"));
        var restored = await lab.MustAsync(PrintedAdvice.First(listed.Output)!.Commands[0]);
        await lab.MustAsync(page.Take("./build.sh Application --profile prod --application-name shop"));
        await lab.MustAsync(page.Take("./build.sh Snapshot --profile prod"));

        Assert.Empty(page.NotRun);
        Assert.Equal("eu-west-3", lab.Settings.Region);
        Assert.Contains("Not restored: data written after", restored.Output.Split("Snapshot quorum-")[0], StringComparison.Ordinal);
        Assert.Equal((orders, books), (await lab.DigestAsync(Orders), await lab.DigestAsync(Lab.Books)));
        var counted = await lab.MustAsync($"Curl /{Orders}/_count --curl-as shop");
        Assert.Matches($"\"count\" ?: ?{orders.Count}", counted.Output);
        await lab.MustAsync("Smoke");
        return new($"{orders.Count + books.Count} documents with their checksums, in another region; shop reads its own");
    }
}
