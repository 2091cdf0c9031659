using Amazon.ECR.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Company;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>
/// Refuses a cluster's first deployment into another cluster's ECR repository, where each deploy role could delete the other's image. A
/// cluster that has run keeps its repository, because its nodes may pull only from there.
/// </summary>
internal static class SharedRepository
{
    public static async Task RequireOwnAsync(GuardedRun run)
    {
        var settings = run.Settings;
        var tags = await AwsFailures.Explain(
            $"Quorum could not check whether another cluster uses the ECR repository {settings.RepositoryName}",
            "ecr:DescribeImages, ecs:Describe*, ecs:List*, ssm:GetParameter",
            async () => await HasRunAsync(run) ? [] : await AwsFailures.Classify("ECR", () => TagsAsync(run), run.Cancellation));
        if (Evaluate(settings, tags) is { } refusal) throw refusal;
    }

    public static StageException? Evaluate(QuorumSettings settings, IEnumerable<string> tags)
    {
        var owners = tags
            .Where(tag => tag.StartsWith(LifecyclePolicy.KeepPrefix, StringComparison.Ordinal))
            .Select(tag => ImageRetention.ClusterOf(tag) ?? "a cluster of an earlier release")
            .Except([settings.ClusterName])
            .ToList();
        return owners.Count == 0 ? null : new(
            $"The first deployment of {settings.ClusterName} was refused. The ECR repository {settings.RepositoryName} has images of "
                + $"{Words.List(owners)}, and each cluster's deploy role could delete the other's images.",
            $"add this line to {ParameterFile.For(settings.Profile)}: \"RepositoryName\": \"{settings.ClusterName}/elasticsearch\"");
    }

    // The services also count, because the SSM parameter may be lost.
    private static async Task<bool> HasRunAsync(GuardedRun run)
    {
        if (await run.Context.Store.ReadBootstrappedAsync(run.Cancellation) is not null) return true;

        var services = await run.Context.EcsCluster.ServicesAsync(run.Cancellation);
        return services.Any(service => ForeignResources.IsOurs(service, run.Settings.ClusterName));
    }

    private static async Task<List<string>> TagsAsync(GuardedRun run)
    {
        try
        {
            var images = await new ImageRetention(run.Context.Aws.Ecr, run.Settings.RepositoryName).TaggedAsync(run.Cancellation);
            return [.. images.SelectMany(image => image.ImageTags ?? [])];
        }
        catch (RepositoryNotFoundException)
        {
            return [];
        }
    }
}
