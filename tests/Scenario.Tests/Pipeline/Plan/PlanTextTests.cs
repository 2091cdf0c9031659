using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Running;
using Quorum.Base.Stack.Costs;
using Quorum.Features.Images.Pinning;
using Quorum.Pipeline.Plan;
using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Pipeline.Plan;

/// <summary>Tests the text that a reviewer sees in a plan, and plans for changes that the embedded AWS cannot deploy.</summary>
public sealed class PlanTextTests
{
    private const string EarlierPlanFile = "artifacts/earlier.json", PlanSince = $"Plan --since {EarlierPlanFile}";

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_OfThreeNewSlots_NamesThemFirstAndOnlyCountsTheirAlarms()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty);
        await SavePlanAsync(lab);
        lab.Set("SlotsPerZone", "2");
        var commit = lab.Commit("Grow");

        var output = (await lab.MustAsync(PlanSince)).Output.ReplaceLineEndings("\n");

        Assert.Contains(
            $"\n{Lab.ClusterName} at {commit[..8]}: Deploy would add 3 slots, change 42 resources\n"
                + "  add es-a2, es-b2, es-c2: m6i.large with a volume of 100 GiB\n",
            output);
        Assert.Contains("0 to remove.\n  + ebs Volume es-a2-data\n", output);
        Assert.Contains("es-c2-template\n  + … and 33 more: cloudwatch MetricAlarm × 33\n", output);
    }

    [Theory]
    [InlineData("NodeGroups.Heap", "for a new heap size")]
    [InlineData("NodeGroups.Attributes", "for new attributes")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_OfANewTaskDefinition_ReportsWhichSlotsRestartAndWhy(string edit, string why)
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty);
        await SavePlanAsync(lab);
        Edits.FindByName(edit).Apply(lab);

        var output = (await lab.MustAsync(PlanSince)).Output.ReplaceLineEndings("\n");

        Assert.Contains($": Deploy would restart 3 slots\n  restart es-a1, es-b1, es-c1: {why}\n", output);
    }

    [Theory]
    [InlineData("Plan")]
    [InlineData(PlanSince)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_OfANewDynamicNodeSetting_SaysHowToAvoidTheRestart(string command)
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed);
        await SavePlanAsync(lab);
        lab.SetNodeSetting("http.max_content_length: 50mb");
        var staticOnly = await lab.MustAsync(command);
        lab.SetNodeSetting("search.max_buckets: 70000");

        var plan = await lab.RunAsync(PrintedAdvice.SplitArguments(command), new() { IsPlainLog = true });

        Assert.DoesNotContain("without a restart", staticOnly.Output);
        Assert.Matches(@"(?m)^note: cluster/settings.json can apply search.max_buckets without a restart\b", plan.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Plan_OfAnOlderCommit_ReportsThatItRevertsCommits()
    {
        await using var lab = await Lab.OpenAsync(Edits.StartShape);
        var older = lab.Commit("Start");
        Edits.FindByName("volumeIops").Apply(lab);
        var newer = lab.Commit("Change");
        await lab.MustAsync("Deploy");
        lab.SwitchTo(older);

        var plan = await lab.MustAsync("Plan");

        Assert.Contains($"{Lab.ClusterName} at {older[..8]}: Deploy would revert commits, ", plan.Output);
        Assert.Matches(
            $"warning: This deployment goes back from the deployed commit {newer[..8]}.* to the older commit {older[..8]}", plan.Output);
    }

    [Theory]
    [InlineData("ElasticsearchVersion", "8.17.3", "PinBaseImage")]
    [InlineData("DeployRegion", "eu-west-1", "belongs to the cluster")]
    [InlineData("InfraOptions", "stateBackend=s3://other", "has its state in the")]
    [InlineData("VpcCidr", "10.99.0.0/16", "add \"allow\": [\"NAME\"] to InfraOptions")]
    public async Task Plan_OfAProfileForAnAccount_FailsWhereDeployIsRefused(string parameter, string value, string why)
    {
        await using var lab = await OpenAwsLabAsync();
        BaseLock.Write(lab.Root, lab.Settings.BaseImage, $"sha256:{new string('a', 64)}", lab.Clock.Now);
        await SavePlanAsync(lab);
        lab.Set(parameter, value);

        var plan = await lab.RunAsync(PlanSince);

        Assert.False(plan.Succeeded, plan.Output);
        Assert.StartsWith($"{Lab.ClusterName}: Deploy would be refused", plan.Output);
        Assert.Contains(why, plan.Output);
    }

    [Fact]
    public async Task Plan_WithoutAPinThatItsBaseLacksToo_OnlyWarns()
    {
        await using var lab = await OpenAwsLabAsync();
        await SavePlanAsync(lab);

        var plan = await lab.MustAsync(PlanSince);

        Assert.Contains("warning: Deploy would be refused, for a reason that existed before this change", plan.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_SinceOneOfTheFirstRelease_ComparesWhatThatOneHas()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty.With(
            ("ClusterName", "quorum-local"), ("DeployRegion", "us-east-1"), ("SlotsPerZone", "2")));
        var plan = new JsonObject { ["Tag"] = "quorum-0", ["Graph"] = ReleasedGraph("4be3468") };
        lab.Copy.Write(EarlierPlanFile, plan.ToJsonString());

        var compared = await lab.MustAsync(PlanSince);
        var smaller = await lab.RunAsync($"{PlanSince} --volume-size 50");

        Assert.Contains("Deploy would restart 6 slots", compared.Output);
        Assert.Contains("An older Quorum release created that plan", compared.Output);
        Assert.False(smaller.Succeeded);
        Assert.Contains("A volume cannot shrink", smaller.Output);
    }

    private static Task<Lab> OpenAwsLabAsync() => Lab.OpenAsync(Shape.Empty.With(
        ("Cloud", "aws"), ("DeployAccount", "111111111111"), ("InfraOptions", "stateBackend=s3://state")));

    /// <summary>Writes the plan file directly, because the Plan command would first try to reach an AWS account.</summary>
    private static async Task SavePlanAsync(Lab lab)
    {
        using var context = new StageContext(lab.Settings, lab.Clock);
        var checkout = new PlannedCheckout(context);
        var infra = await InfraPlan.MakeAsync(lab.Settings, lab.Cancellation);
        var savedPlan = await checkout.ToSavedPlanAsync(await checkout.Image.TagAsync(lab.Cancellation), infra, lab.Cancellation);
        lab.Copy.Write(EarlierPlanFile, JsonSerializer.Serialize(savedPlan, PlanJson.Default.KeptPlan));
    }

    private static JsonNode? ReleasedGraph(string release)
    {
        var state = Path.Combine(ProcessRun.Repository, "tests", "cases", "released", release, "settled.tgz");
        using var archive = new TarReader(new GZipStream(File.OpenRead(state), CompressionMode.Decompress));
        var entry = archive.GetNextEntry()!;
        while (!entry.Name.EndsWith("applied-graph.json", StringComparison.Ordinal)) entry = archive.GetNextEntry()!;

        return JsonNode.Parse(entry.DataStream!);
    }
}
