using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Operations.Roll.Proof;
using Quorum.Rollout;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Rolls that must go well, one after the other on the same cluster.</summary>
internal static class RollTests
{
    private const double MaxWriteGapSeconds = 5;

    public static readonly IReadOnlyList<EndToEndTest> SixNodes =
    [
        new("first-deployment", "six nodes in three zones form one cluster; a second Deploy changes nothing", FirstDeployAsync),
        new("config-roll",
            "a configuration change is rolled: nothing lost, never red, one zone at a time, write gap < 5 s; path.data in it moves no node",
            ConfigRollAsync),
    ];

    public static readonly IReadOnlyList<EndToEndTest> UpgradeWithin8 =
    [
        new("first-deployment-8.16", "six nodes of 8.16.6 form one cluster", FirstDeployAsync),
        new("upgrade-8.16-8.17", "8.16.6 → 8.17.2 is rolled: nothing lost, never red, one zone at a time", UpgradeTest("8.17.2")),
        new("refuse-downgrade", "8.17.2 → 8.16.6 is refused before anything changes", RefusedVersionTest("8.16.6"))
        {
            Prerequisite = "upgrade-8.16-8.17",
        },
    ];

    public static readonly IReadOnlyList<EndToEndTest> UpgradeFrom7 =
    [
        new("first-deployment-7.17", "six nodes of 7.17.29 form one cluster", FirstDeployAsync),
        new("refuse-7.17-9", "7.17.29 → 9.x is refused before anything changes", RefusedVersionTest("9.0.0")),
        new("upgrade-7.17-8.17", "7.17.29 → 8.17.2 is rolled by the allocation setting, the elected master last", MajorUpgradeAsync),
    ];

    /// <summary>The quickest way to learn whether an engine can build, push and run the image.</summary>
    public static readonly EndToEndTest SmallDeploy =
        new("small-deploy", "a changed Deploy of three nodes builds, pushes and rolls a new image", SmallDeployAsync);

    /// <summary>Whether the loop takes the security index away is a matter of luck, unless the index has one copy.</summary>
    public static readonly EndToEndTest NaiveLoopWithoutSecurityIndex = new(
        "careless-without-logins", "the careless loop and its proof go on while the security index is away", RunNaiveLoopAsync);

    private static async Task<EndToEndResult> RunNaiveLoopAsync(Lab lab)
    {
        await lab.RemoveSecurityReplicaAsync();
        var restarts = await ScriptedRoll.RunWithoutWaitingAsync(lab);
        await lab.UntilAsync(Lab.IsGreenAndComplete);
        await lab.SendAsync("PUT", "/_security/settings", """{"security":{"index.auto_expand_replicas":"0-1"}}""");
        await lab.UntilAsync(Lab.IsGreenAndComplete);
        Require(restarts.Proof.RedMoments is not [], "the cluster was never red, so the security index was never away");
        return new(restarts.Proof.Seen, restarts.Proof, restarts.Seconds);
    }

    private static async Task<EndToEndResult> SmallDeployAsync(Lab lab)
    {
        var before = await lab.TasksBySlotAsync();
        lab.ConfigureRecovery("80mb");
        var changedDeploy = await lab.MustDeployAsync();
        Require(!before.Intersect(await lab.TasksBySlotAsync()).Any(), "the changed Deploy left a task as it was");
        var push = changedDeploy.Outcomes.Single(outcome => outcome.Stage == "PushToEcr");
        return new($"{push.Summary}; {FormatSets(changedDeploy)}", RequireProof(changedDeploy));
    }

    internal static async Task<EndToEndResult> FirstDeployAsync(Lab lab)
    {
        var version = lab.Settings.ElasticsearchVersion;
        var first = await lab.MustDeployAsync();
        var tasks = await lab.TasksBySlotAsync();
        var secondDeploy = await lab.MustDeployAsync();
        Require(secondDeploy.Outcomes.All(outcome => outcome.Result == StageResult.Unchanged), "the second Deploy changed something");
        Require(AreSameTasks(tasks, await lab.TasksBySlotAsync()), "the second Deploy restarted a task");
        var client = await lab.ClientAsync();
        await client.CreateIndexAsync("kept", shards: 3, replicas: 1, lab.Cancellation);
        await client.WaitAsync("wait_for_status=green", TimeSpan.FromMinutes(2), lab.Cancellation);
        var smokeSummary = secondDeploy.Outcomes[^1].Summary;
        return new($"{tasks.Count} nodes of {version}; again: nothing changed; {smokeSummary}", Seconds: first.Roll!.Seconds);
    }

    private static async Task<EndToEndResult> ConfigRollAsync(Lab lab)
    {
        lab.ConfigureRecovery("80mb");
        lab.SetNodeSetting("path.data: /tmp/elsewhere");
        var before = await NodeIdsAsync(lab);
        var run = await lab.MustDeployAsync();
        lab.RemoveNodeSetting("path.data");
        Require(before.SetEquals(await NodeIdsAsync(lab)), "a node came back beside its volume");
        var proof = RequireProof(run);
        Require(proof.LongestWriteGap.TotalSeconds < MaxWriteGapSeconds, $"the longest write gap was {proof.WorstWrite}");
        // From the first set on: the scripts' write proof, too, has begun when their time does.
        var firstSetAt = run.Roll!.Steps.First(step => step.Kind == nameof(DecisionKind.OpenSet)).At;
        return new(FormatSets(run), proof, (run.Roll.Steps[^1].At - firstSetAt).TotalSeconds);
    }

    internal static async Task<HashSet<string>> NodeIdsAsync(Lab lab) =>
        [.. (await (await lab.ClientAsync()).NodesAsync(lab.Cancellation)).Select(node => $"{node.Name} {node.Id}")];

    internal static Func<Lab, Task<EndToEndResult>> UpgradeTest(string version) =>
        async lab =>
        {
            lab.Set("ElasticsearchVersion", version);
            var run = await lab.MustDeployAsync();
            var nodes = await (await lab.ClientAsync()).NodesAsync(lab.Cancellation);
            Require(
                nodes.All(node => node.Version == version),
                $"nodes run {string.Join(", ", nodes.Select(node => node.Version).Distinct())}");
            return new($"{nodes.Count} nodes of {version}; {FormatSets(run)}", RequireProof(run), run.Roll!.Seconds);
        };

    private static async Task<EndToEndResult> MajorUpgradeAsync(Lab lab)
    {
        var master = (await (await lab.ClientAsync()).MasterAsync(lab.Cancellation))!;
        var result = await UpgradeTest("8.17.2")(lab);
        Require(result.Saw.EndsWith(master, StringComparison.Ordinal), $"{master} was the master and not the last: {result.Saw}");
        return result;
    }

    internal static Func<Lab, Task<EndToEndResult>> RefusedVersionTest(string version) =>
        async lab =>
        {
            var before = await lab.TasksBySlotAsync();
            // Nobody has an image of the version: the refusal must not be about that.
            var wanted = lab.Settings with { ElasticsearchVersion = version, BaseImage = QuorumSettings.OfficialImages + version };
            var hasTemporaryTag = lab.IsReal && await TestImages.LendAsync(lab.Settings.BaseImages, wanted.BaseImages, lab.Cancellation);
            DeployRun run;
            try
            {
                run = await lab.TryDeployAsync(["--elasticsearch-version", version, "--base-image", wanted.BaseImage]);
            }
            finally
            {
                if (hasTemporaryTag) await TestImages.RemoveAsync(wanted.BaseImages[^1]);
            }
            Require(
                run.Failure?.Summary.Contains($"→ {version}", StringComparison.Ordinal) == true,
                $"it was not refused for its version: {run.Failure?.Summary ?? "it was not refused at all"}");
            Require(AreSameTasks(before, await lab.TasksBySlotAsync()), "a task was restarted");
            Require(run.Failure!.Stage is "LocalUp" or "BuildImage", "an image was built");
            return new(run.Failure.Summary.Split('\n')[0]);
        };

    internal static ProofResult RequireProof(DeployRun run)
    {
        var proof = run.Proof ?? throw new GuaranteeViolatedException("the roll had no write proof");
        Require(proof.Proved, $"{proof}");
        Require(proof.Red.Count == 0 && proof.RedMoments.Count == 0, $"red: {string.Join("; ", proof.RedMoments)}");
        Require(proof.MostZonesDown <= 1, $"{proof.MostZonesDown} zones missed a node at once");
        Require(proof.Views > 0, "no node was asked for what it knows");
        return proof;
    }

    internal static string FormatSets(DeployRun run) => string.Join(" → ", run.Roll!.Sets.Select(set => string.Join(" ", set)));

    internal static bool AreSameTasks(IReadOnlyDictionary<string, string> a, IReadOnlyDictionary<string, string> b) =>
        a.Count == b.Count && a.All(pair => b.GetValueOrDefault(pair.Key) == pair.Value);
}
