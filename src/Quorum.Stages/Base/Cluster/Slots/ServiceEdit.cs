using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Slots;

/// <summary>A change that somebody other than Quorum has made to a slot's ECS service, for example in the ECS console.</summary>
internal sealed record ServiceEdit(string Slot, string What, Remedy Remedy) : Problem(What, Remedy)
{
    public bool IsUndoneByARestart { get; private init; }

    /// <summary>Compares the services with what the last roll left.</summary>
    public static Task<List<ServiceEdit>> FindAsync(ProvisionedCluster cluster, CancellationToken cancellation) => AwsFailures.Explain(
        "The slots' services could not be checked for manual changes", "ecs:DescribeServices, ssm:GetParameter", async () =>
    {
        // The services are read first, because Quorum writes its records before it changes a service.
        var (context, goal) = (cluster.Context, cluster.PresentGoal);
        var staying = cluster.Infra.Slots.Where(slot => !slot.Leaving).Select(slot => slot.Name);
        var services = await context.EcsCluster.ServicesAsync(staying, cancellation);
        var record = await cluster.Site.Store.ReadRecordAsync(goal, cancellation);
        var mayHaveStoppedSlots = record is { End: RollEnd.Running or RollEnd.Halted }
            || await context.UnfinishedWorkStore.ReadAsync(cancellation) is not [];

        List<ServiceEdit> edits = [];
        foreach (var service in services.Where(service => service.Status == "ACTIVE"))
        {
            var (slot, revision, count) = (service.ServiceName, HaltReason.RevisionName(service.TaskDefinition), service.DesiredCount);
            var isOwnFamily = revision.Split(':')[0] == TaskDefinitionSpec.Family(goal.ClusterName, slot);
            if (record is not null && !(isOwnFamily && record.Explains(goal.IndexOf(slot), service.TaskDefinition)))
                edits.Add(OfRevision(slot, revision));

            if (count > 1 || (count == 0 && !mayHaveStoppedSlots)) edits.Add(OfCount(slot, count, context.Settings.EcsClusterName));
        }

        return edits;
    });

    public override string ToString() => $"{What} → {Remedy}";

    private static ServiceEdit OfRevision(string slot, string revision) => new(
        slot,
        $"the task definition of {slot} was changed by hand to {revision}, and the next deployment undoes that",
        $"to keep the change, make it in your repository; then run {Advice.Deploy}")
    {
        IsUndoneByARestart = true,
    };

    private static ServiceEdit OfCount(string slot, int? count, string ecsCluster)
    {
        var update = ShellCommand.Of($"aws ecs update-service --cluster {ecsCluster} --service {slot} --desired-count 1");
        var remedy = count == 0 ? (Remedy)$"to start the slot, run {Advice.StartSlots}" : $"run this in the cluster's region: {update}";
        return new(slot, $"the desired count of {slot} was changed by hand to {count}, but a slot runs one task", remedy);
    }
}
