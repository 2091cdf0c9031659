using System.Text.Json.Nodes;
using Quorum.Models.Kernel;
using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Pipeline.Plan;

/// <summary>Runs <see cref="PlanCase"/>. The random seed selects the sampled histories.</summary>
public sealed class PlanPropertyTests
{
    private const int HistoriesInASample = 8, MaxFailuresShown = 3;

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "100")]
    public Task Plan_OfEachHistory_IsTheDeployment() => RunAsync(int.MaxValue);

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public Task Plan_OfSomeHistories_IsTheDeployment() => RunAsync(HistoriesInASample);

    [Theory]
    [InlineData("revert ignoreTags")]
    [InlineData("backupBucket")]
    [InlineData("revert snapshotDays")]
    [InlineData("managePublicAccessBlock")]
    [InlineData("revert managePublicAccessBlock")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_OfAnOptionWithAHiddenEffect_IsTheDeployment(string option)
    {
        await using var lab = await Lab.OpenAsync(Edits.StartShape);

        Assert.Equal([], await new PlanCase(lab, History.FindByName(option)).CheckAsync());
    }

    [Theory]
    [InlineData("DeployRegion")]
    [InlineData("DeployAccount")]
    [InlineData("allowed downgrade")]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Plan_OfARefusedChange_ReportsTheReasonOfDeploy(string change)
    {
        await using var lab = await Lab.OpenAsync(Edits.StartShape);

        Assert.Equal([], await new PlanCase(lab, History.FindByName(change)).CheckAsync());
    }

    [Theory]
    [InlineData("revert kibanaMemory")]
    [InlineData("ElasticsearchYml")]
    [InlineData("ClusterFilesOf")]
    [InlineData("anonymousRoles")]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Plan_OfASettingThatChangesNoResource_IsTheDeployment(string setting)
    {
        await using var lab = await Lab.OpenAsync(Edits.StartShape);

        Assert.Equal([], await new PlanCase(lab, History.FindByName(setting)).CheckAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Property_WithPlantedBugs_Fails()
    {
        Assert.Contains(
            "Plan --since passes, but Deploy is refused",
            await MismatchesAsync("revert ElasticsearchVersion", fileBug: ForgetTheVersion));
        Assert.Contains(
            "Plan --since is wrong about 'nothing'",
            await MismatchesAsync("README.md", fileBug: ForgetARevision));
        Assert.Contains(
            "Plan restarts [es-a1, es-b1], but",
            await MismatchesAsync("NodeGroups.Heap", outputBug: HideASlot));

        static void ForgetTheVersion(JsonObject plan) => plan.Remove("Version");

        static void ForgetARevision(JsonObject plan) => plan["Revisions"]!.AsObject().Remove("es-a1");

        static LabRun HideASlot(LabRun run) => run with { Output = run.Output.Replace(", es-c1", "") };

        static async Task<string> MismatchesAsync(
            string history, Action<JsonObject>? fileBug = null, Func<LabRun, LabRun>? outputBug = null)
        {
            await using var lab = await Lab.OpenAsync(Edits.StartShape);
            var testCase = new PlanCase(lab, History.FindByName(history)) { PlanFileBug = fileBug, PlanOutputBug = outputBug };
            return string.Join('\n', (await testCase.CheckAsync())!);
        }
    }

    private static async Task RunAsync(int maxHistories)
    {
        var random = new SeededRandom(SampleSeed.Value).Fork("plan");
        var (executed, failures) = (0, new List<string>());
        foreach (var history in History.All.OrderBy(_ => random.NextUInt64()).TakeWhile(_ => executed < maxHistories))
        {
            await using var lab = await Lab.OpenAsync(Edits.StartShape);
            var mismatches = await new PlanCase(lab, history).CheckAsync();
            if (mismatches is null) continue;

            executed++;
            var details = failures.Count < MaxFailuresShown ? $"\n{lab.Transcript}" : "";
            if (mismatches.Count > 0) failures.Add($"{history.Name}: {string.Join("; ", mismatches)}{details}");
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {executed} histories of the property test for the plan");
        Assert.NotEqual(0, executed);
        Assert.True(failures is [], $"{failures.Count} of {executed} histories failed.\n{string.Join('\n', failures)}");
    }
}
