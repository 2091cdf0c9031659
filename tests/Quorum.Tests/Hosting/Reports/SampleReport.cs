using Quorum.Base.Running;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reporting;
using Quorum.Tests.Pipeline.SmokeTestCluster;

namespace Quorum.Tests.Hosting.Reports;

/// <summary>A run with some of everything, for the reports.</summary>
internal static class SampleReport
{
    private static readonly DateTimeOffset Start = Healthy.Now;

    internal static RunReport Of(bool failed = false, int slotsPerZone = 2) => new()
    {
        ClusterName = "quorum-local",
        Profile = "local",
        At = Start,
        Stages =
        [
            Took(14, StageOutcome.Changed("BuildImage", "built 4 layers", ("tag", "c0ffee"), ("digest", "sha256:1111"))),
            Took(3.2, StageOutcome.Changed("PushToEcr", "2 layers pushed, 2 there already")),
            Took(5, StageOutcome.Unchanged("ProvisionInfra", "93 resources as they should be")),
            Took(184, !failed
                ? StageOutcome.Changed("RollService", "6 slots in 4 sets")
                : StageOutcome.Changed("RollService", "halted: es-b1 did not come back within 10 m") with
                {
                    Result = StageResult.Failed,
                    Next = "./build.sh Status\n./build.sh Rollback",
                }),
            Took(2, StageOutcome.Unchanged("SmokeTestCluster", "20 checks passed")) with { Next = "curl http://127.64.1.11:9200/" },
        ],
        Roll = Roll(failed, slotsPerZone),
        Proof = new(Start, At(180), 3412, 2, 5, 3301) { Copies = 4, Gaps = [new("writer 1", At(101), At(102.5))] },
        Smoke = new("quorum-local", At(184), TimeSpan.FromSeconds(2), 2,
        [
            new("one-cluster-uuid", Verdict.Pass, "6 nodes say 5SGgttidWdDP7fcJXTHjNg", "", 1),
            new("health-green", Verdict.Pass, "green, 12 copies active", "", 2, "yellow: 1 unassigned, 0 initializing"),
            new("disk-below-low-watermark", Verdict.Fail, "es-c1 uses 91 % (low watermark 85%)", "Delete or move indices", 2),
            new("snapshot-age", Verdict.Skip, "no snapshot repository is registered", "", 1),
        ]),
        Before = Status(slotsPerZone, "8.17.1"),
        After = Status(slotsPerZone, "8.17.2"),
        Infra =
        [
            new("update", "aws:ec2/securityGroup:SecurityGroup", "cluster", "ingress"),
            new("replace", "aws:ec2/launchTemplate:LaunchTemplate", "es-a1", "imageId"),
        ],
        Failure = failed
            ? "es-b1 did not come back within 10 m: its task exited with 78\n  → look at the log stream es-b1, then ./build.sh RollService"
            : "",
    };

    private static StageOutcome Took(double seconds, StageOutcome outcome) => outcome with { Duration = TimeSpan.FromSeconds(seconds) };

    private static DateTimeOffset At(double seconds) => Start.AddSeconds(seconds);

    private static RollTimeline Roll(bool failed, int perZone)
    {
        var slots = from zone in Enumerable.Range(0, 3)
                    from n in Enumerable.Range(1, perZone)
                    let name = $"es-{"abc"[zone]}{n}"
                    let began = name == "es-a1" ? 4.0 : 20 + (zone * 50) + (n == 1 ? 20 : 0)
                    select new TimelineSlot(
                        name, $"us-east-1{"abc"[zone]}", Spans(name, began, failed && name == "es-b1"), $"quorum-local-{name}:4");
        return new(
            Start, At(180), failed ? "halted" : "completed", failed ? "es-b1 did not come back within 10 m" : "", [.. slots],
            [
                new(HealthStatus.Green, At(0), At(6)),
                new(HealthStatus.Yellow, At(6), At(150)),
                new(HealthStatus.Red, At(150), At(152)),
                new(HealthStatus.Green, At(152), At(180)),
            ],
            [new("writer 1", At(101), At(102.5)), new("reader 1", At(101.2), At(101.9))],
            [new("started-copy-elsewhere", "logs[3] has its only started copy on es-b2; waiting for the replica on es-c1", At(60), At(75))])
        { Sets = 4, Elections = 1 };
    }

    private static SlotSpan[] Spans(string name, double from, bool fails)
    {
        SlotSpan[] down =
        [
            new(SlotActivity.Preparing, At(from), At(from + 2)),
            new(SlotActivity.Stopping, At(from + 2), At(from + 5), "exit 143"),
            new(SlotActivity.Starting, At(from + 5), At(from + 8)),
        ];
        return fails
            ? [.. down, new(
                SlotActivity.Failed, At(from + 8), At(180), "exit 78: max virtual memory areas vm.max_map_count [65530] is too low")]
            :
            [
                .. down,
                new(SlotActivity.Joining, At(from + 8), At(from + 14)),
                new(SlotActivity.Recovering, At(from + 14), At(from + 19)),
            ];
    }

    // es-b1 is the master, es-c2 is away.
    private static ClusterStatus Status(int perZone, string version) => new(
        "quorum-local", Start, "5SGgttidWdDP7fcJXTHjNg", HealthStatus.Green, "es-b1", 12, 0,
        [
            .. "abc".Select(zone => new ZoneStatus(
                $"us-east-1{zone}",
                [
                    .. from n in Enumerable.Range(1, perZone)
                       let name = $"es-{zone}{n}"
                       select new SlotStatus(
                           name, name != "es-c2", ["master", "data", "ingest", "ml", "transform"], name == "es-b1", n == 1, version,
                           "sha256:0123456789abcdef0123", $"quorum-local-{name}:4", "RUNNING", 41.2, 35, 2, TimeSpan.FromMinutes(3)),
                ])),
        ],
        ["es-c2 → quorum-local-es-c2:5"], ["persistent cluster.routing.allocation.enable = primaries"], [], "completed 2026-11-23");
}
