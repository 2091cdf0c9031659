namespace Build.Tests.BadInput;

/// <summary>The job summary on GitHub must match the actual result of the run.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class ActionsSummaryTests
{
    [Fact]
    public async Task Plan_OnTheEmbeddedAws_IsSummedUpByItsOwnVerdict()
    {
        await using var copy = new RepositoryCopy();

        var successSummary = await SummaryOfPlanAsync(copy);
        copy.Write("cluster/component-templates/a.yml", "template: {settings: {routing.allocation.require.box: gone}}");
        var failureSummary = await SummaryOfPlanAsync(copy);

        Assert.Matches("^## .*: Deploy would add . slots", successSummary);
        Assert.Matches("^## ❌ quorum-.*: Plan.* failed", failureSummary);
        Assert.Contains("a.yml line 1: no node ", failureSummary);
        Assert.DoesNotContain("✅", successSummary + failureSummary);
    }

    private static async Task<string> SummaryOfPlanAsync(RepositoryCopy copy)
    {
        using var runner = new TemporaryFolder();
        var summary = runner.Write("summary", "");
        await copy.RunWithAsync(
            new Dictionary<string, string?> { ["GITHUB_ACTIONS"] = "true", ["GITHUB_STEP_SUMMARY"] = summary },
            ["Plan", "--local-port", $"{copy.Port}", "--local-runtime", "simulated"]);
        return await File.ReadAllTextAsync(summary);
    }
}
