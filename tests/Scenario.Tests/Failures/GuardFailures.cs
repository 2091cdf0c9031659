using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Scenarios.Base.Cluster;
using Quorum.Scenarios.Features.History;
using Quorum.Scenarios.Features.Secrets;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios in which a safety check must stop a deployment.</summary>
internal static class GuardFailures
{
    private const string PinSetting = "index.routing.allocation.require._name";
    private const string ChangedSetting = "indices.recovery.max_bytes_per_sec: 74mb";

    public static readonly FailureScenario[] All =
    [
        new("clone-behind", "a slot is stopped, and the clone on call is a commit behind", StaleClone.SetUpAsync)
        {
            ExpectedOutput = ["problem: es-b1 stopped", "StartSlots +Changed"],
            FinalChecks = StaleClone.RemoveWithConsentAsync,
        },
        new("runner-suspended", "a runner wakes beside a second one", SuspendedRunner.ResumeDuringAnotherRunAsync)
        {
            WhyNeedsProcess = "a thread that stands still",
            OnRealNodes = true,
        },
        new("password-and-flag-lost", "elastic-password and bootstrapped are deleted", async lab =>
        {
            await ParameterLosses.DeleteAsync(lab, $"{lab.Settings.ParameterPath}/elastic-password");
            await ParameterLosses.DeleteAsync(lab, $"{lab.Settings.ParameterPath}/bootstrapped");
            foreach (var command in (string[])["RefreshInstances", "RotateSecrets"])
                Require(!(await lab.RunAsync(command)).Succeeded, $"{command} would stop a slot that cannot start");

            lab.SetNodeSetting(ChangedSetting);
        })
        {
            OnRealNodes = true,
            FirstCommand = "Deploy",
            ExpectedOutput = ["bootstrapped: restored from the cluster's UUID", "3 slots rolled"],
            ForbiddenOutput = ["somebody", "there is no data yet", "first deployment"],
            FinalChecks = lab => ParameterLosses.RequireHealthyAsync(lab, "in the end"),
        },
        new("each-parameter-lost", "each SSM parameter is deleted in turn", ParameterLosses.RunEachAsync)
        {
            IsSlow = true,
            Parameters =
            [
                ("Kibana", "true"), ("ElasticsearchVersion", "9.5.3"), ("AllowVersions", "time-series-divergence-9.5"),
            ],
            ForbiddenOutput = ["The cluster refuses the password", "there is no data yet"],
        },
        new("pinned-index", "an index is pinned to one node for a shrink, and somebody deploys", PinAndDeployAsync)
        {
            ManualSteps = [(PinSetting, lab => PinAsync(lab, "null"))],
            FirstCommand = "Deploy",
            ExpectedOutput = [$"halted: some shard copies of books .*{PinSetting}=es-a1", "--skip-rules copies-return", "3 slots rolled"],
        },
        new("pinned-in-a-roll", "a roll was interrupted, and a pinned index keeps copies away", PinInARollAsync)
        {
            ManualSteps = [(PinSetting, lab => PinAsync(lab, "null"))],
            ExpectedOutput = [$"problem: .*books.*\nwhy: .*{PinSetting}=es-a1"],
        },
        new("start-beside-lost-shard", "Deploy starts a stopped slot while a shard is lost", StartWithLostShardAsync)
        {
            ExpectedOutput = [@"shard \[notes\]\[\d\] is lost", "RestoreData"],
            ExpectedDocuments = [(Lab.Books, Lab.BookCount), ("notes", Lab.BookCount)],
        },
    ];

    private static Task<string> PinAsync(Lab lab, string json) =>
        lab.SendAsync("PUT", $"/{Lab.Books}/_settings", $$"""{"{{PinSetting}}":{{json}}}""");

    private static async Task PinToOneNodeAsync(Lab lab)
    {
        await PinAsync(lab, "\"es-a1\"");
        await lab.UntilAsync(async () =>
        {
            var copies = await (await lab.ClientAsync()).ShardsAsync(lab.Cancellation);
            var copiesOnNode = copies.Count(copy => copy is { Index: Lab.Books, NodeName: "es-a1", Serves: true });
            return copiesOnNode == Lab.ShardCount;
        });
    }

    private static async Task PinAndDeployAsync(Lab lab)
    {
        await PinToOneNodeAsync(lab);
        lab.SetNodeSetting(ChangedSetting);

        var refused = await lab.RunAsync("Deploy", interruptAt: "stop es-");
        Require(!refused.Output.Contains("stop es-", StringComparison.Ordinal), "a slot was stopped");
    }

    private static async Task PinInARollAsync(Lab lab)
    {
        await PinToOneNodeAsync(lab);
        lab.SetNodeSetting(ChangedSetting);
        await lab.RunAsync("Deploy --skip-rules copies-return", interruptAt: "has an unassigned copy");

        var resumed = await lab.RunAsync("Deploy");
        Require(resumed.Output.Contains("halted: some shard copies of books", StringComparison.Ordinal), "the roll did not halt");
    }

    private static async Task StartWithLostShardAsync(Lab lab)
    {
        await lab.FillAsync("notes", Lab.BookCount, replicas: 0);
        await lab.MustAsync("Snapshot");
        await lab.LoseVolumesAsync("es-a1");
        await lab.UntilShardsSettleAsync();
        await lab.UntilAsync(status => status is { Health: HealthStatus.Red, Problem.Name: "shards-lost" });
        await lab.StopAsync("es-b1");

        // Cancel the roll if it waits for the lost shard, so that the scenario fails instead of hanging.
        using var ctrlC = new CancellationTokenSource(TimeSpan.FromMinutes(3), lab.Clock.Timers());
        var deploy = await lab.RunAsync("Deploy", ctrlC: ctrlC.Token);
        Require(!deploy.Succeeded && !ctrlC.IsCancellationRequested, "Deploy waited for the lost shard");

        var status = await lab.StatusAsync();
        Require(Lab.Slots(status).All(slot => slot.InCluster), "Deploy did not start the slot");
        Require(!status.IsBeingChanged, "Deploy kept the lock");
    }
}
