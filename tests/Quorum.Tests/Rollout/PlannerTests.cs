using Quorum.Rollout;
using Quorum.Rollout.Planning;

namespace Quorum.Tests.Rollout;

/// <summary>The plan tells in advance what the roll would do.</summary>
public sealed class PlannerTests
{
    private static readonly Goal Goal = Make.Goal(3, 2);

    // A slot whose desired count somebody had set to 0 had no line in the plan: "nothing to roll: every slot runs its target revision".
    [Fact]
    public void Plan_SlotStoppedBySomebody_IsListedFirstAsSuch()
    {
        var same = new Goal("q", Goal.Slots.Select(slot => slot with { Target = Make.Arn(slot.Name, 1) }));
        Assert.True(Planner.PlanRoll(Make.Calm(same), same, Policy.Default).NothingToDo);
        var stopped = Make.Calm(same, ecs: e => e.With(1, s => s with { Desired = 0, LiveTasks = 0, Task = null }));
        var plan = Planner.PlanRoll(stopped, same, Policy.Default);
        Assert.Equal(("start", "es-a2"), (Assert.Single(plan.Steps).What, plan.Steps[0].Slots.Single()));
        Assert.StartsWith(
            "  1. start es-a2\n     why: the slot is stopped (the desired count is 0 and no task runs)",
            plan.ToString(),
            StringComparison.Ordinal);
        Assert.Null(plan.Forecast);
        Assert.DoesNotContain(plan.Steps, step => step.TakesDown);
    }

    [Fact]
    public void Order_OfTiersInAVersionChange_IsFrozenColdWarmHotOtherNeitherMaster()
    {
        SlotRoles[] kinds =
            [SlotRoles.Master, SlotRoles.Other, SlotRoles.Data, SlotRoles.Hot, SlotRoles.Warm, SlotRoles.Cold, SlotRoles.Frozen];
        var goal = Make.Goal(3, 7, version: "8.18.1", roles: name => kinds[name[^1] - '1']);
        var plan = Planner.PlanRoll(Make.Calm(goal), goal, Policy.Default with { Canary = false });
        var order = plan.Steps.Select(step => goal.Slots[goal.IndexOf(step.Slots[0])].Phase).ToList();
        Assert.Equal(order.Order(), order);
        Assert.Equal(7, order.Distinct().Count());
        Assert.Equal(6 * 3 + 3, plan.Steps.Length);
    }

    [Fact]
    public void Plan_SameInput_IsTheSameToTheByteAndNamesWhatBlocks()
    {
        var text = Text(Make.Goal(3, 2));
        Assert.Equal(text, Text(Make.Goal(3, 2)));
        Assert.Contains("1. canary es-a2", text, StringComparison.Ordinal);
        Assert.Contains("blocked now by zero-replicas", text, StringComparison.Ordinal);
        foreach (var slot in Goal.Slots) Assert.Contains(slot.Name, text, StringComparison.Ordinal);

        static string Text(Goal goal)
        {
            var blocked = Make.Calm(goal, cluster: c => c with { Shards = [Make.Shard("scratch", 0, 3)] });
            return Planner.PlanRoll(blocked, goal, Policy.Default).ToString();
        }
    }
}
