using Quorum.Build;
using Quorum.Build.Engine;

namespace Quorum.Scenarios.Base.Running;

/// <summary>A result in <c>artifacts/</c> never belongs to an earlier run of the same command.</summary>
public sealed class EarlierResultTests : LabScenario
{
    private static readonly string[] EarlierFiles =
    [
        "plan.json", "report.html", "roll.json", "RollService.json", "smoke.json", "SmokeTestCluster.json", "status.json", "topology.mmd",
        "verify-checks.json",
    ];

    private string[] RemainingFiles => [.. EarlierFiles.Where(name => Read(name) == "earlier")];

    [Fact]
    public async Task Deploy_ThatFailsInItsFirstStage_LeavesNoEarlierResultOfItsOwn()
    {
        WriteEarlierFiles();
        Lab.SetNodeSetting("[not YAML");

        Assert.Equal("BuildImage", (await Lab.FailureOfAsync("Deploy")).Stage);

        Assert.Equal(["plan.json", "status.json", "topology.mmd", "verify-checks.json"], RemainingFiles);
    }

    [Fact]
    public async Task Deploy_ThatFails_KeepsTheFileThatSinceNames()
    {
        await Lab.MustAsync("Smoke");
        var earlier = Read("smoke.json");
        Lab.SetNodeSetting("[not YAML");

        await Lab.FailureOfAsync("Deploy --since ./artifacts/smoke.json");

        Assert.Contains("checks", earlier, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(earlier, Read("smoke.json"));
    }

    [Theory]
    [InlineData("link", "artifacts", "link/plan.json")]
    [InlineData("earlier.json", "artifacts/plan.json", "earlier.json")]
    public async Task Plan_KeepsTheFileThatSinceNames_AlsoThroughASymbolicLink(string link, string target, string since)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Symbolic links need a privilege there.");
        await Lab.MustAsync("Plan");
        File.CreateSymbolicLink(Lab.PathOf(link), target);

        Assert.Contains("which is assumed to be deployed", (await Lab.MustAsync($"Plan --since {since}")).Output);
    }

    [Fact]
    public async Task Views_ThatFail_RemoveOnlyTheirOwnResults()
    {
        WriteEarlierFiles();
        Lab.Copy.Write("images/elasticsearch/base.lock.json", "damaged");
        await Lab.StopAsync("es-a1", "es-b1", "es-c1");

        await Lab.RunAsync("Status");
        Assert.Equal(EarlierFiles, RemainingFiles);

        Assert.False((await Lab.RunAsync("Plan")).Succeeded);
        Assert.Equal(EarlierFiles.Except(["plan.json", "topology.mmd"]), RemainingFiles);
    }

    [Fact]
    [FromNothing]
    public void Dependencies_AssumedForARefusedRun_AreThoseOfNukesPlan() => Assert.All(
        BuildMembers.ShapeOf(typeof(QuorumBuild)).Targets,
        target => Assert.Equal(
            TargetOrder.Of([target]).Except(["LocalUp"]).Order(), EarlierResults.WithDependencies(target).Except(["LocalUp"]).Order()));

    private void WriteEarlierFiles() => Array.ForEach(EarlierFiles, name => Lab.Copy.Write($"artifacts/{name}", "earlier"));

    private string? Read(string name) => Lab.PathOf($"artifacts/{name}") is var file && File.Exists(file) ? File.ReadAllText(file) : null;
}
