using Quorum.Foundation;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Planning;

namespace Quorum.Rollout.Reporting;

/// <param name="Kind">A <see cref="DecisionKind"/>, or <c>Trouble</c> for a call that failed and was repeated.</param>
/// <param name="TookSeconds">Of an action: its calls.</param>
internal sealed record JournalEntry(DateTimeOffset At, string Kind, IReadOnlyList<string> Slots, string Text, double? TookSeconds = null);

/// <summary>Writes down a roll as it happens, for the artifact, the reports and the progress display.</summary>
internal sealed class RollJournal(IClock clock, IProgress<StageProgress>? progress = null) : IRollEvents
{
    /// <summary>A set of more slots is shown by the cluster's name.</summary>
    private const int MostNames = 3;

    private readonly List<JournalEntry> _entries = [];
    private readonly List<TimelineWait> _waits = [];
    private readonly Dictionary<string, (SlotActivity Activity, DateTimeOffset Since)> _now = [];
    private readonly Dictionary<string, List<SlotSpan>> _spans = [];
    private readonly List<HealthSpan> _health = [];
    private readonly Dictionary<string, DateTimeOffset> _added = [];
    private readonly HashSet<string> _restarted = [];
    private (string Rule, string Why, DateTimeOffset Since)? _waiting;
    private (HealthStatus Status, DateTimeOffset Since)? _status;
    private int _master = ClusterSnapshot.Nowhere;
    private int _elections;
    private double? _fraction;

    public IReadOnlyList<JournalEntry> Entries => _entries;

    public void Decided(Observation observation, Goal goal, Policy policy, Decision decision)
    {
        EndWait(observation.At);
        See(observation);
        EndStartsOfJoined(observation, goal);
        var names = goal.NamesOf(decision.Slots);
        var text = decision.Explain(observation, goal, policy);
        _entries.Add(new JournalEntry(observation.At, decision.Kind.ToString(), names, text));
        if (decision is { Kind: DecisionKind.Wait, Why: { } why }) _waiting = (why.Name, why.Text, observation.At);

        // A stop that fails may still have reached ECS.
        if (decision.Kind == DecisionKind.Stop) _restarted.UnionWith(names);
        if (decision.Kind is DecisionKind.Halt or DecisionKind.TurnBack)
        {
            foreach (var name in names) Enter(name, SlotActivity.Failed, observation.At);
        }
        if (progress is null) return;

        // During an election the nodes cannot be read, but the slots that were done are still done.
        if (observation.Cluster.Unread is null || _fraction is null) _fraction = Fraction(observation, goal, policy);
        var about = names.Count is > 0 and <= MostNames ? string.Join(", ", names) : goal.ClusterName;
        progress.Report(new StageProgress(about, text, _fraction) { Left = Left(observation, goal, policy) });
    }

    public void Acted(Observation observation, Goal goal, Decision decision, TimeSpan took)
    {
        var now = clock.Now;
        var names = goal.NamesOf(decision.Slots);
        _entries.Add(new JournalEntry(now, decision.Kind.ToString(), names, "done", Math.Round(took.TotalSeconds, 3)));
        var back = observation.Record.Direction == RollDirection.Back;
        SlotActivity? next = decision.Kind switch
        {
            DecisionKind.Prepare => SlotActivity.Preparing,
            DecisionKind.Stop => back ? SlotActivity.RollingBack : SlotActivity.Stopping,
            DecisionKind.Replace or DecisionKind.Start or DecisionKind.Create => back ? SlotActivity.RollingBack : SlotActivity.Starting,
            DecisionKind.Unsuppress => SlotActivity.Recovering,
            _ => null,
        };
        var isOver = decision.Kind is DecisionKind.CloseSet or DecisionKind.ReleaseSet or DecisionKind.MarkBootstrapped;
        var adds = decision.Kind == DecisionKind.Create || (decision.Kind == DecisionKind.Start && observation.Bootstrapped is null);
        foreach (var name in names)
        {
            if (adds) _added.TryAdd(name, now);
            else if (next is SlotActivity.Starting or SlotActivity.RollingBack) _restarted.Add(name);

            if (next is { } activity) Enter(name, activity, now);
            if (isOver) Leave(name, now);
        }
    }

    public void Troubled(DateTimeOffset at, string what) => _entries.Add(new JournalEntry(at, "Trouble", [], what));

    void IRollEvents.Progressed(StageProgress work) => progress?.Report(work);

    public RollTimeline Timeline(RollResult result)
    {
        var ended = clock.Now;
        EndWait(ended);
        EndHealth(ended);
        foreach (var name in _now.Keys.ToList()) Leave(name, ended);
        var services = result.Last.Ecs.Slots;
        var touches = TouchesOf(result);

        // A halt also names the slots that were to come next, and a prepared slot may never be stopped. Those kept serving.
        HashSet<string> changed = [.. _restarted, .. _added.Keys, .. touches.Select(touch => result.Goal.Slots[touch.Slot].Name)];
        var slots = result.Goal.Slots.Select((slot, index) => new TimelineSlot(
            slot.Name,
            slot.Zone,
            changed.Contains(slot.Name) ? _spans.GetValueOrDefault(slot.Name) ?? [] : [],
            index < services.Length ? HaltReason.RevisionName(services[index].TaskDefinition) : "")
        {
            Added = _added.TryGetValue(slot.Name, out var added) ? added : null,
            IsOnlyAdded = IsOnlyAdded(slot.Name),
        });
        var reason = result.End == RollEnd.Completed ? "" : result.Reason;
        return new RollTimeline(ended - result.Took, ended, RollOutcome.Of(result), reason, [.. slots], _health, [], _waits)
        {
            Sets = touches.LastOrDefault().Set,
            Elections = _elections,
        };
    }

    /// <summary>Returns the roll's slots, without those of an open set that the roll halted before it stopped them.</summary>
    internal List<SlotTouch> TouchesOf(RollResult result)
    {
        var record = result.Record;
        if (record is not { Direction: RollDirection.Forward, OpenSet.IsEmpty: false }) return [.. record.Touched];

        var view = new RollView(result.Last, result.Goal, result.Policy);
        var unstopped = (record.OpenSet & (view.Outdated - view.Leaving)).Where(slot => !_restarted.Contains(view.NameOf(slot)));
        return [.. record.Touched.Where(touch => !unstopped.Contains(touch.Slot))];
    }

    private static double? Fraction(Observation observation, Goal goal, Policy policy)
    {
        if (observation.Ecs.Slots.IsEmpty) return null;
        var view = new RollView(observation, goal, policy);
        return (double)view.Up.Count / goal.Slots.Length;
    }

    /// <summary>
    /// Only from what was measured, in this roll or the last one: an assumed time is wrong by far on a small cluster and not believed on a
    /// large one.
    /// </summary>
    private static string? Left(Observation observation, Goal goal, Policy policy)
    {
        var isRolling = observation.Cluster.Unread is null && observation.Record.RollId.Length > 0 && observation.Bootstrapped is not null;
        if (!isRolling || Fraction(observation, goal, policy) is null or 1) return null;
        var forecast = Planner.PlanRoll(observation, goal, policy).Forecast;
        return forecast is { Source: not ForecastSource.Assumed } ? $"{forecast.Short} left" : null;
    }

    private bool IsOnlyAdded(string slot) => _added.ContainsKey(slot) && !_restarted.Contains(slot);

    /// <summary>No later step is about a slot that was added, so its start ends when its node is seen in the cluster.</summary>
    private void EndStartsOfJoined(Observation observation, Goal goal)
    {
        if (_added.Count == 0 || observation.Cluster.Unread is not null) return;

        foreach (var name in goal.NamesOf(observation.Cluster.Joined).Where(IsOnlyAdded)) Leave(name, observation.At);
    }

    private void Enter(string slot, SlotActivity activity, DateTimeOffset now)
    {
        Leave(slot, now);
        _now[slot] = (activity, now);
    }

    private void Leave(string slot, DateTimeOffset now)
    {
        if (!_now.Remove(slot, out var was) || now <= was.Since) return;
        if (!_spans.TryGetValue(slot, out var spans)) _spans[slot] = spans = [];
        spans.Add(new SlotSpan(was.Activity, was.Since, now));
    }

    // A first deployment has no health before its first node: that is no unavailability.
    private void See(Observation observation)
    {
        var seen = observation.Cluster;
        if (seen.Unread is not null && _status is null) return;
        var status = seen.Unread is not null || seen.Health == HealthStatus.Unknown ? HealthStatus.Unavailable : seen.Health;
        if (_status?.Status != status)
        {
            EndHealth(observation.At);
            _status = (status, observation.At);
        }

        if (seen.ElectedMaster == ClusterSnapshot.Nowhere) return;
        if (_master != ClusterSnapshot.Nowhere && _master != seen.ElectedMaster) _elections++;
        _master = seen.ElectedMaster;
    }

    private void EndHealth(DateTimeOffset now)
    {
        if (_status is { } was && now > was.Since) _health.Add(new HealthSpan(was.Status, was.Since, now));
        _status = null;
    }

    private void EndWait(DateTimeOffset now)
    {
        if (_waiting is { } wait) _waits.Add(new TimelineWait(wait.Rule, wait.Why, wait.Since, now));
        _waiting = null;
    }
}
