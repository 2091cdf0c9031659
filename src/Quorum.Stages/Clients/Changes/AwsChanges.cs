using Amazon.ECS.Model;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;

namespace Quorum.Clients.Changes;

/// <summary>Announces the writes of an AWS client. A call that is not known to be harmless counts as one.</summary>
internal sealed class AwsChanges(ChangeWatch watch) : PipelineHandler
{
    /// <summary>This parameter holds the record of what is under way. Its name follows the cluster's path.</summary>
    public const string RecordParameter = "/roll/under-way";

    /// <summary>This parameter says where the stack's state is, and which run has locked it.</summary>
    public const string StackParameter = "/roll/stack";

    private const string LockParameter = "/roll/lock";

    private static readonly string[] Reading = ["Describe", "Get", "BatchGet", "BatchCheck", "List", "Filter"];

    public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        await watch.AnnounceAsync(Of(executionContext.RequestContext.OriginalRequest));
        return await base.InvokeAsync<T>(executionContext);
    }

    public static Change Of(AmazonWebServiceRequest request) => request switch
    {
        _ when Reading.Any(verb => request.GetType().Name.StartsWith(verb, StringComparison.Ordinal)) => Change.None,
        PutParameterRequest put => OfParameter(put.Name),
        DeleteParameterRequest delete => OfParameter(delete.Name),

        // Sessions and commands only carry requests to Elasticsearch, and those are announced by themselves.
        AmazonSimpleSystemsManagementRequest => Change.None,

        // A task outside a service pulls an image, or empties the volume of a slot that was stopped before.
        RegisterTaskDefinitionRequest or StartTaskRequest => Change.Prepares,
        _ when request.GetType().Namespace == typeof(Amazon.ECR.Model.PutImageRequest).Namespace => Change.Prepares,
        _ => Change.Lasts,
    };

    private static Change OfParameter(string name)
    {
        var isBookkeeping = name.EndsWith(LockParameter, StringComparison.Ordinal)
            || name.EndsWith(StackParameter, StringComparison.Ordinal)
            || name.EndsWith(RecordParameter, StringComparison.Ordinal);
        return isBookkeeping ? Change.None : Change.Lasts;
    }
}
