using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Cluster;
using Quorum.Foundation;
using Quorum.Scenarios.Base.Stack;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Output;

/// <summary>What a script learns from <c>--json</c> and <c>artifacts/run.json</c>.</summary>
public sealed class RunJsonTests : LabScenario
{
    private static readonly string[] AllSlots = ["es-a1", "es-b1", "es-c1"];

    [Fact]
    public async Task PlanDeployAndHistory_OfAChange_AgreeOnWhatHappens()
    {
        var unchanged = (await JsonOfAsync("Plan"))["plan"]!;
        Lab.ConfigureRecovery("71mb");
        var commit = Lab.Commit("Copy faster");

        var plan = (await JsonOfAsync("Plan"))["plan"]!;
        var deploy = await JsonOfAsync("Deploy");
        var newest = (await JsonOfAsync("History"))["deployments"]![0]!;

        Assert.Empty(Texts(unchanged["changes"]).Concat(Texts(unchanged["restarts"])));
        Assert.Equal(AllSlots, Texts(plan["restarts"]));
        Assert.Equal(AllSlots, Texts(deploy["restartedSlots"]));
        Assert.Equal((true, Lab.ClusterName, commit), ((bool)deploy["succeeded"]!, $"{deploy["clusterName"]}", $"{deploy["commit"]}"));
        Assert.Contains("@sha256:", $"{deploy["image"]}");
        Assert.Contains(deploy["stages"]!.AsArray(), stage => $"{stage!["name"]} {stage["result"]}" == "RollService Changed");
        Assert.Equal((commit, "completed"), ($"{newest["commit"]}", $"{newest["result"]}"));
        Assert.Contains("max_bytes_per_sec", $"{plan["differences"]}");
        Assert.Contains("max_bytes_per_sec", $"{newest["changes"]}");
    }

    [Fact]
    public async Task Plan_ThatAddsSlotsAndCutsARetention_HasTheCostAndTheConfirmation()
    {
        await Lab.SendAsync("POST", "/_slm/policy/quorum-nightly/_execute");
        await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(5));
        await Lab.MustAsync("Plan");
        File.Copy(Lab.PathOf("artifacts/plan.json"), Lab.PathOf("artifacts/earlier.json"));
        Lab.Set("SlotsPerZone", "2");
        Lab.SetInfraOption("snapshotDays", "13");
        var confirmations = new HashSet<string>();

        foreach (var command in (string[])["Plan", "Plan --since artifacts/earlier.json"])
        {
            var plan = (await JsonOfAsync(command))["plan"]!;

            confirmations.Add(Assert.Single(Texts(plan["confirmations"])));
            Assert.InRange((decimal)plan["cost"]!["before"]!, 1, (decimal)plan["cost"]!["after"]! - 1);
            Assert.Empty(plan["refusals"]!.AsArray());
        }

        Assert.StartsWith("--allow slm-quorum-nightly-", Assert.Single(confirmations));
        await Lab.MustAsync($"Deploy --dry-run {confirmations.Single()}");
    }

    [Theory]
    [InlineData("--slots-per-zone 2", "")]
    [InlineData("--volume-size 2000", "volume")]
    [InlineData("--elasticsearch-version 8.17.3", "version")]
    [InlineData("--infra-options logRetentionDays=7", "retention")]
    public async Task Plan_ListsWhatCannotBeUndoneOrTakesSomethingAway(string options, string kinds)
    {
        Lab.ConfigureRecovery("71mb");

        Assert.Equal(kinds, LossKindsOf(await JsonOfAsync($"Plan {options}")));
    }

    [Fact]
    [FromNothing(slotsPerZone: 2)]
    public async Task Plan_ThatRemovesSlotsAndAUser_ListsBoth()
    {
        Lab.Copy.Write("cluster/users.yml", "ada: {read: [books]}\nbob: {read: [books]}");
        await Lab.MustAsync("Deploy");
        Lab.Copy.Write("cluster/users.yml", "ada: {read: [books]}");

        Assert.StartsWith("slot removal", LossKindsOf(await JsonOfAsync("Plan --slots-per-zone 1")));
    }

    [Fact]
    public async Task FailureKind_TellsARefusalABusyLockAndAFailureApart()
    {
        Assert.Null((await JsonOfAsync("Snapshot"))["failureKind"]);
        Assert.Equal("refused", await KindOfAsync("Destroy"));
        Assert.Equal("refused", await KindOfAsync("Deploy --vpc-cidr 10.99.0.0/16"));
        Assert.Equal("bad-input", await KindOfAsync("Restart --slot-to-restart es-z9"));
        await Lab.OnClusterAsync(async (context, _) =>
        {
            await using var hold = await context.Lock.HoldAsync(Lab.Cancellation);
            Assert.Equal("busy", await KindOfAsync("Restart"));
            return true;
        });
        Lab.BreakConfiguration();
        Assert.Equal("failed", await KindOfAsync("Deploy"));
        await Lab.StopAsync("es-a1");
        Assert.Equal("failed", await KindOfAsync("Smoke"));

        async Task<string> KindOfAsync(string command) => $"{(await JsonOfAsync(command))["failureKind"]}";
    }

    [Fact]
    public async Task Deploy_ThatIsCancelled_HasTheSlotsThatItRestarted()
    {
        Lab.ConfigureRecovery("71mb");
        var before = await Lab.TasksBySlotAsync();
        using var ctrlC = new CancellationTokenSource();
        Runner? runner = null;
        runner = new() { BeforeEachWrite = CancelAtTheSecondStop };
        LabRun? run = null;

        await runner.RunAsync(async () => run = await Lab.RunAsync("Deploy", ctrlC: ctrlC.Token));

        var json = JsonNode.Parse(File.ReadAllText(Lab.PathOf("artifacts/run.json")))!;
        var restarted = Texts(json["restartedSlots"]);
        var after = await Lab.TasksBySlotAsync();
        Assert.Equal("interrupted", $"{json["failureKind"]}");
        Assert.InRange(restarted.Length, 1, 2);
        Assert.All(restarted, slot => Assert.NotEqual(before[slot], after.GetValueOrDefault(slot)));
        Assert.Contains($"This run restarted {Words.List(restarted)} before it was interrupted.", run!.Output);

        void CancelAtTheSecondStop()
        {
            if (runner!.Writes.Count(write => write.StopsANode) == 2) ctrlC.Cancel();
        }
    }

    [Fact]
    public async Task Result_ThatCannotBePrinted_StillGetsItsFileAndItsReport()
    {
        File.Delete(Lab.PathOf("artifacts/report.html"));

        var run = await Lab.RunAsync(["Snapshot", "--json"], new() { JsonOutput = new FullDisk() });

        Assert.True(run.Succeeded && File.Exists(Lab.PathOf("artifacts/report.html")) && File.Exists(Lab.PathOf("artifacts/run.json")));
    }

    [Fact]
    public async Task Plan_ThatIsRefused_HasTheRefusalAndItsOverride()
    {
        Lab.Set("VpcCidr", "10.99.0.0/16");

        var run = await JsonOfAsync("Plan");

        Assert.False((bool)run["succeeded"]!);
        Assert.EndsWith("Deploy would be refused", $"{run["headline"]}");
        Assert.NotEmpty(Texts(run["plan"]!["refusals"]![0]!["next"]));
        Assert.Contains(Texts(run["plan"]!["confirmations"]), option => option.StartsWith("--allow ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Plan_ThatCannotSeeTheNodes_DoesNotClaimThatNoneRestarts()
    {
        await Lab.MustAsync("Plan");
        Lab.Copy.Write(".nuke/parameters.other.json", """{ "ClusterName": "other" }""");

        var ofAnother = await JsonOfAsync("Plan --since artifacts/plan.json --profile other --skip LocalUp");

        Assert.NotNull(ofAnother["plan"]);
        Assert.Null(ofAnother["plan"]!["restarts"]);
        Assert.Equal("unknown", LossKindsOf(ofAnother));
    }

    [Theory]
    [InlineData("", "a snapshot is taken before the first restart")]
    [InlineData(" --skip-rules snapshot-before-upgrade", "--skip-rules omits the snapshot")]
    public async Task Plan_OfAnUpgrade_SaysThatItIsFinal(string options, string snapshot)
    {
        var plan = await Lab.MustAsync($"Plan --elasticsearch-version 8.17.3{options}");

        Assert.Contains($"upgrade Elasticsearch 8.17.2 → 8.17.3: this cannot be rolled back; {snapshot}", plan.Output);
    }

    [Theory]
    [InlineData("Deploy")]
    [InlineData("Plan")]
    public async Task Run_ThatFailsEarly_HasItsFailureWithoutSecrets(string command)
    {
        const string secret = "open-sesame-17";
        Redaction.Shared.Add(secret);
        Lab.Copy.Write($"cluster/{secret}.yml", "a: b");

        var run = await JsonOfAsync(command);

        Assert.False((bool)run["succeeded"]!);
        Assert.Contains(Redaction.Mark, $"{run["failure"]}");
        Assert.DoesNotContain(secret, $"{run}");
    }

    [Fact]
    public async Task Run_WithoutTheOption_WritesTheFileAndPrintsNoObject()
    {
        var output = (await Lab.MustAsync("Snapshot")).Output;

        Assert.DoesNotContain("clusterName", output);
        Assert.Equal(["Snapshot"], Texts(JsonNode.Parse(File.ReadAllText(Lab.PathOf("artifacts/run.json")))!["targets"]));
    }

    [Fact]
    [FromNothing]
    [NeedsProcess("Pulumi's CLI")]
    public async Task History_OnAws_NamesTheCallersIdentity()
    {
        await Lab.MustAsync("LocalUp");
        using var aws = new Quorum.Base.Clients.Aws.AwsClients(Lab.Settings, Lab.Clock);
        var caller = await aws.Sts.GetCallerIdentityAsync(new());
        using var account = new FakeAwsAccount(Lab);
        account.UsePulumiDouble();
        await Lab.MustAsync("ProvisionInfra");

        var author = $"{(await JsonOfAsync("History"))["deployments"]![0]!["by"]}";

        Assert.Equal($"{Environment.UserName} as {caller.Arn.Split(':')[^1]}", author);
        Assert.Contains('/', author);
    }

    private static string[] Texts(JsonNode? list) => list.Deserialize<string[]>()!;

    private static string LossKindsOf(JsonNode run) =>
        string.Join(' ', run["plan"]!["losses"]!.AsArray().Select(loss => $"{loss!["kind"]}").Distinct());

    private async Task<JsonNode> JsonOfAsync(string command)
    {
        using var printed = new StringWriter();
        var run = await Lab.RunAsync([.. command.Split(' '), "--json"], new() { JsonOutput = printed });

        Assert.Equal(File.ReadAllText(Lab.PathOf("artifacts/run.json")), $"{printed}");
        var json = JsonNode.Parse($"{printed}")!;
        Assert.Equal(run.Succeeded, (bool)json["succeeded"]!);
        return json;
    }

    private sealed class FullDisk : StringWriter
    {
        public override void Write(string? value) => throw new IOException("No space left on device");
    }
}
