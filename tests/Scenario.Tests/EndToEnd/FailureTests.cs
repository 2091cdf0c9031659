using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text;
using Quorum.Base.Clients.Aws;
using Quorum.Features.Images.Content;
using Quorum.Operations.Roll.Proof;
using Quorum.Rollout.Observing;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Rolls that cannot go well, and faults from outside while a roll is running.</summary>
internal static class FailureTests
{
    private static readonly TimeSpan EcsDetectionDelay = TimeSpan.FromSeconds(10);

    /// <summary>The steps of a roll, in order, each with words that only its progress line contains.</summary>
    private static readonly (string Step, string ProgressText)[] Steps =
    [
        ("prepare", "keep the shard copies on"),
        ("stop", "stop es-"),
        ("start", "start es-"),
        ("join", " to join"),
        ("recover", "let shards move again"),
        ("close", "rejoined and recovered"),
    ];

    public static readonly IReadOnlyList<EndToEndTest> All =
    [
        new("config-cannot-start", "a configuration that cannot start is rolled back by itself, only the touched slot",
            ConfigCannotStartAsync),
        new("kill-node-each-step",
            "kill -9 of a node in another zone at each kind of step: the roll waits or halts, nothing is lost, it tells what was down",
            KillNodeEachStepAsync),
        new("other-node-id", "a slot that comes back without its data halts the roll; the next Deploy gives it back to it",
            ChangedNodeIdAsync),
        new("ecs-alone", "two of three voters cut off after a roll: Rollback --ecs-alone brings the cluster back", EcsAloneAsync),
        new("no-answer", "no elected master, then no node at all: Deploy says so at once and brings the cluster back",
            UnreachableClusterAsync),
        new("kill-runner", "kill -9 of the runner in mid-roll: the rerun converges, no good slot is restarted twice", KillRunnerAsync),
        new("kill-localcloud", "kill -9 of the embedded AWS in mid-roll: the rerun converges, no good slot is restarted twice",
            KillCloudAsync),
        // Last on its cluster: it leaves a slot down.
        new("version-cannot-start", "a version that cannot start halts the roll with its ways out; the cluster serves",
            VersionCannotStartAsync),
    ];

    private static async Task<EndToEndResult> ConfigCannotStartAsync(Lab lab)
    {
        var before = await lab.TasksBySlotAsync();
        lab.BreakConfiguration();
        try
        {
            var run = await lab.TryDeployAsync();
            Require(
                run is { Failure: not null, Roll.Outcome: "rolled back" },
                $"it ended otherwise: {run.Failure?.Summary ?? "well"}");
            Require(
                run.Failure!.Summary.Contains("[no.such.setting]", StringComparison.Ordinal), $"no cause is told: {run.Failure.Summary}");
            var after = await lab.TasksBySlotAsync();
            var touched = before.Keys.Where(slot => after.GetValueOrDefault(slot) != before[slot]).ToList();
            Require(touched.Count == 1, $"{touched.Count} slots were touched: {string.Join(", ", touched)}");
            Require(RevisionOf(before[touched[0]]) == RevisionOf(after[touched[0]]), "the touched slot does not run its earlier revision");
            return new($"rolled back: {touched[0]} alone; {run.Failure!.Summary.Split('\n')[0]}", Seconds: run.Roll!.Seconds);
        }
        finally
        {
            lab.RemoveNodeSetting("no.such.setting");
        }
    }

    private static async Task<EndToEndResult> VersionCannotStartAsync(Lab lab)
    {
        var halted = await HaltAtABrokenVersionAsync(lab);
        var wayOut = string.Join('\n', halted.Failure!.Next);
        Require(wayOut.Length > 0, "it names no next step");
        var health = await (await lab.ClientAsync()).HealthAsync(lab.Cancellation);
        var cluster = $"the cluster is {health.Status} with {health.NumberOfNodes} nodes";
        Require(health is { NumberOfNodes: 5, Status: not HealthStatus.Red }, cluster);
        return new($"halted at {halted.Roll!.Touched[0]}, {cluster}; next step: {wayOut}", Seconds: halted.Roll.Seconds);
    }

    internal static async Task<DeployRun> HaltAtABrokenVersionAsync(Lab lab)
    {
        const string broken = TestImages.BrokenVersion, image = TestImages.Broken;
        var workingImage = await TestImages.OfVersionAsync(Lab.DefaultVersion, lab.Cancellation);
        await TestImages.MakeBrokenAsync(workingImage, image, lab.Cancellation);
        try
        {
            var run = await lab.TryDeployAsync(["--elasticsearch-version", broken, "--base-image", image]);
            Require(run is { Failure: not null, Roll.Outcome: "halted" }, $"it ended otherwise: {run.Failure?.Summary ?? "well"}");
            Require(run.Roll!.Touched.Count == 1, $"it touched {string.Join(", ", run.Roll.Touched)}");
            return run;
        }
        finally
        {
            await TestImages.RemoveAsync(image);
        }
    }

    // A step gets no kill while the previously killed node is still recovering. The number of kills in one roll therefore depends on the
    // machine's speed, and the test rolls again until each kind of step has had one.
    private static async Task<EndToEndResult> KillNodeEachStepAsync(Lab lab)
    {
        var killedSlotByStep = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        var rolls = new List<DeployRun>();
        while (Steps.Select(each => each.Step).Except(killedSlotByStep.Keys).ToList() is [_, ..] remaining)
        {
            lab.SetNodeSetting($"indices.recovery.max_concurrent_file_chunks: {3 + rolls.Count}");
            rolls.Add(await RollWithKillsAsync(lab, killedSlotByStep));
            Require(remaining.Any(killedSlotByStep.ContainsKey), $"a whole roll had none of these steps: {string.Join(", ", remaining)}");
        }

        var kills = string.Join(", ", killedSlotByStep.Select(pair => $"{pair.Key}: {pair.Value}"));
        var proofs = rolls.Select(run => run.Proof).OfType<ProofResult>().ToList();
        Require(proofs is not [], "no roll had a write proof");

        var writes = proofs.Sum(proof => proof.Acknowledged);
        var summary = $"{killedSlotByStep.Count} kinds of steps struck in {rolls.Count} rolls ({kills}); none of {writes} writes was lost";
        return new(summary, Seconds: rolls.Sum(run => run.Roll?.Seconds));
    }

    /// <summary>Deploys, and kills a node at the kinds of step that have had no kill yet.</summary>
    private static async Task<DeployRun> RollWithKillsAsync(Lab lab, ConcurrentDictionary<string, string> killedSlotByStep)
    {
        var kills = new List<Task>();
        var run = await lab.TryDeployAsync(hooks: PrintedProgress.Watch(step =>
        {
            var kind = Steps.FirstOrDefault(each => step.State.Contains(each.ProgressText, StringComparison.Ordinal)).Step;
            if (
                kind is null
                || !step.Item.StartsWith("es-", StringComparison.Ordinal)
                || killedSlotByStep.ContainsKey(kind)
                || kills.Any(kill => !kill.IsCompleted))
                return;
            // A data node in the next zone: the step's own zone is down already, and the voters are what the other rules are for.
            var other = $"es-{(char)('a' + (step.Item[3] - 'a' + 1) % 3)}2";
            killedSlotByStep[kind] = other;
            kills.Add(KillNodeAsync(kind, other));
        }));
        await Task.WhenAll(kills);
        if (run.Failure is not null)
        {
            // Halted is an honest end; run again it must go on.
            run = await lab.MustDeployAsync();
        }
        if (run.Proof is { } proof)
        {
            Require(proof.Proved, $"{proof}");
            var summary = run.Outcomes.Single(outcome => outcome.Stage == "RollService").Summary;
            Require(summary.Contains(proof.Seen, StringComparison.Ordinal), $"the result does not tell what was seen: {summary}");
        }
        return run;

        async Task KillNodeAsync(string kind, string slot)
        {
            using var http = new LocalAccessKey(lab.Settings.LocalKeyFile).Client();
            using var answer = await http.PostAsync($"{lab.Settings.LocalEndpoint}/_quorum/nodes/{slot}/kill", null);

            // The node is down anyway, so the next step of this kind is struck.
            if (answer.StatusCode == HttpStatusCode.Conflict)
            {
                killedSlotByStep.TryRemove(kind, out _);
                return;
            }

            answer.EnsureSuccessStatusCode();
            await lab.Clock.Delay(EcsDetectionDelay, lab.Cancellation);
            await lab.UntilAsync(() => HasAHealthyTaskAsync(lab, slot));
        }
    }

    /// <summary>ECS forgets a slot's failed tasks when one is healthy. A roll takes two of them for a revision that cannot start.</summary>
    private static async Task<bool> HasAHealthyTaskAsync(Lab lab, string slot)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var reader = new EcsClusterReader(aws.Ecs, lab.Settings.EcsClusterName);
        var tasks = await reader.TasksAsync([Amazon.ECS.DesiredStatus.RUNNING], lab.Cancellation);
        return tasks.Any(task => task.Group == $"service:{slot}" && task.HealthStatus?.Value == "HEALTHY");
    }

    private static async Task<EndToEndResult> ChangedNodeIdAsync(Lab lab)
    {
        // The entry point itself refuses a path that somebody configured, so it is the one that errs.
        const string entryPoint = EntryPointFiles.Script, correctPath = "path.data=$data\"", wrongPath = "path.data=$data/elsewhere\"";
        var before = await RollTests.NodeIdsAsync(lab);
        var copy = Path.Combine(lab.Settings.ImageFolder, entryPoint);
        var script = Encoding.UTF8.GetString(EntryPointFiles.Read(entryPoint));
        Assert.Contains(correctPath, script);
        File.WriteAllText(copy, script.Replace(correctPath, wrongPath));
        DeployRun halted;
        try
        {
            halted = await lab.TryDeployAsync();
        }
        finally
        {
            File.Delete(copy);
        }
        Require(
            halted is { Failure: not null, Roll: { Outcome: "halted", Touched.Count: 1 } },
            $"it ended otherwise: {halted.Failure?.Summary ?? "well"}");
        var after = await RollTests.NodeIdsAsync(lab);
        Require(before.Except(after).Count() == 1, "not one slot alone has another node id");
        await lab.MustDeployAsync();
        Require(before.SetEquals(await RollTests.NodeIdsAsync(lab)), "a slot is still beside its data");
        return new(halted.Failure!.Summary.Split('\n')[0], Seconds: halted.Roll!.Seconds);
    }

    private static async Task<EndToEndResult> EcsAloneAsync(Lab lab)
    {
        var originalConfig = await File.ReadAllTextAsync(lab.ConfigPath);
        lab.ConfigureRecovery("60mb");
        var before = await lab.TasksBySlotAsync();
        await lab.MustDeployAsync();
        var healTasks = new ConcurrentDictionary<string, Task>(StringComparer.Ordinal);
        string[] voters = ["es-b1", "es-c1"];
        foreach (var slot in voters) await lab.InjectFaultAsync(slot, "cut");
        // What is wrong with them ends with their tasks.
        var healOnRestart = PrintedProgress.Watch(step =>
        {
            if (!step.State.StartsWith("start ", StringComparison.Ordinal)) return;
            foreach (var slot in voters.Where(slot => step.State.Contains(slot, StringComparison.Ordinal)))
                healTasks.GetOrAdd(slot, _ => lab.InjectFaultAsync(slot, "heal"));
        });
        await lab.OutcomeOfAsync(["Rollback", "--ecs-alone"], healOnRestart);
        var report = lab.LastRoll.Report!;
        await Task.WhenAll(healTasks.Values);
        Require(healTasks.Count == voters.Length, "a slot that was cut off was not restarted");
        var after = await lab.TasksBySlotAsync();
        Require(before.All(slot => RevisionOf(after[slot.Key]) == RevisionOf(slot.Value)), "a slot does not run its earlier revision");

        // The next test shares the cluster, and could deploy nothing beside the rejected change.
        await File.WriteAllTextAsync(lab.ConfigPath, originalConfig);
        return new(string.Join(" → ", report.Sets.Select(set => string.Join(" ", set))), Seconds: report.Seconds);
    }

    private static async Task<EndToEndResult> UnreachableClusterAsync(Lab lab)
    {
        var slots = (await lab.TasksBySlotAsync()).Keys.Order(StringComparer.Ordinal).ToList();
        var messages = new List<string>();
        foreach (var (stopped, reason) in new[] { (["es-b1", "es-c1"], "there is no elected master"), (slots, "no") })
        {
            await lab.StopAsync([.. stopped]);
            var output = (await lab.MustDeployAsync()).Output;
            // Before the roll, or at its first look when the master left only then.
            messages.Add(output.Split('\n').FirstOrDefault(line =>
                line.Contains($"does not respond: {reason}", StringComparison.Ordinal)
                || line.Contains($"cannot be read: {reason}", StringComparison.Ordinal))
                ?? throw new GuaranteeViolatedException($"it did not say so: {output}"));
        }
        Require((await lab.TasksBySlotAsync()).Count == slots.Count, "a slot runs no task");
        return new(string.Join("; ", messages));
    }

    private static async Task<EndToEndResult> KillRunnerAsync(Lab lab)
    {
        lab.ConfigureRecovery("70mb");
        var before = await lab.TasksBySlotAsync();
        var midRollStep = await MidRollStepAsync(lab);
        var killed = await ProcessRun.RunAsync(lab.DeployStartInfo(), (midRollStep, ProcessRun.KillAsync));
        Require(killed.Output.Contains(midRollStep), $"the runner ended before the step '{midRollStep}': {killed.All}");
        return await RerunAsync(lab, before, await lab.TasksBySlotAsync());
    }

    private static async Task<EndToEndResult> KillCloudAsync(Lab lab)
    {
        lab.ConfigureRecovery("75mb");
        var before = await lab.TasksBySlotAsync();
        var pid = lab.Copy.CloudPid!.Value;
        var midRollStep = await MidRollStepAsync(lab);
        IReadOnlyDictionary<string, string>? midRollTasks = null;
        using var cloudKilled = new CancellationTokenSource();
        var killCloudMidRoll = PrintedProgress.Watch(step =>
        {
            if (midRollTasks is not null || !step.State.StartsWith(midRollStep, StringComparison.Ordinal)) return;
            midRollTasks = lab.TasksBySlotAsync().GetAwaiter().GetResult();
            using var process = Process.GetProcessById(pid);
            process.Kill();
            process.WaitForExit();
            cloudKilled.Cancel();
        });
        await lab.TryDeployAsync(hooks: killCloudMidRoll with { CtrlC = cloudKilled.Token });
        Require(midRollTasks is not null, $"the roll never came to the step '{midRollStep}'");
        return await RerunAsync(lab, before, midRollTasks!);
    }

    /// <summary>Returns a step that comes after the canary, which is in the master's zone.</summary>
    private static async Task<string> MidRollStepAsync(Lab lab)
    {
        var client = await lab.ClientAsync();
        var master = await client.MasterAsync(lab.Cancellation);
        return master?.StartsWith("es-b", StringComparison.Ordinal) == true ? "start es-c" : "start es-b";
    }

    /// <param name="midRollTasks">What ran when the first run ended.</param>
    private static async Task<EndToEndResult> RerunAsync(
        Lab lab, IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> midRollTasks)
    {
        var run = await lab.MustDeployAsync();
        var after = await lab.TasksBySlotAsync();
        Require(after.Count == before.Count, "a slot runs no task");
        Require(before.Keys.All(slot => RevisionOf(after[slot]) != RevisionOf(before[slot])), "a slot runs its old revision");
        var canary = run.Roll!.Sets[0][0];
        Require(midRollTasks[canary] == after[canary], $"{canary} was good already and was restarted again");
        Require(run.Roll.Sets.Sum(set => set.Count) == before.Count, $"it does not tell the whole roll: {RollTests.FormatSets(run)}");
        return new($"both runs: {RollTests.FormatSets(run)}; every slot on its new revision", run.Proof, run.Roll.Seconds);
    }

    private static string RevisionOf(string task) => task[(task.LastIndexOf('/') + 1)..];
}
