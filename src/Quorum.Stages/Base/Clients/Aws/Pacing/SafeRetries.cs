using System.Net;
using Amazon.ECR.Model;
using Amazon.ECS.Model;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Changes;

namespace Quorum.Base.Clients.Aws.Pacing;

/// <summary>
/// Stops the SDK from retrying a non-idempotent call that AWS may already have executed, for example after a timeout. Throttled calls are
/// still retried, which would not be possible with the SDK's retries turned off.
/// </summary>
internal sealed class SafeRetries : PipelineHandler
{
    public static void AddTo(RuntimePipeline pipeline) => pipeline.AddHandlerAfter<RetryHandler>(new SafeRetries());

    public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        var call = executionContext.RequestContext;
        try
        {
            return await base.InvokeAsync<T>(executionContext);
        }
        catch (Exception e) when (MustNotRetry(call, e))
        {
            // The new exception has no status code and no inner exception, because either could make the SDK retry the call.
            var operation = call.RequestName[..^"Request".Length];
            throw new AmazonServiceException($"{operation} may or may not have been carried out. {e.Message}")
            {
                ErrorCode = "OutcomeUnknown",
            };
        }
    }

    private static bool MustNotRetry(IRequestContext call, Exception failure) =>
        !IsIdempotent(call.OriginalRequest) && MayHaveRun(failure) && !call.CancellationToken.IsCancellationRequested;

    private static bool IsIdempotent(AmazonWebServiceRequest request) => request switch
    {
        UpdateServiceRequest update => update.ForceNewDeployment != true,
        PutLifecyclePolicyRequest or PutImageTagMutabilityRequest or PutImageScanningConfigurationRequest
            or BatchDeleteImageRequest or DeleteServiceRequest or TerminateSessionRequest => true,
        Amazon.ECS.Model.TagResourceRequest or Amazon.ECR.Model.TagResourceRequest or AddTagsToResourceRequest => true,
        // If one of these calls is repeated, AWS responds that it is already done, and the callers handle that response.
        PutParameterRequest or DeleteParameterRequest or CreateServiceRequest or PutImageRequest
            or Amazon.CloudWatchLogs.Model.CreateLogStreamRequest => true,
        _ => AwsChanges.OnlyReads(request),
    };

    private static bool MayHaveRun(Exception failure) => failure switch
    {
        AmazonServiceException answer => answer.StatusCode
            is < HttpStatusCode.BadRequest or HttpStatusCode.RequestTimeout or >= HttpStatusCode.InternalServerError,
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } => false,
        HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError } => false,
        // AWS never received the call, because the SDK failed first, for example for lack of credentials.
        AmazonClientException => false,
        // Quorum stopped the call before AWS received it, because this run's lock on the cluster may have expired.
        Quorum.Rollout.Driving.TransientPortException => false,
        _ => true,
    };
}
