using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Cluster.Slots;

/// <summary>Finds a task definition revision with the desired content, and registers a new revision only if none matches.</summary>
internal sealed class TaskDefinitions(IAmazonECS ecs, EcsClusterReader cluster)
{
    /// <param name="current">The revision that the service has now; null when there is none.</param>
    /// <returns>ARN of the matching revision, or null when there is none.</returns>
    public async Task<string?> FindAsync(RegisterTaskDefinitionRequest wanted, string? current, CancellationToken cancellation)
    {
        // Check the service's current revision first: after a rollback, the family's newest revision is the one that failed.
        foreach (var candidate in new[] { current, wanted.Family }.OfType<string>())
        {
            var found = await cluster.DefinitionAsync(candidate, cancellation);
            if (found is null || TaskDefinitionContent.Of(found) != TaskDefinitionContent.Of(wanted)) continue;

            // A revision may come from the reader's cache, with an outdated status. A family never does.
            var fresh = candidate == current ? await cluster.FreshDefinitionAsync(candidate, cancellation) : found;
            if (fresh?.Status?.Value == TaskDefinitionStatus.ACTIVE.Value) return found.TaskDefinitionArn;
        }
        return null;
    }

    public async Task<string> RegisterAsync(RegisterTaskDefinitionRequest wanted, CancellationToken cancellation)
    {
        try
        {
            return await SendAsync(wanted, cancellation);
        }
        catch (TransientPortException)
        {
            // The call may have succeeded although its response was lost. Check first, because a retry would create a second revision.
            return await FindAsync(wanted, null, cancellation) ?? await SendAsync(wanted, cancellation);
        }
    }

    /// <summary>
    /// Returns the ARN of an active revision with this content. ECS does not let a service switch to a deregistered revision.
    /// </summary>
    /// <param name="register">If false, a missing revision is not registered, and a placeholder is returned instead.</param>
    internal async Task<string> EnsureAsync(
        TaskDefinition wanted, string clusterName, string slot, bool register, CancellationToken cancellation)
    {
        var copy = CopyOf(wanted, clusterName, slot);
        var found = await FindAsync(copy, wanted.TaskDefinitionArn, cancellation);
        return found ?? (register ? await RegisterAsync(copy, cancellation) : $"{wanted.Family}:(new revision)");
    }

    /// <summary>Returns a revision that equals the given revision except that it refers to these certificates.</summary>
    internal async Task<string> WithCertificatesAsync(
        string revision, TaskSecrets secrets, string slot, string? renewalLabel, CancellationToken cancellation)
    {
        var present = await cluster.FreshDefinitionAsync(revision, cancellation)
            ?? throw new StageException($"The task definition revision {revision} does not exist any more", Advice.Status);
        var renewed = new Revision(present).WithCertificates(secrets, slot);
        if (renewalLabel is not null) renewed = renewed.WithLabel(TaskDefinitionSpec.RenewalLabel, renewalLabel);
        return await EnsureAsync(renewed.Definition, secrets.Infra.ClusterName, slot, register: true, cancellation);
    }

    /// <summary>Returns a copy of the revision, labelled with the id of this restart.</summary>
    /// <param name="register">If false, a missing copy is not registered, and a placeholder is returned instead.</param>
    internal async Task<string> ForRestartAsync(
        string revision, string clusterName, string slot, string restartId, bool register, CancellationToken cancellation)
    {
        var present = await cluster.FreshDefinitionAsync(revision, cancellation)
            ?? throw new StageException($"The task definition revision {revision} does not exist any more", Advice.Status);
        if (TaskDefinitionContent.RestartOf(present) == restartId) return revision;

        var newest = await cluster.FreshDefinitionAsync(present.Family, cancellation);
        var isRegistered = newest is not null && TaskDefinitionContent.OnlyRestarts(present, newest);
        if (isRegistered && TaskDefinitionContent.RestartOf(newest!) == restartId) return newest!.TaskDefinitionArn;
        if (!register) return $"{present.Family}:(a copy)";

        var labelled = new Revision(present).WithLabel(TaskDefinitionSpec.RestartLabel, restartId);
        return await SendAsync(CopyOf(labelled.Definition, clusterName, slot), cancellation);
    }

    /// <summary>Copies every property that <see cref="TaskDefinitionSpec"/> sets into a new request.</summary>
    private static RegisterTaskDefinitionRequest CopyOf(TaskDefinition revision, string clusterName, string slot) => new()
    {
        Family = revision.Family,
        TaskRoleArn = revision.TaskRoleArn,
        ExecutionRoleArn = revision.ExecutionRoleArn,
        NetworkMode = revision.NetworkMode,
        RequiresCompatibilities = revision.RequiresCompatibilities,
        ContainerDefinitions = revision.ContainerDefinitions,
        Volumes = revision.Volumes,
        PlacementConstraints = revision.PlacementConstraints,
        Tags = [new Tag { Key = "quorum:cluster", Value = clusterName }, new Tag { Key = "quorum:slot", Value = slot }],
    };

    private async Task<string> SendAsync(RegisterTaskDefinitionRequest wanted, CancellationToken cancellation)
    {
        var response = await AwsFailures.Classify(
            $"ecs:RegisterTaskDefinition {wanted.Family}", () => ecs.RegisterTaskDefinitionAsync(wanted, cancellation), cancellation);
        return response.TaskDefinition.TaskDefinitionArn;
    }
}
