using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Rollout;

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

    private async Task<string> SendAsync(RegisterTaskDefinitionRequest wanted, CancellationToken cancellation)
    {
        var answer = await AwsFailures.Classify(
            $"ecs:RegisterTaskDefinition {wanted.Family}", () => ecs.RegisterTaskDefinitionAsync(wanted, cancellation), cancellation);
        return answer.TaskDefinition.TaskDefinitionArn;
    }
}
