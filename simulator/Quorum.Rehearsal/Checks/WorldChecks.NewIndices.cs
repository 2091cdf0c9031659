using Quorum.Models.Elasticsearch;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Checks;

/// <summary>A new index is no fault. It excuses only its own shards, and only if it is newer than the poll that allowed a stop.</summary>
internal sealed partial class WorldChecks
{
    private readonly Dictionary<LockOwner, TimeSpan> _polledAt = [];

    /// <summary>By slot: the time of the poll on which the roll has stopped it.</summary>
    private readonly Dictionary<int, TimeSpan> _checkedAt = [];

    /// <summary>By slot: the shards without replicas that a person let it take away. ILM may add a replica before its exit.</summary>
    private readonly Dictionary<int, HashSet<ShardGroup>> _acceptedAway = [];

    /// <param name="lag">How old the answer may be.</param>
    public void Polled(LockOwner owner, TimeSpan lag) => _polledAt[owner] = _world.Queue.Now - lag;

    /// <summary>A roll that stops on an old poll gets no longer excuse for that.</summary>
    private void NoteCheck(int slot, LockOwner owner, ClusterState state)
    {
        _acceptedAway[slot] = [.. Groups(state).Where(IsExempt)];
        _checkedAt[slot] = _polledAt.TryGetValue(owner, out var at) && !IsLong(at) ? at : _world.Queue.Now;
    }

    private bool IsNewerThanTheCheck(ShardGroup group, int slot) => group.Index.CreatedAt >= _checkedAt[slot];

    private bool IsUnprotectedInAStop(ShardGroup group) => _checkedAt.Keys.Any(slot =>
        _stoppedByUs[slot] is not null && (IsNewerThanTheCheck(group, slot) || _acceptedAway[slot].Contains(group)));
}
