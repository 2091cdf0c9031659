using Quorum.Rollout;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios in which a deployment goes wrong.</summary>
internal static class DeployFailures
{
    private const string ChangedSetting = "indices.recovery.max_bytes_per_sec: 71mb";

    public static readonly FailureScenario[] All =
    [
        new("wrong-deploy", "a deployment succeeded, and applications can no longer begin an index", async lab =>
        {
            lab.SetNodeSetting("action.auto_create_index: false");
            await lab.MustAsync("Deploy");
        })
        {
            Runbook = "wrong-deploy",
            FirstCommand = "Rollback",
            ExpectedOutput = ["Rollback +Changed", "revert or correct the change in the repository"],
        },
        new("runner-died", "a runner dies while a slot is stopped, and its lock stays", KillRunnerAsync)
        {
            Runbook = "runner-died",
            ManualSteps = [("wait", lab => lab.Clock.Delay(new LockPolicy().Expiry, lab.Cancellation))],
            ExpectedOutput = ["problem: a change is under way\nwhy: .*the latest unfinished command is Deploy", "also: es-a1 stopped"],
        },
        new("roll-cancelled", "Ctrl+C interrupts a roll halfway", lab =>
        {
            lab.SetNodeSetting(ChangedSetting);
            return lab.RunAsync("Deploy", interruptAt: "rejoined and recovered");
        })
        {
            ExpectedOutput = ["cancelled between two steps|The command was interrupted", "problem: .*(stopped|not finished)"],
        },
        new("stuck-roll", "an index wants more copies than there are nodes, so a roll waits for green", async lab =>
        {
            await SetReplicasAsync(lab, 3);
            lab.SetNodeSetting(ChangedSetting);
            await lab.RunAsync("Deploy", interruptAt: "waiting because of rule green");
            await lab.SendAsync("GET", "/_cluster/health?wait_for_no_initializing_shards=true&timeout=60s");
        })
        {
            Runbook = "stuck-roll",
            ExpectedOutput = [@"problem: copies of books\[\d\] are unassigned"],
            FinalChecks = lab => lab.MustAsync("Deploy"),
        },
        new("version-fails", "the first slot does not start with a new version", lab =>
        {
            lab.Set("ElasticsearchVersion", "8.17.3");
            lab.SetNodeSetting("no.such.setting: true");
            return lab.RunAsync("Deploy");
        })
        {
            Runbook = "failed-upgrade",
            ManualSteps = [("correct the cause", lab => Task.Run(() => lab.RemoveNodeSetting("no.such.setting")))],
            ExpectedOutput = [@"problem: es-\w+ does not start\nwhy: .*no\.such\.setting"],
        },
        new("lost-state", "the embedded AWS's journal is damaged", async lab =>
        {
            await lab.MustAsync("LocalDown");
            File.AppendAllText(Path.Combine(lab.Settings.LocalFolder, "state", "journal"), "{\n{\n");
        })
        {
            Runbook = "lost-state",
            ExpectedOutput = ["journal is damaged"],
        },
    ];

    private static Task KillRunnerAsync(Lab lab)
    {
        lab.SetNodeSetting(ChangedSetting);
        var runner = new Runner();
        return runner.RunAsync(() => lab.RunAsync(["Deploy"], new() { OnOutput = KillOnceASlotIsDown }));

        void KillOnceASlotIsDown(string printed)
        {
            if (printed.Contains("start es-a1", StringComparison.Ordinal)) runner.Kill();
        }
    }

    private static Task<string> SetReplicasAsync(Lab lab, int replicas) =>
        lab.SendAsync("PUT", $"/{Lab.Books}/_settings", $$"""{"index.number_of_replicas":{{replicas}}}""");
}
