using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Local;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Running;
using Quorum.Features.Images;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Quorum.Pipeline.RollService;

namespace Quorum.Scenarios.Pipeline;

/// <summary>The main job from end to end: the stages against the process of the embedded AWS, over the wire.</summary>
public sealed class DeployTests : LabScenario
{
    private const string Conditions = "Conditions";

    [Fact]
    [FromNothing(slotsPerZone: 2)]
    public async Task Deploy_FromNothingThenAgainThenChanged_RollsZoneByZoneAndLosesNothing()
    {
        var first = await Lab.MustDeployAsync();
        Assert.All(
            ["LocalUp", "BuildImage", "PushToEcr", "ProvisionInfra", "RollService"],
            stage => Assert.Equal(StageResult.Changed, first[stage].Result));
        Assert.Contains(first["SmokeTestCluster"].Next, line => line == "./build.sh Curl /_cat/nodes");
        var tasks = await Lab.TasksAsync();
        Assert.Equal(6, tasks.Count);

        using var sent = new SentRequests(Lab.Settings.LocalEndpoint);
        var again = await Lab.MustDeployAsync();
        // Once for all stages, and once more to see that it is still active.
        Assert.Equal(2 * tasks.Count, sent.All.Count(call => call.Operation == "DescribeTaskDefinition"));
        Assert.All(again.Outcomes, outcome => Assert.Equal(StageResult.Unchanged, outcome.Result));
        Assert.Equal(
            "passed: execution-role, image, secrets, log-stream; not checked: kms-key, bastion", Fact(again["RollService"], Conditions));
        Assert.Equal(tasks, await Lab.TasksAsync());

        await Lab.CreateIndexAsync("kept", shards: 3);
        Lab.ConfigureRecovery("80mb");
        var changed = await Lab.MustDeployAsync();
        Assert.Equal(StageResult.Changed, changed["RollService"].Result);
        Assert.NotEqual(Fact(first["PushToEcr"], "digest"), Fact(changed["PushToEcr"], "digest"));
        Assert.All(changed.Roll!.Sets, set => Assert.Single(set.Select(slot => slot[3]).Distinct()));
        Assert.Empty(tasks.Intersect(await Lab.TasksAsync()));
        var ended = (await Lab.StoppedTasksAsync()).ToLookup(task => task.Group == "family:quorum-test-pull");
        Assert.Equal(6, ended[true].Select(task => task.ContainerInstanceArn).Distinct().Count());
        Assert.True(ended[true].Max(pull => pull.StoppedAt) <= ended[false].Min(slot => slot.StoppingAt), "a slot stopped before them");
        var proof = changed.Proof;
        Assert.NotNull(proof);
        Assert.True(proof.Proved, proof.ToString());
        Assert.Empty(proof.Red);
        Assert.Contains(proof.Seen, changed["RollService"].Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deploy_ConfigurationThatCannotStart_RollsBackOnlyTheTouchedSlotAndTheNextOneGoesOn()
    {
        var page = new Page("docs/runbooks/slot-will-not-start.md");
        var deploy = page.Take("./build.sh Deploy --profile prod");
        var before = await Lab.TasksAsync();
        var good = Lab.BreakConfiguration();

        var ended = await Lab.FailureOfAsync(deploy);

        Assert.Equal("rolled back", Lab.LastRoll.Report!.Outcome);
        Assert.Contains("no.such.setting", ended.Summary);
        Assert.All(await Lab.StoppedTasksAsync(), task => Assert.DoesNotContain("no.such.setting", $"{task.Containers[0].Reason}"));
        var after = await Lab.TasksAsync();
        var touched = Assert.Single(Lab.LastRoll.Report.Touched);
        Assert.Equal(before.Where(task => !task.Contains($":{touched} ")), after.Where(task => !task.Contains($":{touched} ")));
        Assert.Equal(Lab.Revisions(before), Lab.Revisions(after));

        File.WriteAllText(Lab.ConfigPath, good);
        Lab.ConfigureRecovery("51mb");
        await Lab.MustAsync(deploy);
        Assert.Equal(3, Lab.LastRoll.Report!.Touched.Count);
        Assert.Empty(page.NotRun);
    }

    [Fact]
    public async Task WrongDeploy_IsRolledBackToWhatRanBefore()
    {
        var page = new Page("docs/runbooks/wrong-deploy.md");
        var good = File.ReadAllText(Lab.ConfigPath);
        var before = await DigestAsync();
        Lab.ConfigureRecovery("52mb");
        await Lab.MustAsync("Deploy");
        Assert.NotEqual(before, await DigestAsync());

        var dryRun = await Lab.MustAsync(page.Take("./build.sh Rollback --dry-run --profile prod"));
        var history = await Lab.MustAsync(page.Take("./build.sh History --profile prod"));
        Assert.All([dryRun, history], run => Assert.Contains("indices.recovery.max_bytes_per_sec (added)", run.Output));

        await Lab.MustAsync(page.Take("./build.sh Rollback --profile prod"));

        Assert.Equal(before, await DigestAsync());
        File.WriteAllText(Lab.ConfigPath, good);
        Assert.Empty(page.NotRun);

        async Task<string> DigestAsync() =>
            Assert.Single((await Lab.StatusAsync()).Zones.SelectMany(zone => zone.Slots).Select(slot => slot.Digest).Distinct());
    }

    [Fact]
    [NeedsProcess("SIGKILL")]
    public async Task Deploy_AfterTheEmbeddedAwsWasKilled_FindsEverythingAgain()
    {
        await Lab.CreateIndexAsync("kept");
        var before = await Lab.TasksAsync();
        var health = await new LocalCloudProcess(Lab.Settings, Lab.Clock).FindAsync(default);
        await ProcessRun.KillAsync(health!.Pid);

        var again = await Lab.MustDeployAsync();

        Assert.Equal(StageResult.Changed, again["LocalUp"].Result);
        Assert.All(
            again.Outcomes.Where(outcome => outcome.Stage != "LocalUp"), outcome => Assert.Equal(StageResult.Unchanged, outcome.Result));
        Assert.Equal(before, await Lab.TasksAsync());
        Assert.Equal(2, await Lab.StartedCopiesAsync("kept"));
    }

    [Fact]
    public async Task Deploy_OlderVersion_IsRefusedBeforeAnythingIsBuiltOrStopped()
    {
        var before = await Lab.TasksAsync();
        string[] older = ["--elasticsearch-version", "8.16.4"];

        var refused = await Lab.TryDeployAsync(older);
        Assert.Contains("8.17.2 → 8.16.4", refused.Failure?.Summary);
        Assert.DoesNotContain(PrintedProgress.In(refused.Output), step => step.Item.StartsWith("tag", StringComparison.Ordinal));

        // Allowed by name, the image is built and pushed; the roll still gives no data path to an older version.
        var ended = await Lab.FailureOfAsync(["Deploy", .. older, "--allow-versions", "downgrade"]);
        Assert.Empty(Lab.LastRoll.Report!.Touched);
        Assert.Contains("8.16.4", ended.Summary);
        Assert.Equal(before, await Lab.TasksAsync());
    }

    [Fact]
    [FromNothing]
    public async Task Deploy_AConditionDoesNotHold_IsRefusedBeforeAnythingIsChanged()
    {
        var first = await Lab.MustDeployAsync();
        Assert.Equal("passed: account, not-root", Fact(first["ProvisionInfra"], Conditions));
        Assert.Equal("passed: account, not-root", Fact(first["PushToEcr"], Conditions));
        Assert.Equal(
            "passed: execution-role, image, log-stream; not checked: secrets, kms-key, bastion",
            Fact(first["RollService"], Conditions));

        const string wrong = "A check stopped the run. Nothing was changed yet: account: "
            + "the credentials belong to account 000000000000, but DeployAccount is 111111111111";
        foreach (var stage in (string[])["PushToEcr", "ProvisionInfra"])
        {
            var refused = await Lab.FailureOfAsync($"{stage} --deploy-account 111111111111");
            Assert.Equal(stage, refused.Stage);
            Assert.StartsWith(wrong, refused.Summary, StringComparison.Ordinal);
        }

        var tasks = await Lab.TasksAsync();
        Lab.ConfigureRecovery("60mb");
        await Lab.MustAsync("PushToEcr ProvisionInfra");
        const string key = "/quorum/quorum-test/tls/1/es-a1/key";
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ssm.DeleteParameterAsync(new DeleteParameterRequest { Name = key });

        var secret = await Lab.FailureOfAsync("RollService --skip ProvisionInfra");

        Assert.Contains($"secrets: {key} (QUORUM_TLS_KEY of es-a1) does not exist", secret.Summary, StringComparison.Ordinal);
        Assert.Contains(secret.Next, line => line.Contains("--skip-rules secrets", StringComparison.Ordinal));
        Assert.Equal(tasks, await Lab.TasksAsync());

        // Left out by name it is not asked, and that is recorded; ProvisionInfra has made the key again meanwhile, so that the roll
        // succeeds.
        var outcome = await Lab.OutcomeOfAsync("RollService --skip-rules secrets");

        Assert.Equal(StageResult.Changed, outcome.Result);
        Assert.Equal(
            "passed: execution-role, image, log-stream; not checked: kms-key, bastion; skipped on request: secrets",
            Fact(outcome, Conditions));
    }

    [Fact]
    public async Task Roll_ImageThatNoInstanceCanPull_StopsNoSlot()
    {
        var before = await Lab.TasksAsync();
        // The check before the roll would find it out as well; an image can also be gone later, or for the instances alone.
        var missing = new PushedImage($"127.0.0.1:{Lab.Settings.LocalPort}/quorum/elasticsearch", "", $"sha256:{new string('0', 64)}");
        var command = new RollServiceCommand();
        await using var runner = new CommandRunner(Lab.Settings with { SkipRules = ["image"] }, Lab.Clock, [command], new NoOutput());
        runner.Results.Images.Pushed = missing;
        var ended = await Assert.ThrowsAsync<RollEndedException>(() => runner.RunAsync(command, default));
        Assert.Contains("es-a1, es-b1, es-c1: CannotPullContainerError", ended.Message, StringComparison.Ordinal);
        Assert.Contains("./build.sh Verify", ended.Remedy.ToString(), StringComparison.Ordinal);
        Assert.Equal(before, await Lab.TasksAsync());
    }

    /// <summary>Two who deploy at once, and one that dies: with the build as a process of its own.</summary>
    [Fact]
    [NeedsProcess("SIGKILL")]
    [Trait("Weight", "10")]
    public async Task Deploy_RunnerAtWork_SecondIsRefusedByName_KilledOneIsTakenOverWhereItStood()
    {
        var page = new Page("docs/runbooks/runner-died.md");
        var deploy = page.Take("./build.sh Deploy --profile prod");
        var before = await Lab.TasksAsync();
        Lab.ConfigureRecovery("70mb");
        var client = await Lab.ClientAsync();
        IReadOnlyList<string> half = [];

        try
        {
            // The first slot does not get its copy back: yellow, and the roll waits for as long as the test needs it to.
            await client.CreateIndexAsync("in-the-way", shards: 1, replicas: 2, default);
            using var http = await Lab.HttpAsync();
            await http.GetStringAsync("_cluster/health/in-the-way?wait_for_status=green&timeout=90s");
            var noReplicas = new Dictionary<string, string> { ["index.routing.allocation.enable"] = "primaries" };
            (await http.PutAsJsonAsync("in-the-way/_settings", noReplicas)).EnsureSuccessStatusCode();
            string[] despiteTheSetting = [.. deploy, "--skip-rules", "copies-return"];
            var died = await Lab.Copy.RunWithAsync(null, despiteTheSetting, ("[in-the-way]", RefuseAndKillAsync));
            Assert.NotEqual(0, died.ExitCode);
        }
        finally
        {
            // Or every later roll of this cluster would wait as well.
            await client.DeleteIndexAsync("in-the-way", default);
        }
        await Lab.MustAsync(deploy);

        Assert.Equal("completed", Lab.LastRoll.Report!.Outcome);
        var whole = await Lab.TasksAsync();
        Assert.Single(half.Intersect(whole));
        Assert.Empty(before.Intersect(whole));
        Assert.Empty(page.NotRun);

        async Task RefuseAndKillAsync(int pid)
        {
            half = await Lab.TasksAsync();
            Assert.Equal(2, half.Intersect(before).Count());
            var refused = await Lab.TryDeployAsync();
            Assert.Contains("Deploy was blocked by another run", refused.Output, StringComparison.Ordinal);
            Assert.Contains($"process {pid}", refused.Failure?.Summary, StringComparison.Ordinal);
            Assert.Contains("is changing quorum-test", refused.Failure?.Summary, StringComparison.Ordinal);
            // It was refused only after it had applied its infrastructure, which ends with the word about security.
            Assert.DoesNotContain(PrintedProgress.In(refused.Output), step => step.Item.StartsWith("security", StringComparison.Ordinal));
            Assert.Equal(half, await Lab.TasksAsync());
            await ProcessRun.KillAsync(pid);
        }
    }

    private static string Fact(StageOutcome outcome, string name) => outcome.Facts.First(fact => fact.Key == name).Value;
}
