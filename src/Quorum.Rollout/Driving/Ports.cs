using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Driving;

/// <summary>
/// ECS as the driver sees it. Calls may complete synchronously. They throw <see cref="TransientPortException"/> when repeating may
/// help (throttling, 5xx, a lost answer: the effect may have happened) and <see cref="RefusedPortException"/> when it will not.
/// </summary>
internal interface IEcsPort
{
    ValueTask<EcsSnapshot> ReadAsync(Goal goal, CancellationToken cancellation);

    /// <summary>Creates the slot's service with desired count 1; an existing one is taken as created.</summary>
    ValueTask<ServiceWrite> CreateAsync(int slot, string taskDefinition, CancellationToken cancellation);

    /// <summary>Desired count 0, task definition kept.</summary>
    ValueTask<ServiceWrite> StopAsync(int slot, CancellationToken cancellation);

    /// <summary>Desired count 1 with this task definition; null: with the one it has.</summary>
    ValueTask<ServiceWrite> StartAsync(int slot, string? taskDefinition, CancellationToken cancellation);
}

/// <summary>
/// Elasticsearch as the driver sees it; same exceptions as <see cref="IEcsPort"/>, but <see cref="ReadAsync"/> never throws them.
/// </summary>
internal interface IElasticsearchPort
{
    /// <param name="ecs">For the nodes' present addresses.</param>
    /// <returns>A snapshot with <see cref="ClusterSnapshot.Unread"/> set when it cannot be read.</returns>
    ValueTask<ClusterSnapshot> ReadAsync(Goal goal, EcsSnapshot ecs, CancellationToken cancellation);

    /// <summary>Reads only what a roll must undo at its end, and adds it to the snapshot of a poll that has failed.</summary>
    /// <param name="withAllocation">Whether the allocation setting is needed besides the shutdown records.</param>
    internal ValueTask<ClusterSnapshot> ReadSuppressionAsync(
        Goal goal, ClusterSnapshot unread, bool withAllocation, CancellationToken cancellation) => new(unread);

    /// <summary>Asks the slot's node itself, and no other.</summary>
    /// <returns>The uuid of the cluster whose elected master it follows; null when it follows none, or does not tell.</returns>
    ValueTask<string?> ClusterOfAsync(Goal goal, int slot, CancellationToken cancellation) => default;

    ValueTask PutRestartRecordAsync(string nodeId, string reason, TimeSpan allocationDelay, CancellationToken cancellation);

    /// <summary>Deleting one that is not there is success.</summary>
    ValueTask DeleteShutdownRecordAsync(string nodeId, CancellationToken cancellation);

    /// <summary>Sets persistent cluster settings. A null value removes a setting.</summary>
    ValueTask PutSettingsAsync(IReadOnlyDictionary<string, string?> values, CancellationToken cancellation);

    /// <summary>Does not wait for long. A roll goes on whether it succeeds or not.</summary>
    ValueTask FlushAsync(CancellationToken cancellation);

    /// <summary><c>POST /_cluster/reroute?retry_failed=true</c>.</summary>
    ValueTask RetryFailedCopiesAsync(CancellationToken cancellation) => default;

    /// <summary>Cancels the recovery of a shard on this node. It never takes a started primary away.</summary>
    ValueTask CancelArrivalAsync(string index, int shard, string nodeId, CancellationToken cancellation) => default;

    /// <returns>
    /// How much each running recovery and snapshot has copied. A recovery is named by its shard, as <c>[index][0]</c>.
    /// </returns>
    ValueTask<IReadOnlyDictionary<string, WorkDone>> WorkDoneAsync(CancellationToken cancellation) =>
        new(new Dictionary<string, WorkDone>());

    /// <returns>The progress of each running recovery, by <see cref="Observing.Recoveries.NameOf"/>.</returns>
    internal ValueTask<Dictionary<string, WorkDone>> RecoveriesAsync(CancellationToken cancellation) => new(result: []);

    /// <returns>The decision on each data node about an unassigned copy of the shard. Empty if that copy has a node by now.</returns>
    internal ValueTask<NodeDecision[]> ExplainAsync(string index, int shard, bool primary, CancellationToken cancellation) =>
        new(result: []);

    /// <summary>Returns true when the cluster state is still that of the last read, and false in any doubt. It costs one request.</summary>
    internal ValueTask<bool> IsUnchangedAsync(CancellationToken cancellation) => new(false);
}

/// <summary>Where a roll keeps its lock, its record and the bootstrapped flag; same exceptions as <see cref="IEcsPort"/>.</summary>
internal interface IRollStore
{
    /// <summary>Takes the lock when it is free, expired, or already this owner's.</summary>
    ValueTask<LockAnswer> AcquireAsync(LockOwner owner, DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation);

    /// <summary>Renews the lock.</summary>
    /// <returns>Who holds it now; the roll goes on only when that is <paramref name="owner"/>.</returns>
    ValueTask<LockAnswer> HeartbeatAsync(LockOwner owner, DateTimeOffset now, CancellationToken cancellation);

    /// <summary>Frees the lock if it is this owner's.</summary>
    ValueTask ReleaseAsync(LockOwner owner, CancellationToken cancellation);

    /// <summary>The last roll's record; null before the first.</summary>
    ValueTask<RollRecord?> ReadRecordAsync(Goal goal, CancellationToken cancellation);

    ValueTask WriteRecordAsync(Goal goal, RollRecord record, CancellationToken cancellation);

    /// <summary>The cluster's uuid when it once formed; null before.</summary>
    ValueTask<string?> ReadBootstrappedAsync(CancellationToken cancellation);

    ValueTask WriteBootstrappedAsync(string clusterUuid, CancellationToken cancellation);
}

/// <param name="Name">Who, for people: user, host, process or run, e.g. <c>ci@runner-7 run 4711</c>.</param>
/// <param name="Token">Unique per run of the pipeline.</param>
internal sealed record LockOwner(string Name, string Token)
{
    /// <summary>Somebody larger holds the lock under this token, and frees it.</summary>
    internal bool IsLent { get; init; }
}

/// <param name="Held">True: the asking owner holds it.</param>
/// <param name="Holder">Who holds it, for people.</param>
/// <param name="Heartbeat">Its last heartbeat.</param>
internal sealed record LockAnswer(bool Held, string Holder, DateTimeOffset Heartbeat)
{
    /// <summary>The latest time at which the previous holder can have written anything. Null if there was no previous holder.</summary>
    internal DateTimeOffset? FormerHolderEnded { get; init; }
}

/// <summary>A call failed in a way that repeating may cure; its effect may have happened.</summary>
internal sealed class TransientPortException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>A call was refused and will be again: rights, quota, a parameter, an unknown operation.</summary>
internal sealed class RefusedPortException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>What happens, as it happens. Called synchronously.</summary>
internal interface IRollEvents
{
    /// <summary>A decision that differs from the one before.</summary>
    void Decided(Observation observation, Goal goal, Policy policy, Decision decision) { }

    /// <summary>An action was carried out.</summary>
    void Acted(Observation observation, Goal goal, Decision decision, TimeSpan took) { }

    /// <summary>A call failed and is going to be repeated.</summary>
    void Troubled(DateTimeOffset at, string what) { }

    /// <summary>How far the recoveries and snapshots are that a long wait began with.</summary>
    void Progressed(StageProgress work) { }
}
