using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster.Slots;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Deployments.Points;

/// <summary>Reads and registers the slots' task definition revisions.</summary>
internal sealed class RevisionStore(ProvisionedCluster cluster)
{
    private const string ReadFailedMessage = "The task definitions could not be read";

    private readonly EcsClusterReader _reader = cluster.Context.EcsCluster;

    public static Dictionary<string, string> TargetsOf(Goal goal) =>
        goal.Slots.Where(slot => slot.Target is not null).ToDictionary(slot => slot.Name, slot => slot.Target!);

    /// <summary>Returns the revision of each slot's service.</summary>
    public Task<Dictionary<string, Revision>> ReadCurrentAsync(CancellationToken cancellation) => AwsFailures.Explain(
        ReadFailedMessage,
        "ecs:Describe*",
        async () => await ReadAsync(await cluster.Site.CurrentRevisionsAsync(cancellation), cancellation));

    /// <summary>Reads the given revision of each slot. Deleted revisions are left out.</summary>
    public Task<Dictionary<string, Revision>> ReadAsync(IEnumerable<KeyValuePair<string, string>> arns, CancellationToken cancellation) =>
        AwsFailures.Explain(ReadFailedMessage, "ecs:DescribeTaskDefinition", async () =>
    {
        var definitions = await Concurrently.SelectAsync(
            arns, async slot => (Slot: slot.Key, Found: await _reader.DefinitionAsync(slot.Value, cancellation)), cancellation);
        var ownRevisions = definitions.Where(each => TaskDefinitionSpec.ContainerOf(each.Found) is not null);
        return ownRevisions.ToDictionary(each => each.Slot, each => new Revision(each.Found!));
    });

    /// <summary>Returns a copy of the roll's target state in which the slots run the specified task definition revisions.</summary>
    /// <param name="register">If false, nothing is registered, and a slot that needs a new revision gets a placeholder.</param>
    public Task<Goal> GoalAsync(Goal goal, IReadOnlyDictionary<string, Revision> targets, bool register, CancellationToken cancellation) =>
        AwsFailures.Explain("The task definitions could not be registered", "ecs:*TaskDefinition, iam:PassRole", async () =>
    {
        var definitions = new TaskDefinitions(cluster.Context.Aws.Ecs, _reader);
        var slots = new List<RollSlot>();
        foreach (var slot in goal.Slots)
        {
            var target = targets.GetValueOrDefault(slot.Name);
            var arn = target is null
                ? slot.Target
                : await definitions.EnsureAsync(target.Definition, goal.ClusterName, slot.Name, register, cancellation);
            slots.Add(slot with { Target = arn, Version = target?.Version ?? slot.Version });
        }

        return new Goal(goal.ClusterName, slots);
    });
}
