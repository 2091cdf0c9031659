using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Base.Cluster.Slots;
using Quorum.Operations.Rollback;
using Quorum.Rollout.Observing;

namespace Quorum.Scenarios.Operations.Rollback;

public sealed class RollbackGoalTests : GuardScenario
{
    [Fact]
    public async Task Slot_WithoutAService_IsRolledBackOnlyIfItHasAPreviousRevision()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var revisions = await new RevisionStore(cluster).ReadCurrentAsync(Lab.Cancellation);
        var plan = new RollbackPlan
        {
            Infra = cluster.Infra,
            Change = new() { Revisions = new Dictionary<string, string>() },
            PreviousRevisions = new Dictionary<string, Revision> { ["es-b1"] = revisions["es-b1"] },
            CurrentRevisions = new Dictionary<string, Revision>(),
            Services = revisions.Keys.ToDictionary(slot => slot, _ => SlotService.Absent),
            InstanceTypes = cluster.Infra.Slots.ToLookup(slot => slot.Name, slot => slot.InstanceType),
            StoredSecrets = new Dictionary<string, long>(),
            Tls = new(1, 1),
            PreviousPlatforms = null,
            AllowsDowngrade = false,
        };

        var goal = await new RollbackRun(cluster, new(new(), new()), null, plan).GoalAsync(register: false, Lab.Cancellation);

        var restored = Assert.Single(goal.Slots);
        Assert.Equal("es-b1", restored.Name);
        Assert.Equal(revisions["es-b1"].Definition.TaskDefinitionArn, restored.Target);
    }
}
