using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Driving;

/// <summary>The state of things in words, for a roll that was cancelled between two steps.</summary>
internal static class WhereItStands
{
    public static string Say(Observation observation, Goal goal, Policy policy)
    {
        if (observation.Ecs.Unread is not null) return "cancelled; the state of the slots is unknown, because ECS could not be read";
        var view = new RollView(observation, goal, policy);
        var parts = new List<string>();
        Add("on the new revision", view.Up & observation.Record.TouchedSlots);
        Add("down", view.Stopped);
        Add("down, with the instance not replaced yet", view.ToReplace);
        Add("down, waiting for a new instance", view.AwaitingInstance);
        Add("being stopped", view.Stopping);
        Add("being started", view.Starting);
        Add("not restarted yet", view.Outdated);
        Add("still registered with Elasticsearch's node shutdown API (the next run clears that)", view.OurRecords);
        var direction = observation.Record.Direction == RollDirection.Back ? "cancelled during a rollback" : "cancelled between two steps";
        return parts.Count == 0 ? $"{direction}: every slot is up" : $"{direction}: {string.Join("; ", parts)}";

        void Add(string what, SlotSet slots)
        {
            if (!slots.IsEmpty) parts.Add($"{goal.Names(slots)} {(slots.Count == 1 ? "is" : "are")} {what}");
        }
    }
}
