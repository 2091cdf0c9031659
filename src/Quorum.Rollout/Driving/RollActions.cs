using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Driving;

/// <summary>Carries decisions out, and keeps what this run knows: record, memory, last reads.</summary>
internal sealed partial class RollActions(RollWorld world, Policy policy)
{
    private Goal _forward = null!;
    private RollRecord? _record;
    private RollRecord? _stored;
    private string? _bootstrapped;
    private Decision? _lastAction;

    public Goal Goal { get; private set; } = null!;

    public RollMemory Memory { get; private set; } = null!;

    /// <summary>Slots whose service this run created.</summary>
    public SlotSet Created { get; private set; }

    /// <summary>Actions carried out so far.</summary>
    public int Count { get; private set; }

    public static RollEnd EndOf(Decision end) => end.Kind switch
    {
        DecisionKind.Complete => RollEnd.Completed,
        DecisionKind.RolledBack => RollEnd.RolledBack,
        DecisionKind.Superseded => RollEnd.Superseded,
        _ => RollEnd.Halted,
    };

    public void WaitsFor(WaitKey key, DateTimeOffset now) => Memory = Memory with { Waiting = key, WaitingSince = now };

    /// <summary>The action is the one done last: it did not take effect, or its effect is not visible yet.</summary>
    public bool Repeats(Decision decision) => decision.Kind == _lastAction?.Kind && decision.Slots == _lastAction.Slots;

    public async ValueTask DoAsync(Observation observation, Decision decision)
    {
        var began = world.Clock.Now;
        var isRepeated = Repeats(decision);
        Count++;

        // These happen beside a recovery, whose times and cancelled moves still count.
        var isStep = decision.Kind is not (DecisionKind.DrainEarly or DecisionKind.PutBack);
        if (isStep) Memory = Memory with { HasCancelled = false };
        await CarryOutAsync(observation, decision);

        // A second cancel is for moves that have begun since, and no sign that the first had no effect.
        _lastAction = decision.Kind == DecisionKind.CancelMoves ? null : decision;
        var now = world.Clock.Now;
        if (isStep && !isRepeated) Memory = Memory with { LastActionAt = now, Recoveries = null };
        world.Events.Acted(observation, Goal, decision, now - began);
    }

    /// <summary>
    /// Writes the end into the record, unless the record is another runner's by now. A roll that did nothing leaves the last one's record:
    /// that one can still be taken back, and is no longer unfinished.
    /// </summary>
    public async ValueTask<Observation> NoteEndAsync(Observation observation, Decision end)
    {
        var kind = EndOf(end);
        var isUnwritten = _stored?.RollId != _record?.RollId;
        var didNothing = (isUnwritten || kind == RollEnd.Completed) && observation.Record.TouchedSlots.IsEmpty && Created.IsEmpty;
        var finished = didNothing && kind == RollEnd.Completed ? RollRecords.Finished(_stored, Goal, observation) : null;
        if (_record is null || (didNothing && finished is null) || end.Why?.Name == HaltReason.LockLostName) return observation;
        // Whoever runs it again goes forward: the way back is closed for good.
        if (end.Why?.Name == HaltReason.OldAmongNewName) _record = _record.TurnForward();
        try
        {
            await SaveAsync(finished ?? _record with
            {
                End = kind,
                EndReason = kind == RollEnd.RolledBack ? _record.BackReason : end.Why?.Text ?? "",
                OpenSet = kind == RollEnd.Halted ? _record.OpenSet : SlotSet.Empty,
            });
        }
        catch (Exception trouble) when (trouble.IsPortFailure)
        {
            // The end is true all the same. The next run finds the roll unfinished, looks, and comes to the same end.
            world.Events.Troubled(world.Clock.Now, trouble.Message);
        }
        return didNothing ? observation : observation with { Record = _record };
    }

    /// <summary>Actions are not cancelled half way: each is short, and the state after it is one that can be explained.</summary>
    private async ValueTask CarryOutAsync(Observation observation, Decision decision)
    {
        var slots = decision.Slots;
        switch (decision.Kind)
        {
            case DecisionKind.Create:
                await CreateAsync(slots);
                break;
            case DecisionKind.OpenSet:
                await SaveAsync(_record!.Open(slots).Expect(slots, _nodes).Holding(slots, observation.Cluster));
                Memory = Memory with { OpenedAt = observation.At, Outlasting = [], DrainedEarly = default, HasDrainedEarly = false };
                break;
            case DecisionKind.Prepare:
                // Neither waits for the other: the stop waits for both.
                var view = new RollView(observation, Goal, policy);
                var isFlushDue = view.IsFlushDue;
                // Forgotten first: a record may be made although its answer is lost.
                if (!slots.IsWithin(view.OurRecords)) Memory = Memory with { PreparedAt = null };
                var flushing = isFlushDue ? FlushAsync() : Task.CompletedTask;
                await Task.WhenAll(SuppressAsync(observation, slots).AsTask(), flushing);
                var now = world.Clock.Now;
                Memory = Memory with { PreparedAt = Memory.PreparedAt ?? now, FlushedAt = isFlushDue ? now : Memory.FlushedAt };
                break;
            case DecisionKind.Stop:
                await RequireOutAsync(observation, slots);
                // A copy may have arrived since the set was opened.
                var holding = _record!.Holding(slots, observation.Cluster);
                if (slots.AsEnumerable().Any(slot => holding.HeldBy(slot).Length > _record.HeldBy(slot).Length)) await SaveAsync(holding);
                var before = new RollView(observation, Goal, policy);
                var outlasting = BlockingMoves.ReplicasRelocatingFrom(before, slots);
                Memory = Memory with { Outlasting = Memory.Outlasting.Union(outlasting), AwaitedBackup = null, FoundNoGap = false };
                foreach (var slot in slots)
                {
                    RequireFresh(observation);
                    if (observation.Cluster.Joined.Contains(slot)) RequireRecentPoll(observation.Cluster);
                    NoteWrite(slot, await world.Ecs.StopAsync(slot, CancellationToken.None));
                }
                // No agent carries this stop out, and the rules have allowed it only for now.
                if (slots.Overlaps(before.WithoutAgent)) await ReplaceAsync(observation, slots & before.WithoutAgent);
                break;
            case DecisionKind.Replace:
                await ReplaceAsync(observation, slots);
                break;
            case DecisionKind.Start:
                // Noted first: what was started without an instance is not waited for.
                if (decision.Why is not null) Memory = Memory with { Overdue = Memory.Overdue | slots };
                Memory = Memory with { RetriedAt = null };
                foreach (var slot in slots)
                    NoteWrite(slot, await world.Ecs.StartAsync(slot, Goal.Slots[slot].Target, CancellationToken.None));
                break;
            case DecisionKind.Unsuppress:
                await UnsuppressAsync(observation.Cluster);
                break;
            case DecisionKind.DrainEarly:
                // Noted first: a record may be made although its answer is lost.
                Memory = Memory with { DrainedEarly = slots, HasDrainedEarly = true, PreparedAt = null };
                await SuppressAsync(observation, slots);
                Memory = Memory with { PreparedAt = world.Clock.Now };
                break;
            case DecisionKind.PutBack:
                Memory = Memory with { PutBackAt = world.Clock.Now };
                await UnsuppressAsync(observation.Cluster);
                break;
            case DecisionKind.Override:
                await world.Elasticsearch.PutSettingsAsync(FileOverrides.WritesFor(new(observation, Goal, policy)), CancellationToken.None);
                break;
            case DecisionKind.Retry:
                await RetryAsync();
                break;
            case DecisionKind.CancelMoves:
                await CancelRelocationsAsync(observation);
                break;
            case DecisionKind.ReleaseSet:
                await UnsuppressAsync(observation.Cluster);
                await SaveAsync(_record!.Release(slots));
                break;
            case DecisionKind.CloseSet:
                await SaveAsync(WithPaceOf(slots, observation.At).CloseSet(observation.At));
                break;
            case DecisionKind.MarkBootstrapped:
                await world.Store.WriteBootstrappedAsync(observation.Cluster.ClusterUuid, CancellationToken.None);
                _bootstrapped = observation.Cluster.ClusterUuid;
                break;
            case DecisionKind.TurnBack:
                await SaveAsync(_record!.TurnBack(decision.Why!.Text));
                Goal = _forward.Back(_record!);
                break;
            default:
                throw new InvalidOperationException($"{decision.Kind} is not an action");
        }
    }

    /// <summary>It only shortens the recovery, and Elasticsearch lets it wait for every primary that is missing.</summary>
    private async Task FlushAsync()
    {
        try
        {
            await world.Elasticsearch.FlushAsync(CancellationToken.None);
        }
        catch (Exception trouble) when (trouble.IsPortFailure)
        {
            world.Events.Troubled(world.Clock.Now, $"the indices could not be flushed; continuing without a flush: {trouble.Message}");
        }
    }

    private async ValueTask RetryAsync()
    {
        try
        {
            await world.Elasticsearch.RetryFailedCopiesAsync(CancellationToken.None);
        }
        catch (RefusedPortException refusal)
        {
            // The role of an earlier release lacks the right, and that must not keep a slot from going back.
            world.Events.Troubled(world.Clock.Now, refusal.Message);
        }
        Memory = Memory with { RetriedAt = world.Clock.Now, StuckSince = null };
    }

    private async ValueTask CreateAsync(SlotSet slots)
    {
        if (!ReferenceEquals(_stored, _record)) await SaveAsync(_record!);
        foreach (var slot in slots)
        {
            var target = Goal.Slots[slot].Target
                ?? throw new InvalidOperationException(
                    $"Quorum cannot create the ECS service of {Goal.Slots[slot].Name}, "
                        + $"because the roll was started without a task definition for that slot");
            NoteWrite(slot, await world.Ecs.CreateAsync(slot, target, CancellationToken.None));
        }
        Created |= slots;
    }

    /// <summary>
    /// Right before each call that takes something down. ECS has no condition for such a call, so a process that stood still since it
    /// looked must look again: another runner may hold the lock by now, and what was down may be back.
    /// </summary>
    private void RequireFresh(Observation observation)
    {
        var age = world.Clock.Now - observation.At;
        if (age > policy.MaxReadAge || age > policy.Lock.Expiry / 2)
            throw new TransientPortException(
                $"the cluster was last checked {age.TotalSeconds:0} s ago, so the roll checks it again before making a change");
    }

    /// <summary>An index that was created after the poll began is not protected, so that time is bounded.</summary>
    private void RequireRecentPoll(ClusterSnapshot cluster)
    {
        var age = world.Clock.Now - cluster.At;
        if (age > policy.MaxReadAge)
            throw new TransientPortException(
                $"the last poll began {age.TotalSeconds:0} s ago and may be outdated, so the roll polls again before it stops a node");
    }

    /// <summary>No rule protects a slot that is stopped as out of the cluster, so its node has the last word on whether it is.</summary>
    private async ValueTask RequireOutAsync(Observation observation, SlotSet slots)
    {
        var takenForOut = (slots - observation.Cluster.Joined) | (slots & new RollView(observation, Goal, policy).OutOfCluster);
        var running = takenForOut.Where(slot => observation.Ecs.Slots[slot].Task is { Phase: TaskPhase.Running });
        await Task.WhenAll(running.AsEnumerable().Select(async slot =>
        {
            var cluster = await world.Elasticsearch.ClusterOfAsync(Goal, slot, CancellationToken.None);
            if (cluster is not null && cluster == (_bootstrapped ?? cluster))
                throw new TransientPortException(
                    $"{Goal.Slots[slot].Name} seemed to have left the cluster, but the node itself reports that it is still a member");
        }));
    }

    private async ValueTask ReplaceAsync(Observation observation, SlotSet slots)
    {
        var instances = observation.Instances!;
        var record = _record!;
        foreach (var slot in slots) record = record.Replace(slot, instances.BehindOf(slot, Goal)!.Id, Goal.Slots.Length);
        await SaveAsync(record);
        foreach (var slot in slots)
        {
            RequireFresh(observation);
            await world.Instances!.TerminateAsync(record.ReplacedOf(slot)!, CancellationToken.None);
        }
        Memory = Memory with { ReplacedAt = world.Clock.Now };
    }

    /// <summary>A set that another run chose tells nothing: nobody knows how long nobody was at work.</summary>
    private RollRecord WithPaceOf(SlotSet slots, DateTimeOffset now) => Memory.OpenedAt == DateTimeOffset.MinValue
        ? _record!
        : _record! with { Pace = _record.Pace.With(slots.Overlaps(Goal.Data), now - Memory.OpenedAt) };

    private async ValueTask SuppressAsync(Observation observation, SlotSet slots)
    {
        if (new RollView(observation, Goal, policy).UsesRecords)
        {
            // All at once: the master makes one change of many. Nodes that have their record are left alone: a set whose calls fail now and
            // then still gets further each time.
            var (reason, delay, cluster) = (_record!.Reason, policy.DelayFor(Goal), observation.Cluster);
            var recorded = cluster.ShutdownRecords.Where(record => record.Reason == reason).Select(record => record.NodeId);
            var nodes = cluster.Nodes.Where((node, slot) => node is not null && slots.Contains(slot)).Select(node => node!.Id);
            await Task.WhenAll(nodes.Except(recorded).Select(node =>
                world.Elasticsearch.PutRestartRecordAsync(node, reason, delay, CancellationToken.None).AsTask()));
            return;
        }
        // Noted first: a setting says nothing about who made it.
        if (!_record!.AllocationSet) await SaveAsync(_record with { AllocationSet = true });
        await SetAllocationAsync(RollRecord.Restriction.Value);
    }

    private ValueTask SetAllocationAsync(string? value) => world.Elasticsearch.PutSettingsAsync(
        new Dictionary<string, string?> { [RollRecord.Restriction.Name] = value }, CancellationToken.None);

    private async ValueTask UnsuppressAsync(ClusterSnapshot cluster)
    {
        Memory = Memory with { StuckSince = null, DrainedEarly = default, PreparedAt = null };
        await Task.WhenAll(
            cluster.ShutdownRecords.Where(record => record.IsOurs)
                .Select(record => world.Elasticsearch.DeleteShutdownRecordAsync(record.NodeId, CancellationToken.None).AsTask()));
        if (!_record!.AllocationSet) return;
        await SetAllocationAsync(FileOverrides.ResetValueOf(RollRecord.Restriction.Name, cluster.Settings));
        _record = _record with { AllocationSet = false };
    }

    private void NoteWrite(int slot, ServiceWrite write)
    {
        var writes = Memory.Writes.IsEmpty ? [.. new ServiceWrite?[Goal.Slots.Length]] : Memory.Writes;
        Memory = Memory with { Writes = writes.SetItem(slot, write) };
    }

    private async ValueTask SaveAsync(RollRecord record)
    {
        await world.Store.WriteRecordAsync(_forward, record, CancellationToken.None);
        (_record, _stored) = (record, record);
    }
}
