using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Faults;
using Quorum.Rehearsal.World;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Rehearsal.Running;

/// <summary>Runs the API calls of a reshaping against the ECS and Elasticsearch models.</summary>
internal sealed class SimReshapePort(WatchedWorld watched, SimRunner runner) : IReshapePort
{
    private readonly SimWorld _world = watched.World;
    private readonly SimElasticsearch _search = new(watched, runner);

    public static ReshapeWorld CreatePorts(WatchedWorld watched, SimRunner runner) =>
        new(goal => SimPorts.Of(watched, runner, goal), new SimReshapePort(watched, runner))
        {
            BeforeFirstStep = _ => SimPorts.BeginProofAsync(runner),
            Decided = (decision, text) => watched.World.Trace?.Line($"{runner.Owner.Name} reshapes: {decision.Kind}: {text}"),
        };

    public ValueTask PutRemoveRecordAsync(string nodeId, string reason, CancellationToken cancellation) =>
        Write($"PUT shutdown {nodeId} {reason}", viaNode =>
        {
            watched.Checks.CheckRemoveRecord(viaNode.Cluster!, nodeId);
            return _world.Search.PutShutdown(viaNode, nodeId, ShutdownType.Remove, reason);
        });

    public ValueTask SetExcludedNamesAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
        Write($"PUT exclude._name [{string.Join(',', names)}]", viaNode =>
        {
            watched.Checks.CheckExclusionUpdate(Troubles.FilterOf(viaNode.Cluster!), names);
            foreach (var write in SnapshotReader.ExclusionsOf(viaNode.Cluster!).WritesFor(names))
            {
                var outcome = _world.Search.PutSettings(viaNode, write);
                if (outcome != UpdateOutcome.Done) return outcome;

                watched.Checks.CheckFiltersInEffect(viaNode.Cluster!);
            }

            return UpdateOutcome.Done;
        });

    public ValueTask ExcludeFromVotingAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
        Write($"POST voting exclusions {string.Join(',', names)}", viaNode =>
        {
            watched.Checks.CheckVotingExclusion(viaNode.Cluster!, names);
            return _world.Search.AddVotingExclusions(viaNode, names, [], out _);
        });

    public ValueTask ClearVotingExclusionsAsync(CancellationToken cancellation) => Write("DELETE voting exclusions", viaNode =>
    {
        watched.Checks.CheckExclusionUpdate(viaNode.Cluster!.VotingExclusions.Select(exclusion => exclusion.NodeName), []);
        return _world.Search.ClearVotingExclusions(viaNode);
    });

    public async ValueTask DeleteServiceAsync(string slot, CancellationToken cancellation) =>
        await runner.CallAsync(CallKind.AwsWrite, $"DeleteService {slot}", () =>
        {
            if (_world.Service(_world.SlotOf(slot)) is not { } service) return false;
            if (service.DesiredCount > 0) throw new RefusedPortException($"{slot} is scaled above 0");
            watched.Checks.CheckRemoval(_world.SlotOf(slot), runner.Owner);
            _world.Ecs.DeleteService(_world.Cluster, slot, force: false);
            return true;
        });

    public ValueTask<string> ExplainAsync(ShardView shard, bool primary, string node, CancellationToken cancellation) =>
        runner.CallAsync(CallKind.Search, "", () =>
        {
            var (state, explanation) = (_world.Search.Cluster!, new List<DeciderWord>());
            var group = state.Indices.First(index => index.Name == shard.Index).Shards[shard.Number];
            foreach (var copy in group.Copies.Where(copy => copy.Node?.Name == node))
                state.Nodes.ForEach(other => _world.Search.Decide(state, copy, other, explanation));
            return string.Join(", ", explanation.Select(decision => decision.Decider).Distinct());
        });

    private ValueTask Write(string callName, Func<ElasticsearchNode, UpdateOutcome> change) => _search.Write(callName, viaNode =>
    {
        watched.Checks.CheckReshapingCall(runner.Owner, callName);
        watched.Shrinks.OnBeforeWrite();
        return change(viaNode);
    });
}
