using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using BackgroundLoad = Quorum.Rehearsal.Scenarios.BackgroundLoad;

namespace Quorum.Bench;

/// <summary>Measures a roll and a drain of a large simulated cluster in virtual time, using the real drivers.</summary>
internal static class BusyCluster
{
    private const int SeedCount = 48, SlotsPerZone = 10, Indices = 10, ShardsPerIndex = 30, VolumeMiBPerSecond = 500;
    private const long ShardBytes = 50_000_000_000, VolumeBytes = 4L << 40;
    private const string InstanceType = "m6i.4xlarge";

    /// <summary>
    /// The background load: two copies rebalance at a time, and an hourly snapshot takes ten minutes. The roll starts at a random point in
    /// the hour.
    /// </summary>
    private static readonly BackgroundLoad TypicalLoad =
        new(Moves: 2, SnapshotEverySeconds: 3600, SnapshotSeconds: 600, SlowestBytesPerSecond: 40L << 20)
        {
            FirstSnapshotWithinSeconds = 3600,
        };

    public static Task RunAsync(Measurements bench)
    {
        const string heading = "30 nodes with 20 copies of 50 GB each, in virtual time";
        var idle = RollMinutes(load: null, setSize: SlotsPerZone);
        var busy = RollMinutes(TypicalLoad, setSize: SlotsPerZone);
        bench.Add(new(heading, "a roll of an idle cluster", "min", idle));
        bench.Add(new(heading, "a roll with background load", "min", busy, "one node at a time", RollMinutes(TypicalLoad, setSize: 1)));
        bench.Add(new(heading, "mean time with load, relative to idle", "×", [busy.Average() / idle.Average()]) { Aim = 1.5 });

        var drainHeading = $"Draining 2 TB from 3 slots of {InstanceType} with {VolumeMiBPerSecond} MiB/s, in virtual time";
        var tunedHours = DrainHours(new SlotBandwidth(InstanceType, VolumeMiBPerSecond).RecoveryRate);
        var defaultHours = DrainHours(CopyRate.Default);
        bench.Add(new(drainHeading, "the drain", "h", [tunedHours], "Elasticsearch's default rate", [defaultHours]));
        bench.Add(new(drainHeading, "drain time, relative to the default rate", "", [tunedHours / defaultHours]) { Aim = 0.25 });
        return Task.CompletedTask;
    }

    private static List<double> RollMinutes(BackgroundLoad? load, int setSize) =>
    [
        .. Enumerable.Range(1, SeedCount).AsParallel().AsOrdered().Select(seed =>
        {
            var scenario = Cluster((ulong)seed, SlotsPerZone, Indices, ShardsPerIndex) with { Weather = load, HasBalancer = true };
            var times = new DecisionTimes();
            Run(scenario, new() { Policy = policy => policy with { MaxSetSize = setSize }, Events = times });
            return (times.Last - times.First!.Value).TotalMinutes;
        }),
    ];

    /// <summary>Returns the hours needed to drain one of the four slots in each zone. Each slot holds 13 or 14 shard copies.</summary>
    private static double DrainHours(long rate)
    {
        var cluster = Cluster(seed: 1, slotsPerZone: 4, indices: 4, shards: 20) with { RecoveryBytesPerSecond = rate };
        var keptSlots = cluster.Slots.Where(slot => !slot.Name.EndsWith('4')).ToDictionary(slot => slot.Name, slot => slot.Roles);
        return Run(cluster with { Reshaping = new([], keptSlots) }, Hooks.None).Virtual.TotalHours;
    }

    /// <summary>
    /// Returns a scenario in which a node takes a minute to start, and an existing shard copy takes ten seconds to recover.
    /// </summary>
    private static Scenario Cluster(ulong seed, int slotsPerZone, int indices, int shards) => new()
    {
        Seed = seed,
        Slots = ScenarioGenerator.Slots(slotsPerZone),
        Indices = [.. Enumerable.Range(0, indices).Select(index => new IndexPlan($"logs-{index}", shards, 1, ShardBytes, "data_content"))],
        VolumeBytes = VolumeBytes,
        StartupSeconds = 60,
        RecoverySeconds = 10,
        AtRest = true,
    };

    /// <summary>Runs the scenario on a thread with a large stack, because the driver's async continuations nest deeply.</summary>
    private static RehearsalResult Run(Scenario scenario, Hooks hooks)
    {
        RehearsalResult result = null!;
        var thread = new Thread(() => result = Rehearse.Run(scenario, trace: false, runner => runner.Hooks = hooks), 64 << 20);
        thread.Start();
        thread.Join();
        return result is { Failed: false, Runs: 1 }
            ? result
            : throw new StageException($"Seed {scenario.Seed} did not finish in one run: {result.Failure} {result.Problem}", "");
    }

    private sealed class DecisionTimes : IRollEvents
    {
        public DateTimeOffset? First { get; private set; }

        public DateTimeOffset Last { get; private set; }

        public void Decided(Observation observation, Goal goal, Policy policy, Decision decision)
        {
            First ??= observation.At;
            Last = observation.At;
        }
    }
}
