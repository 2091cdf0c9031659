using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using CopyState = Quorum.Models.Elasticsearch.CopyState;
using ModelHealth = Quorum.Models.Elasticsearch.HealthStatus;

namespace Quorum.Rehearsal.Checks;

internal sealed partial class WorldChecks
{
    /// <summary>A client writes one operation to a shard through a node, both by chance.</summary>
    public void Write(SeededRandom random)
    {
        if (_world.Search.Cluster is not { Indices.Count: > 0 } state) return;
        var index = state.Indices[random.Next(state.Indices.Count)];
        var group = index.Shards[random.Next(index.Shards.Length)];
        if (_world.Nodes.Current[random.Next(_stoppedByUs.Length)] is not { HttpOpen: true } via) return;
        Writes++;
        if (_world.Search.Write(via, group) != WriteOutcome.Acknowledged) return;
        Acknowledged++;
        _acknowledged[group] = group.NextSequence;
    }

    /// <summary>What a run reports must be so.</summary>
    public void Reported(RollResult result, Goal goal)
    {
        if (result.End is RollEnd.Halted or RollEnd.Superseded && (result.Reason.Length == 0 || result.WayOut.Length == 0))
            Fail("one-outcome", $"{result.End} is reported, but the reason or the next step is missing");
        if (result.End == RollEnd.Halted) DoesNotGiveUp(result.Decision.Why!);
        if (result.End is not (RollEnd.Completed or RollEnd.RolledBack)) return;
        // What happens between the last look and the report nobody can know.
        for (var slot = 0; slot < goal.Slots.Length && !IsExcused(); slot++) Arrived(result, goal, slot);
        CheckSlotsAcceptShards($"{result.End} is reported");
        NothingLeft(result.End.ToString());
    }

    /// <summary>Without a fault, no wait runs out, however busy the cluster is. A refusal is no wait.</summary>
    private void DoesNotGiveUp(Finding why)
    {
        BlamesOnlyRealLeftovers(why);
        var isHealthy = _world.Scenario is { Faults: [], Change: not ChangeKind.MovedData, Reshaping: null or { DeadSlot: null } };
        var hasWaited = why.Patience > TimeSpan.Zero || why.Name is "draining" or "no-progress" or "roll-budget";
        if (isHealthy && hasWaited) Fail("gets-done", $"the run gives up on a healthy cluster: {why.Text}");
    }

    private void Arrived(RollResult result, Goal goal, int slot)
    {
        var (name, service) = (Name(slot), _world.Service(slot));
        var present = service?.Primary.Definition.Arn;
        var wanted =
            result.End == RollEnd.Completed ? goal.Slots[slot].Target ?? present
            : result.Record.TouchedSlots.Contains(slot) ? result.Record.PreviousOf(slot)?.TaskDefinition
            : present;
        if (service is not { DesiredCount: 1 } || present != wanted)
            Fail(
                "one-outcome",
                $"{result.End} is reported, but the service of {name} has task definition {present} "
                    + $"and desired count {service?.DesiredCount}");
        else if (!service.Tasks.Any(task => task.Definition.Arn == wanted) || _world.Nodes.Current[slot] is not { Joined: true })
            Fail("one-outcome", $"{result.End} is reported, but {name} is not in the cluster");
        else if (result.End == RollEnd.Completed && _world.Nodes.IsBesideItsVolume(slot))
            Fail("own-data", $"{result.End} is reported, but {name} stores its data outside its data volume");
        if (goal.Refreshes && _world.Machines.IsBehind(slot))
            Fail("one-outcome", $"{result.End} is reported, but the instance of {name} uses an outdated launch template version");
    }

    /// <summary>Records and settings of the roll are gone.</summary>
    public void NothingLeft(string when)
    {
        if (_world.Search.Cluster is not { } state) return;
        foreach (var record in state.Shutdowns.Values.Where(
            record => record.Reason.StartsWith(RollRecord.ReasonPrefix, StringComparison.Ordinal)))
            Fail("nothing-left", $"{when}: the restart record of node {record.NodeId} was not removed");
        if (state.Persistent.GetValueOrDefault("cluster.routing.allocation.enable") == "primaries")
            Fail("nothing-left", $"{when}: allocation is still restricted to primaries");
        CheckNoExclusionsLeft(when);
    }

    /// <summary>
    /// Everything has settled: each copy holds each acknowledged write, the voters are back, nothing is left, the cluster is green.
    /// </summary>
    public void Settled()
    {
        NothingLeft("at the end");
        if (_world.Search.Cluster is not { } state) return;
        // Faults behind the roll's end may have made ECS give a slot up: that is the next roll's business.
        var isGivenUp = Enumerable.Range(0, _stoppedByUs.Length)
            .Any(slot => !_leavingSlots.Contains(slot) && _world.Service(slot) is not { Primary.RolloutState: not EcsRolloutState.Failed });
        if (!isGivenUp && _world.Search.Health(state).Status != ModelHealth.Green && !OnlyVersionsKeepCopiesAway(state))
            Fail("green-again", $"the cluster did not return to green: {_world.Search.Health(state)}");
        if (LostCopies() is > 0 and var lost) Fail("acknowledged-writes", $"{lost} shard copies are missing acknowledged writes");
        // A release that failed is cured by the lock's expiry.
        if (!_trouble.CallsFailed && _world.Store.Owner is { } owner && _world.Now - _world.Store.Heartbeat < Policy.Default.Lock.Expiry)
            Fail("nothing-left", $"at the end: {owner.Name} still holds the lock");
    }

    /// <summary>Started copies that miss an acknowledged write.</summary>
    public int LostCopies() => Groups(_world.Search.Cluster!)
        .Sum(group => group.Copies.Count(copy => copy.Active && copy.Stored!.Operations < _acknowledged.GetValueOrDefault(group)));

    /// <summary>
    /// Nothing but the versions of nodes keeps the missing replicas from their places: somebody else's deployments had brought a newer
    /// version to some slots, and the way back of a configuration leaves it there. Elasticsearch never puts a replica on a node older than
    /// its primary's.
    /// </summary>
    private bool OnlyVersionsKeepCopiesAway(ClusterState state) =>
        Groups(state).SelectMany(group => group.Copies).Where(copy => !copy.Active).All(copy =>
        {
            var objections = state.Nodes.Select(node => Objections(state, copy, node)).ToList();
            return copy is { Primary: false, State: CopyState.Unassigned }
                && objections.TrueForAll(words => words is not null)
                && objections.Exists(words => words is [{ Decider: "node_version" }]);
        });

    /// <summary>Null when the copy may go to the node.</summary>
    private List<DeciderWord>? Objections(ClusterState state, ShardCopy copy, ElasticsearchNode node)
    {
        var words = new List<DeciderWord>();
        return _world.Search.Decide(state, copy, node, words) == AllocationVerdict.Yes ? null : words;
    }
}
