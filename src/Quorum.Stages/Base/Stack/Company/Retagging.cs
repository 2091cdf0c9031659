using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Company;

/// <summary>Applies the team's tags to the existing resources that Quorum has created outside the Pulumi stack.</summary>
internal sealed class Retagging(AwsClients aws, QuorumSettings settings, CancellationToken cancellation)
{
    private readonly TeamTags _tags = new(settings.Infra.Tags);

    /// <returns>The number of resources that were tagged.</returns>
    public Task<int> RunAsync() => AwsFailures.Explain(
        "The cluster's services, repositories and parameters could not be tagged",
        "ecr:TagResource, ecs:TagResource, ssm:AddTagsToResource",
        () => AwsFailures.Classify("tags", TagAllAsync, cancellation));

    private async Task<int> TagAllAsync() => await TagServicesAsync() + await TagRepositoriesAsync() + await TagParametersAsync();

    private async Task<int> TagServicesAsync()
    {
        var services = await new EcsClusterReader(aws.Ecs, settings.EcsClusterName).ServicesAsync(cancellation);
        var arns = services.Where(service => ForeignResources.IsOurs(service, settings.ClusterName))
            .SelectMany(service => new[] { service.ServiceArn, service.TaskDefinition })
            .ToList();
        foreach (var arn in arns) await aws.Ecs.TagResourceAsync(new() { ResourceArn = arn, Tags = _tags.ForEcs }, cancellation);

        return arns.Count;
    }

    private async Task<int> TagRepositoriesAsync()
    {
        var tagged = 0;
        foreach (var imageSettings in settings.Kibana ? new[] { settings, settings.OfKibana } : [settings])
        {
            if (await new EcrRepository(aws.Ecr, imageSettings).FindAsync(cancellation) is not { } repository) continue;

            await aws.Ecr.TagResourceAsync(new() { ResourceArn = repository.RepositoryArn, Tags = _tags.ForEcr }, cancellation);
            tagged++;
        }

        return tagged;
    }

    private async Task<int> TagParametersAsync()
    {
        var store = new SecretStore(aws.Ssm, Redaction.Shared);
        var clusterParameters = await store.NamesAsync(settings.ParameterPath, cancellation);
        var caParameters = await store.NamesAsync(settings.Infra.CaPath, cancellation);
        foreach (var name in clusterParameters.Concat(caParameters))
        {
            await aws.Ssm.AddTagsToResourceAsync(
                new() { ResourceType = ResourceTypeForTagging.Parameter, ResourceId = name, Tags = _tags.ForSsm }, cancellation);
        }

        return clusterParameters.Count + caParameters.Count;
    }
}
