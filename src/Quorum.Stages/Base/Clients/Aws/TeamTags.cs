using Amazon.ECS;
using Amazon.ECS.Model;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Ecr = Amazon.ECR.Model;
using Ssm = Amazon.SimpleSystemsManagement.Model;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Adds the team's tags to each request that creates a resource, because an account's policy may require tags at creation.
/// </summary>
internal sealed class TeamTags(IReadOnlyDictionary<string, string> tags) : PipelineHandler
{
    public List<Tag> ForEcs => [.. tags.Select(tag => new Tag { Key = tag.Key, Value = tag.Value })];

    public List<Ecr.Tag> ForEcr => [.. tags.Select(tag => new Ecr.Tag { Key = tag.Key, Value = tag.Value })];

    public List<Ssm.Tag> ForSsm => [.. tags.Select(tag => new Ssm.Tag { Key = tag.Key, Value = tag.Value })];

    public override Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        if (tags.Count > 0) AddTo(executionContext.RequestContext.OriginalRequest);
        return base.InvokeAsync<T>(executionContext);
    }

    /// <summary>
    /// Writes a parameter. SSM rejects a request that has both tags and Overwrite, so this first tries to create the parameter with tags,
    /// and overwrites it only if it exists.
    /// </summary>
    public async Task<Ssm.PutParameterResponse> PutAsync(Ssm.PutParameterRequest request, Func<Task<Ssm.PutParameterResponse>> send)
    {
        if (tags.Count == 0) return await send();

        var (overwrite, requestTags) = (request.Overwrite, request.Tags);
        try
        {
            request.Overwrite = false;
            request.Tags = [.. ForSsm.UnionBy(requestTags ?? [], tag => tag.Key)];
            return await send();
        }
        catch (Ssm.ParameterAlreadyExistsException) when (overwrite == true)
        {
            // The parameter keeps its tags when it is overwritten.
        }
        finally
        {
            (request.Overwrite, request.Tags) = (overwrite, requestTags);
        }

        return await send();
    }

    private void AddTo(AmazonWebServiceRequest request)
    {
        switch (request)
        {
            case CreateServiceRequest service:
                service.Tags = MergeWith(service.Tags);
                service.PropagateTags ??= PropagateTags.SERVICE;
                break;
            case UpdateServiceRequest serviceUpdate:
                serviceUpdate.PropagateTags ??= PropagateTags.SERVICE;
                break;
            case RegisterTaskDefinitionRequest definition:
                definition.Tags = MergeWith(definition.Tags);
                break;
            case StartTaskRequest task:
                task.Tags = MergeWith(task.Tags);
                break;
            case Ecr.CreateRepositoryRequest repository:
                repository.Tags = [.. ForEcr.UnionBy(repository.Tags ?? [], tag => tag.Key)];
                break;
        }
    }

    private List<Tag> MergeWith(List<Tag>? requestTags) => [.. ForEcs.UnionBy(requestTags ?? [], tag => tag.Key)];
}
