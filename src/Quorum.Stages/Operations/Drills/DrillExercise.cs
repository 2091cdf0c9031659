using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Operations.Roll.Proof;
using Quorum.Rollout.Observing;

namespace Quorum.Operations.Drills;

/// <summary>Damages the cluster while the write proof runs, and waits until it has recovered.</summary>
/// <param name="client">A client that knows all nodes.</param>
/// <param name="slots">The slots to damage.</param>
/// <param name="nodeCount">Number of nodes of the whole cluster.</param>
internal sealed class DrillExercise(
    ElasticsearchClient client, Strikes faultInjector, DrillKind kind, string[] slots, int nodeCount,
    IClock clock, IProgress<StageProgress> progress)
{
    private const string FloodBlockSetting = "index.blocks.read_only_allow_delete";

    /// <summary>Longer than three follower checks of 10 s, after which the master removes a silent node.</summary>
    private static readonly TimeSpan FaultDuration = TimeSpan.FromSeconds(45);

    /// <summary>Writes before the damage, so that there is something to lose, and after it.</summary>
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(3), CoolDownTime = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Time for the effect to show: Elasticsearch checks disks every 30 s, ECS notices a lost instance within about a minute.
    /// </summary>
    private static readonly TimeSpan EffectTimeout = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(15), PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly string _slotNames = string.Join(", ", slots);

    /// <inheritdoc cref="ProofOptions.Outages"/>
    public TunnelOutages? Outages { get; init; }
    private DateTimeOffset _injectedAt;
    private int _minNodesSeen = int.MaxValue;

    /// <summary>The fault stays until the drill removes it.</summary>
    private bool IsPersistentFault => kind is DrillKind.Pause or DrillKind.Cut or DrillKind.Disk;

    /// <exception cref="StageException">
    /// The drill had no effect, the cluster did not recover in time, or the write proof does not hold.
    /// </exception>
    public async Task<DrillResult> RunAsync(CancellationToken cancellation)
    {
        var steps = new ProofSteps(clock);
        var stepProgress = steps.Watch(progress);
        // Enough indices that every slot holds a copy: damaging a node without one proves little, and its full disk blocks nothing.
        var proofOptions = new ProofOptions { Indices = Math.Max(2, nodeCount), Outages = Outages };
        await using var proof = await WriterProof.StartAsync(client, proofOptions, clock, cancellation, steps);
        var startTimes = await NodeStartTimesAsync(cancellation);
        await clock.Delay(WarmUpTime, cancellation);
        stepProgress.Report(new(_slotNames, $"{kind.Name()} drill: injecting the fault"));
        var (effect, faultDuration) = await InjectFaultAsync(startTimes, stepProgress, cancellation);
        var removedAt = clock.Now;
        stepProgress.Report(new(_slotNames, "waiting until all nodes are back and the cluster is green"));
        await WaitForRecoveryAsync(cancellation);
        var recoveryTime = clock.Now - (IsPersistentFault ? removedAt : _injectedAt);
        await clock.Delay(CoolDownTime, cancellation);
        stepProgress.Report(new("write proof", "reading every acknowledged document from every copy"));
        var proofResult = await proof.FinishAsync(cancellation);
        var result = new DrillResult(
            kind.Name(), slots, effect, faultDuration.TotalSeconds, Math.Round(recoveryTime.TotalSeconds, 1), _minNodesSeen, proofResult);
        return proofResult.Proved
            ? result
            : throw new StageException(
                $"The cluster is green again, but the drill's test writes did not pass verification.\n  {result}",
                "compare the shard copies of the test indices before you do anything else; these indices were kept");
    }

    /// <summary>
    /// Mends what an interrupted drill may have left broken, and waits until the cluster has recovered.
    /// </summary>
    public async Task CleanUpAsync(CancellationToken cancellation)
    {
        await faultInjector.MendAsync(kind, slots);
        progress.Report(new(_slotNames, "waiting until all nodes are back and the cluster is green"));
        await WaitForRecoveryAsync(cancellation);
    }

    // Whatever happens in between, the damage is undone.
    private async Task<(string Effect, TimeSpan Duration)> InjectFaultAsync(
        IReadOnlyDictionary<string, DateTimeOffset?> startTimes, IProgress<StageProgress> stepProgress, CancellationToken cancellation)
    {
        try
        {
            _injectedAt = clock.Now;
            await faultInjector.StrikeAsync(kind, slots, cancellation);
            var effect = await WaitForEffectAsync(startTimes, cancellation);
            stepProgress.Report(new(_slotNames, effect));
            if (!IsPersistentFault) return (effect, TimeSpan.Zero);
            var remainingTime = _injectedAt + FaultDuration - clock.Now;
            if (remainingTime > TimeSpan.Zero) await clock.Delay(remainingTime, cancellation);
            return (effect, clock.Now - _injectedAt);
        }
        finally
        {
            await faultInjector.MendAsync(kind, slots);
        }
    }

    /// <returns>The effect in words.</returns>
    private async Task<string> WaitForEffectAsync(IReadOnlyDictionary<string, DateTimeOffset?> startTimes, CancellationToken cancellation)
    {
        await foreach (var _ in new Wait("the drill to take effect", EffectTimeout, PollInterval, clock).PollsAsync(cancellation))
        {
            await HealthAsync(cancellation);
            try
            {
                if (kind == DrillKind.Disk && await CountBlockedIndicesAsync(cancellation) is > 0 and var blocked)
                    return $"{blocked} indices blocked by the flood stage";
                if (kind is DrillKind.Pause or DrillKind.Cut && _minNodesSeen < nodeCount)
                    return $"the cluster had only {_minNodesSeen} of {nodeCount} nodes";
                // Each slot's node has a new process, so the old one was really gone.
                if (!IsPersistentFault
                    && await NodeStartTimesAsync(cancellation) is var newTimes
                    && Array.TrueForAll(
                        slots,
                        slot => newTimes.GetValueOrDefault(slot) is { } startTime && startTime != startTimes.GetValueOrDefault(slot)))
                    return $"{_slotNames} restarted";
            }
            catch (ElasticsearchException)
            {
                // There is an election, or the nodes that were asked are going down.
            }
        }
        var missingEffect = kind switch
        {
            DrillKind.Disk => "no index was blocked by the flood stage",
            DrillKind.Pause or DrillKind.Cut => "no node left the cluster",
            _ => "no node was restarted",
        };
        throw new StageException(
            $"The drill on {_slotNames} had no visible effect: {missingEffect} within {EffectTimeout.TotalSeconds:0} s.",
            $"{Advice.Logs} shows what the node did");
    }

    private async Task WaitForRecoveryAsync(CancellationToken cancellation)
    {
        Quorum.Base.Clients.Elasticsearch.ClusterHealth? health = null;
        if (await new Wait("all nodes and a green cluster", RecoveryTimeout, PollInterval, clock)
            .UntilAsync(HasRecoveredAsync, cancellation))
            return;
        var state = health is null
            ? "it does not respond"
            : $"{health.Status.ToString().ToLowerInvariant()}, {health.NumberOfNodes} of {nodeCount} nodes, "
                + $"{health.UnassignedShards} shard copies unassigned";
        throw new StageException(
            $"The cluster has not recovered {RecoveryTimeout.TotalMinutes:0} min after the drill: {state}.",
            $"{Advice.Status}, then GET /_cluster/allocation/explain");

        async Task<bool> HasRecoveredAsync() =>
            (health = await HealthAsync(cancellation)) is { Status: HealthStatus.Green }
            && health.NumberOfNodes == nodeCount
            && (kind != DrillKind.Disk || await CountBlockedIndicesAsync(cancellation) == 0);
    }

    private async Task<int> CountBlockedIndicesAsync(CancellationToken cancellation) =>
        (await client.IndexSettingsAsync(cancellation)).Count(index => index[FloodBlockSetting] == "true");

    private async Task<IReadOnlyDictionary<string, DateTimeOffset?>> NodeStartTimesAsync(CancellationToken cancellation) =>
        (await client.NodesAsync(cancellation))
            .Where(node => slots.Contains(node.Name))
            .DistinctBy(node => node.Name)
            .ToDictionary(node => node.Name, node => node.Started, StringComparer.Ordinal);

    private async Task<Quorum.Base.Clients.Elasticsearch.ClusterHealth?> HealthAsync(CancellationToken cancellation)
    {
        try
        {
            var health = await client.HealthAsync(cancellation);
            // A node that is cut off has no master and cannot answer this call, so the answer comes from a master.
            _minNodesSeen = Math.Min(_minNodesSeen, health.NumberOfNodes);
            return health;
        }
        catch (ElasticsearchException)
        {
            return null;
        }
    }
}
