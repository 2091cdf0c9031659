using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Hosting.Reports;

namespace Quorum.Scenarios.Hosting.Reports;

/// <summary>The first line of a summary says what happened to which cluster, at which commit.</summary>
public sealed class HeadlineTests : LabScenario
{
    private const string Cluster = Lab.ClusterName;

    private string Headline => Lab.LastReport().Headline;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Smoke_ThatFindsDrift_ReportsItAtTheDeployedCommit()
    {
        Lab.Copy.Write("cluster/ingest/tidy.json", """{"processors":[]}""");
        var deployed = Commit("Add a pipeline");
        await Lab.MustAsync("Deploy");
        Assert.StartsWith($"{Cluster}: Deploy of {deployed} is done", Headline);
        Commit("Not deployed yet");
        await Lab.SendAsync("DELETE", "/_ingest/pipeline/tidy");

        await Lab.MustAsync("Smoke");

        var lines = StepSummary.Render(Lab.LastReport()).Split('\n');
        Assert.StartsWith($"## ⚠️ {Cluster} at {deployed}: Smoke passed, but found 1 manual change", lines[0]);
        Assert.Contains(lines.TakeWhile(line => !line.StartsWith('|')), line => line.Contains("tidy", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Deploy_BesideAHeldLock_BlamesTheOtherRunAndNoStage()
    {
        var commit = Commit("Start");
        using var holder = new StageContext(Lab.Settings, Lab.Clock);
        await using var hold = await holder.Lock.HoldAsync(default);

        var run = await Lab.RunAsync("Deploy");

        Assert.Equal($"{Cluster}: Deploy of {commit} was blocked by another run", Headline);
        Assert.Contains("\nDeploy was blocked by another run: ", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_OfARefusedRemoval_ReportsThatTheClusterIsUnchanged()
    {
        var older = Lab.Commit("Start");
        Lab.Copy.Write("cluster/ingest/tidy.json", """{"processors":[]}""");
        Commit("Add a pipeline");
        await Lab.MustAsync("Deploy");
        Lab.SwitchTo(older);

        var run = await Lab.RunAsync("Deploy");

        Assert.Equal($"{Cluster}: Deploy of {older[..8]} stopped before it changed the cluster", Headline);
        Assert.DoesNotContain("BuildImage failed", run.Output, StringComparison.Ordinal);
    }

    /// <summary>A deployment that has stopped a node must not claim that it stopped "before it changed the cluster".</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Deploy_ThatFailsAfterAChange_ReportsHowFarItCame()
    {
        var commit = $"{Commit("Start")} with uncommitted changes";
        var originalConfig = Lab.BreakConfiguration();
        await Lab.RunAsync("Deploy");
        Assert.Equal($"{Cluster}: Deploy of {commit} failed, and its slots were rolled back", Headline);

        File.WriteAllText(Lab.ConfigPath, originalConfig);
        Lab.ConfigureRecovery("70mb");
        await Lab.RunAsync("Deploy", interruptAt: "stop es-");
        Assert.Equal($"{Cluster}: Deploy of {commit} was interrupted", Headline);

        await Lab.SendAsync("PUT", "/lonely", """{"settings":{"number_of_replicas":9}}""");
        await Lab.RunAsync("Smoke");
        Assert.Matches($@"^{Cluster} at \w{{8}}: Smoke failed \d+ checks? \([a-z-]+", Headline);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Report_OfSlotsThatComeAndGo_CountsNoneAsRolledAndDrawsEachOnlyForItsLife()
    {
        Lab.Set("NodeGroups", """{"data":{},"old":{"Roles":"data","Count":1}}""");
        await Lab.MustAsync("Deploy");
        Lab.Set("NodeGroups", """{"data":{},"next":{"Roles":"data","Count":1}}""");
        Lab.ConfigureRecovery("70mb");

        await Lab.MustAsync("Deploy");

        var report = Lab.LastReport();
        var added = Assert.Single(report.Roll!.Slots, slot => slot.Name.Contains("next", StringComparison.Ordinal));
        var firstStop = report.Roll.Slots.Except([added]).SelectMany(slot => slot.Spans).Min(span => span.From);
        Assert.True(Assert.Single(added.Spans).To <= firstStop, $"{added.Name} starts until {added.Spans[0].To}");
        Assert.Contains("3 of 4 slots rolled, 1 slot added, 1 slot removed", HtmlReport.Render(report), StringComparison.Ordinal);
    }

    /// <returns>The abbreviated id of the new commit.</returns>
    private string Commit(string subject) => Lab.Commit(subject)[..8];
}
