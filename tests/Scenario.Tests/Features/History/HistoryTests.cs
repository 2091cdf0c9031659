using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.History;
using Quorum.LocalCloud.Ssm;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.History;

/// <summary>Tests the recorded deployment history and the History target.</summary>
public sealed class HistoryTests : LabScenario
{
    internal override Shape Shape => SimulatedTeam.StartShape;

    private SimulatedTeam Team => new(Lab);

    private ParameterStore Parameters => Lab.World.Get<ParameterStore>();

    [Fact]
    public async Task Change_InThePlanTheReportAndTheHistory_HasTheSameWords()
    {
        const string change = "SlotInstanceType m6i.large → r6i.xlarge";
        await Lab.MustAsync("Plan");
        File.Copy(Lab.PathOf("artifacts/plan.json"), Lab.PathOf(".nuke/temp/earlier.json"));
        var commit = await Team.PushAsync(() => Lab.Set("SlotInstanceType", "r6i.xlarge"));

        Assert.Contains(change, (await Lab.MustAsync("Plan --since .nuke/temp/earlier.json")).Output);
        Assert.Contains(change, (await Lab.RunAsAsync("nightly", "Plan")).Output);
        Assert.True((await Lab.RunAsAsync("deploy", "Deploy")).Succeeded, Lab.Transcript);
        Assert.Contains(Lab.LastReport().Stages.SelectMany(stage => stage.Facts), fact => fact.Value.Contains(change));
        Lab.BreakConfiguration();
        await Lab.RunAsync("Deploy");
        var history = (await Lab.RunAsAsync("nightly", "History")).Output;

        Assert.Matches(
            $@"(?m)^5 .* {commit[..8]} with uncommitted changes  failed, and its slots were rolled back\s+"
                + @"not applied: no.such.setting \(added\)",
            history);
        Assert.Matches($@"(?m)^4 +\d+-.* UTC  {Environment.UserName}  {commit[..8]}  completed\s+{change}", history);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_WithoutAChange_ReadsTheHistoryOnceAndWritesNoRecord()
    {
        var runner = new Runner();
        var calls = Lab.Conditions.Exchanges = [];

        await runner.RunAsync(() => Lab.MustAsync("Deploy"));

        Assert.Single(calls, call => call.ReadRequestText?.Contains(RecordName.History) == true);
        Assert.NotEmpty(runner.Writes);
        Assert.DoesNotContain(runner.Writes, write => write.Name.Contains(RecordName.History) || write.Name.Contains(RecordName.Deployed));
    }

    [Theory]
    [InlineData(RecordName.History)]
    [InlineData(RecordName.Deployed)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Record_ThatIsDamaged_IsNamedAndStillProtectsAHotfix(string record)
    {
        Lab.Git("switch", "--create", "hotfix");
        Lab.ConfigureRecovery("70mb");
        Lab.Commit("Fix it");
        await Lab.MustAsync("Deploy");
        foreach (var parameter in Parameters.All.Where(each => $"{each.Name}/".Contains($"{record}/")).ToList())
            Lab.World.Do(() => Parameters.Put(parameter with { Kept = parameter.Kept[1..] }));

        await Team.PushAsync();
        Assert.Contains("undo a deployed change: indices.recovery", (await Team.RunInJobAsync("Deploy")).Output);

        Team.SwitchTo("hotfix");
        foreach (var command in (string[])["History", "Plan", "Rollback --dry-run", "Deploy"])
            Assert.Matches($@"{record}\S* in SSM is damaged", (await Lab.RunAsync(command)).Output);

        Assert.Contains("the first deployment on record", (await Lab.MustAsync("History")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Record_OfSixtySlotsAndAThousandFiles_KeepsTwentyDeploymentsAndSurvivesAKillAtEachWrite()
    {
        foreach (var number in Enumerable.Range(1, 1000)) WriteWordList(number, "first");
        Lab.Set("SlotsPerZone", "20");
        foreach (var number in Enumerable.Range(1, 22)) await RecordDeploymentAsync(number);
        var before = await Lab.MustAsync("History");

        // The number of history chunks depends on compression, so loop until the run is killed at its write of the deployment record.
        for (var write = 1; ; write++)
        {
            var killed = new Runner(diesAtWrite: write);
            await killed.RunAsync(() => RecordDeploymentAsync(23));
            Assert.Equal(before, await Lab.MustAsync("History"));
            if (killed.Writes[^1].Name.EndsWith("/roll/deployed", StringComparison.Ordinal)) break;
        }

        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var stored = await new DeploymentRecords(context.Records).ReadAsync(Lab.Cancellation);
        var (deployed, history) = stored.Record;
        Assert.InRange(stored.Head.History!.Chunks, 2, 10);

        // Deployment 3 stays, because it is the last one that deployed the stack and cluster/.
        Assert.Equal([3, .. Enumerable.Range(6, 20)], history.Deployments.Select(entry => entry.Number));
        Assert.Equal(60, deployed.LastChange!.Revisions!.Count);
        Assert.Equal(1000, history.ManifestOf(deployed.Nodes)!.ToStored().Keys.Count(item => item.Contains("/lists/")));
    }

    private void WriteWordList(int number, string word) =>
        Lab.Copy.Write($"images/elasticsearch/config/lists/synonyms-of-shop-{number}.txt", $"{word}, word{number}");

    /// <summary>Records a deployment that changes one file, without actually rolling the 60 slots.</summary>
    private async Task RecordDeploymentAsync(int number)
    {
        WriteWordList(number, "second");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var (infra, nodes) = (context.Settings.Infra, context.Desired.Nodes);
        var revisions = infra.Slots.ToDictionary(slot => slot.Name, slot => infra.Arn("ecs", $"task-definition/{slot.Name}:{number}"));
        var currentRecord = await context.Deployed.ReadRecordAsync(Lab.Cancellation);
        var step = PartJournal.CreateStep(
            currentRecord, StepKind.Nodes, new($"{number}") { Manifest = context.Deployed.AddManifest(nodes) }, nodes);
        await context.Deployed.RecordAsync(step with { State = StepState.Applied, Point = new($"{number}", revisions) }, Lab.Cancellation);
    }
}
