using System.Net;
using Amazon.ECR.Model;
using Amazon.ECS.Model;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Clients.Changes;

namespace Quorum.Clients.Aws.Pacing;

/// <summary>
/// Keeps the SDK from repeating a call that must not run twice. The SDK's own settings hold for a whole client, and
/// would also end the retries after throttling, which are safe. A call that is not listed here is sent once.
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
        catch (Exception e) when (MustNotRepeat(call, e))
        {
            // The exception has no status and no inner exception, because the SDK decides on a retry by those.
            var operation = call.RequestName[..^"Request".Length];
            throw new AmazonServiceException($"{operation} may or may not have been carried out: {e.Message}")
            {
                ErrorCode = "OutcomeUnknown",
            };
        }
    }

    private static bool MustNotRepeat(IRequestContext call, Exception failure) =>
        !IsIdempotent(call.OriginalRequest) && MayHaveRun(failure) && !call.CancellationToken.IsCancellationRequested;

    private static bool IsIdempotent(AmazonWebServiceRequest request) => request switch
    {
        UpdateServiceRequest update => update.ForceNewDeployment != true,
        PutLifecyclePolicyRequest or PutImageTagMutabilityRequest or PutImageScanningConfigurationRequest
            or BatchDeleteImageRequest or DeleteServiceRequest or TerminateSessionRequest => true,
        Amazon.ECS.Model.TagResourceRequest or Amazon.ECR.Model.TagResourceRequest or AddTagsToResourceRequest => true,
        // AWS answers a repeated call with "already done", and the callers expect that.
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
        // The SDK failed before it sent the call, for example because it has no credentials.
        AmazonClientException => false,
        // The lock's term had ended, so the call's body was not written.
        Rollout.TransientPortException => false,
        _ => true,
    };
}
