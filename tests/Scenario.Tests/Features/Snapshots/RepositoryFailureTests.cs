using Quorum.Scenarios.Operations.Restore;
using static Quorum.Scenarios.Features.Snapshots.BackedUpCluster;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>When a repository refuses, the commands say why, and their advice leads out.</summary>
public sealed class RepositoryFailureTests : LabScenario
{
    [Theory]
    [InlineData("Snapshot")]
    [InlineData("Verify")]
    public async Task DeniedWrite_IsShownWithItsRootCause(string command)
    {
        var folder = Lab.Settings.LocalSnapshotFolder;
        Directory.Delete(folder, recursive: true);
        File.WriteAllText(folder, "a file is in the way");

        var run = await Lab.RunAsync(command);
        File.Delete(folder);

        Assert.False(run.Succeeded);
        Assert.Matches($"is not accessible on master node: .*{Path.GetFileName(folder)}", run.Output);
    }

    [Theory]
    [InlineData("Snapshot")]
    [InlineData("Verify")]
    [InlineData("RestoreData --restore-indices books")]
    public async Task DisabledRepository_IsRegisteredAgainOnlyByThePrintedRequest(string command)
    {
        Lab.EmptyFolder(Lab.Settings.LocalSnapshotFolder);

        var run = await Lab.RunAsync(command);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("no other cluster writes", run.Output);
        Assert.False((await Lab.RunAsync("Snapshot")).Succeeded);
        await Lab.RunPrintedAsync(run, "Curl /_snapshot/quorum ");
        await Lab.MustAsync("Snapshot");
        await Lab.MustAsync("Verify");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Policy_ThatFailedFiveTimes_PassesAfterThePrintedRequestAndItsFailureIsForgotten()
    {
        await Lab.SendAsync("DELETE", $"/_snapshot/{OwnRepository}");
        await Lab.AdvanceDaysAsync(5);
        await Lab.MustAsync("Snapshot");
        Assert.Contains("last failure", await PolicyInReportAsync());

        var smoke = await Lab.RunAsync("Smoke");

        Assert.False(smoke.Succeeded, smoke.Output);
        await Lab.RunPrintedAsync(smoke, "/_slm/policy/quorum-nightly/_execute");
        await Lab.MustAsync("Smoke");
        Assert.DoesNotContain("last failure", await PolicyInReportAsync());
    }

    private async Task<string> PolicyInReportAsync()
    {
        await Lab.MustAsync("Snapshot");
        return Lab.LastReport().Stages.Single().Facts.Single(fact => fact.Key == "Policy").Value;
    }
}
