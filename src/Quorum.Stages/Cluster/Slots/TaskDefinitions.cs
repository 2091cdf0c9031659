using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Roll;

/// <summary>Finds the revision with the wanted content, and registers a new one only when there is none.</summary>
public sealed class TaskDefinitions(IAmazonECS ecs, EcsClusterReader cluster)
{
    /// <param name="current">The revision that the service has now; null when there is none.</param>
    /// <returns>ARN of the matching revision, or null when there is none.</returns>
    public async Task<string?> FindAsync(RegisterTaskDefinitionRequest wanted, string? current, CancellationToken cancellation)
    {
        var content = TaskDefinitionContent.Of(wanted);
        // The service's own first: after a rollback the newest revision of the family is the bad one.
        foreach (var candidate in new[] { current, wanted.Family }.OfType<string>())
        {
            var found = await cluster.FreshDefinitionAsync(candidate, cancellation);
            if (found is not null && found.Status?.Value == TaskDefinitionStatus.ACTIVE.Value && TaskDefinitionContent.Of(found) == content)
                return found.TaskDefinitionArn;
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
            // Each call makes a revision, and perhaps only the answer was lost.
            return await FindAsync(wanted, null, cancellation) ?? await SendAsync(wanted, cancellation);
        }
    }

    /// <summary>ECS gives no service a revision that somebody has deregistered, so the goal gets a copy in its place.</summary>
    /// <param name="register">False: writes nothing, and leaves such a revision in the goal.</param>
    internal async Task<Goal> WithActiveRevisionsAsync(Goal goal, bool register, CancellationToken cancellation)
    {
        var slots = new List<RollSlot>();
        foreach (var slot in goal.Slots)
        {
            var revision = slot.Target is null ? null : await cluster.FreshDefinitionAsync(slot.Target, cancellation);
            if (slot.Target is not null && revision is null)
                throw new StageException($"{slot.Target} does not exist any more", "deploy the version or configuration you want back");
            if (revision is null || revision.Status?.Value == TaskDefinitionStatus.ACTIVE.Value)
            {
                slots.Add(slot);
                continue;
            }
            var copy = CopyOf(revision, goal.ClusterName, slot.Name);
            var found = await FindAsync(copy, null, cancellation);
            slots.Add(slot with { Target = found ?? (register ? await RegisterAsync(copy, cancellation) : slot.Target) });
        }
        return new(goal.ClusterName, slots);
    }

    /// <summary>Returns a revision that names these certificates, and is like the given one in all else.</summary>
    internal async Task<string> WithCertificatesAsync(
        string revision, TaskSecrets secrets, string slot, string? renewal, CancellationToken cancellation)
    {
        var present = await cluster.FreshDefinitionAsync(revision, cancellation)
            ?? throw new StageException($"{revision} does not exist any more", Advice.Status);
        var copy = CopyOf(present, secrets.Infra.ClusterName, slot);

        var container = TaskDefinitionSpec.ContainerOf(present)!;
        var certificates = secrets.For(slot)
            .Where(pair => TaskSecrets.IsOfACertificate(pair.Key))
            .Select(pair => new Secret { Name = pair.Key, ValueFrom = pair.Value });
        container.Secrets = [.. container.Secrets.Where(secret => !TaskSecrets.IsOfACertificate(secret.Name)), .. certificates];
        if (renewal is not null) (container.DockerLabels ??= [])[TaskDefinitionSpec.RenewalLabel] = renewal;

        return await FindAsync(copy, revision, cancellation) ?? await RegisterAsync(copy, cancellation);
    }

    /// <summary>Returns a revision that lacks these secure settings, and is like the given one in all else.</summary>
    internal async Task<string> WithoutSecureSettingsAsync(
        string revision, IReadOnlyList<string> settings, string clusterName, string slot, CancellationToken cancellation)
    {
        var present = await cluster.FreshDefinitionAsync(revision, cancellation)
            ?? throw new StageException($"{revision} does not exist any more", Advice.Status);

        var container = TaskDefinitionSpec.ContainerOf(present)!;
        container.Secrets.RemoveAll(secret => settings.Contains(TaskSecrets.SettingIn(secret.Name)));
        if (container.Environment.Find(variable => variable.Name == SecureSettings.Variable) is { } fingerprint)
        {
            fingerprint.Value = SecureSettings.Without(fingerprint.Value, settings);
            if (fingerprint.Value.Length == 0) container.Environment.Remove(fingerprint);
        }

        var copy = CopyOf(present, clusterName, slot);
        return await FindAsync(copy, null, cancellation) ?? await RegisterAsync(copy, cancellation);
    }

    /// <summary>Returns a copy of the revision that has the label of this restart.</summary>
    /// <param name="register">False writes nothing, and returns a placeholder for a copy that is still to be made.</param>
    internal async Task<string> ForRestartAsync(
        string revision, string clusterName, string slot, string restart, bool register, CancellationToken cancellation)
    {
        var present = await cluster.FreshDefinitionAsync(revision, cancellation)
            ?? throw new StageException($"{revision} does not exist any more", Advice.Status);
        if (TaskDefinitionContent.RestartOf(present) == restart) return revision;

        var newest = await cluster.FreshDefinitionAsync(present.Family, cancellation);
        var isMade = newest is not null && TaskDefinitionContent.OnlyRestarts(present, newest);
        if (isMade && TaskDefinitionContent.RestartOf(newest!) == restart) return newest!.TaskDefinitionArn;
        if (!register) return $"{present.Family}:(a copy)";

        (TaskDefinitionSpec.ContainerOf(present)!.DockerLabels ??= [])[TaskDefinitionSpec.RestartLabel] = restart;
        return await SendAsync(CopyOf(present, clusterName, slot), cancellation);
    }

    /// <summary>All that <see cref="TaskDefinitionSpec"/> sets.</summary>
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
        var answer = await AwsFailures.Classify(
            $"ecs:RegisterTaskDefinition {wanted.Family}", () => ecs.RegisterTaskDefinitionAsync(wanted, cancellation), cancellation);
        return answer.TaskDefinition.TaskDefinitionArn;
    }
}
