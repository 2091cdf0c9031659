using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Quorum.Features.Certificates;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios in which a command is interrupted, and the record of unfinished commands shows how to finish it.</summary>
internal static class InterruptedFailures
{
    private const string BadSetting = "indices.recovery.max_bytes_per_sec: 73mb";
    private const string OtherSetting = "indices.recovery.max_bytes_per_sec: 74mb";
    private const string RejoinedMessage = "rejoined and recovered";

    /// <summary>The revisions that each lab's cluster ran before its scenario began.</summary>
    private static readonly ConditionalWeakTable<Lab, string> GoodRevisions = [];

    public static readonly FailureScenario[] All =
    [
        new("rollback-interrupted", "Ctrl+C after the first slot of a Rollback", InterruptRollbackAsync)
        {
            OnRealNodes = true,
            ExpectedOutput = [@"problem: Rollback is not finished\nwhy: .* begun by", "takes over the unfinished Rollback"],
            ForbiddenOutput = [@"→ \./build\.sh Deploy"],
            FinalChecks = async lab =>
            {
                await RequireGoodRevisionsAsync(lab, "the interrupted Rollback");
                await lab.MustAsync("Rollback");
                await RequireGoodRevisionsAsync(lab, "a second Rollback");
            },
        },
        new("rollback-overtaken", "a push deploys another change over half a Rollback, and is bad too", async lab =>
        {
            await InterruptRollbackAsync(lab);
            Require(!(await lab.RunAsync("RotateSecrets")).Succeeded, "the rotation did not wait");
            lab.SetNodeSetting(OtherSetting);
            await lab.MustAsync("Deploy --dry-run");
            await lab.MustAsync("Deploy");
        })
        {
            FirstCommand = "Rollback",
            ExpectedOutput =
            [
                "Nothing was changed, because Rollback is not finished",
                "would abandon the unfinished Rollback",
                "abandons the unfinished Rollback",
            ],
            FinalChecks = lab => RequireGoodRevisionsAsync(lab, "the Rollback"),
        },
        new("rotation-overtaken", "a rotation ends when only the passwords are new, and a push deploys", async lab =>
        {
            await lab.RunAsync("RotateSecrets", interruptAt: "rotated");
            await lab.MustAsync("Deploy");
        })
        {
            ExpectedOutput = ["warning: RotateSecrets is still not finished", "problem: a rotation is not finished"],
            FinalChecks = RequireOneRotationAsync,
        },
        new("drill-died", "the runner of a drill dies while a node is paused", async lab =>
        {
            await lab.RunAsync("Drill --drill-kind pause --drill-slot es-b1 --write-probe", interruptAt: "injecting the fault");

            // Pause the node again. After Ctrl+C the drill repairs its damage, but a runner that died would not.
            await lab.InjectFaultAsync("es-b1", "pause");
            await lab.UntilAsync(status => !Lab.IsGreenAndComplete(status));
        })
        {
            ExpectedOutput = ["problem: Drill --drill-kind pause .* is not finished", "cleaned up after the interrupted drill"],
        },
        new("nothing-begun", "commands are refused, or only say what they would do", RunRefusedCommandsAsync)
        {
            ForbiddenOutput = ["is not finished", "problem:"],
        },
    ];

    private static async Task InterruptRollbackAsync(Lab lab)
    {
        GoodRevisions.AddOrUpdate(lab, await RevisionsAsync(lab));
        lab.SetNodeSetting(BadSetting);
        await lab.MustAsync("Deploy");

        var rollback = await lab.RunAsync("Rollback", interruptAt: RejoinedMessage);
        Require(!rollback.Succeeded, "the Rollback was not interrupted");
    }

    private static async Task RunRefusedCommandsAsync(Lab lab)
    {
        string[] refusedCommands =
        [
            "Destroy --confirm another-name",
            "WipeSlot --slot-to-wipe es-a1",
            "Rollback",
            "Application --application-name nobody --login-action rotate",
            "RestoreDrill --drill-index nothing",
            "RestoreData --restore-snapshot nothing",
        ];
        foreach (var command in refusedCommands)
            Require(!(await lab.RunAsync(command)).Succeeded, $"{command} was not refused");
        await lab.MustAsync("RotateSecrets --dry-run");

        // This deployment pushes the image and registers the revisions before a safety rule refuses it.
        await lab.FillAsync("single", documents: 1, replicas: 0);
        lab.SetNodeSetting(BadSetting);
        Require(!(await lab.RunAsync("Deploy")).Succeeded, "no rule blocked the deployment");
        await lab.SendAsync("DELETE", "/single");
    }

    private static async Task<string> RevisionsAsync(Lab lab) =>
        string.Join(' ', Lab.Slots(await lab.StatusAsync()).Select(slot => slot.Revision));

    private static async Task RequireGoodRevisionsAsync(Lab lab, string lastStep)
    {
        var currentRevisions = await RevisionsAsync(lab);
        GoodRevisions.TryGetValue(lab, out var goodRevisions);
        Require(
            currentRevisions == goodRevisions,
            $"after {lastStep} the slots run {currentRevisions}, and the good revisions are {goodRevisions}");
    }

    /// <summary>Checks that exactly one rotation took place. A new cluster's users end in -a, and one rotation replaces them all.</summary>
    private static async Task RequireOneRotationAsync(Lab lab)
    {
        var users = JsonNode.Parse(await lab.SendAsync("GET", "/_security/user"))!.AsObject().Select(user => user.Key);
        var quorumUsers = users.Where(user => user.StartsWith("quorum-", StringComparison.Ordinal));
        var originalUsers = quorumUsers.Where(user => user.EndsWith("-a", StringComparison.Ordinal)).ToList();
        Require(originalUsers is [], $"these users are still there: {string.Join(", ", originalUsers)}");

        var state = await lab.OnClusterAsync(cluster => cluster.Secrets.Material.StateAsync(lab.Cancellation));
        Require(state is { Step: null, Certificates: 2 }, $"the rotation ended as {state}");
    }
}
