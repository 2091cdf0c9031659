using Amazon.ECS.Model;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;

namespace Quorum.Base.Clients.Changes;

/// <summary>Calls a listener before each write to AWS. Any request that is not known to be harmless counts as a write.</summary>
internal sealed class AwsChanges(WriteNotifier notifier) : PipelineHandler
{
    private static readonly string[] ReadVerbs = ["Describe", "Get", "BatchGet", "BatchCheck", "List", "Filter"];

    public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        await notifier.NotifyAsync(Of(executionContext.RequestContext.OriginalRequest));
        return await base.InvokeAsync<T>(executionContext);
    }

    public static bool OnlyReads(AmazonWebServiceRequest request) =>
        ReadVerbs.Any(verb => request.GetType().Name.StartsWith(verb, StringComparison.Ordinal));

    public static Change Of(AmazonWebServiceRequest request) => request switch
    {
        _ when OnlyReads(request) => Change.None,
        PutParameterRequest put => ClassifyParameterWrite(put.Name),
        DeleteParameterRequest delete => ClassifyParameterWrite(delete.Name),

        // SSM sessions and commands do not count as changes. They only carry Elasticsearch requests, which are classified separately.
        AmazonSimpleSystemsManagementRequest => Change.None,

        // Starting a standalone ECS task does not affect the running cluster: it only pulls an image or wipes a stopped slot's volume.
        RegisterTaskDefinitionRequest or StartTaskRequest => Change.Prepares,
        _ when request.GetType().Namespace == typeof(Amazon.ECR.Model.PutImageRequest).Namespace => Change.Prepares,
        _ => Change.Lasting,
    };

    private static Change ClassifyParameterWrite(string name) => RecordName.IsBookkeeping(name) ? Change.None : Change.Lasting;
}
