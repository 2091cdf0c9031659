using System.Net;
using Amazon.ECR.Model;
using Amazon.ECS.Model;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.SimpleSystemsManagement.Model;

namespace Quorum.Aws;

/// <summary>
/// Keeps the SDK from repeating a call that must not run twice. The SDK's own settings hold for a whole client, and would also end the
/// retries after throttling, which are safe. A call that is not listed here is sent once.
/// </summary>
internal sealed class SafeRetries : PipelineHandler
{
    private static readonly string[] Reading = ["Describe", "Get", "BatchGet", "List", "Filter"];

    public static void AddTo(RuntimePipeline pipeline)
    {
        pipeline.Handlers.OfType<RetryHandler>().Single().RetryPolicy.ThrottlingErrorCodes.Add(AwsFailures.WriteConflict);
        pipeline.AddHandlerAfter<RetryHandler>(new SafeRetries());
    }

    public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        var call = executionContext.RequestContext;
        try
        {
            return await base.InvokeAsync<T>(executionContext);
        }
        catch (Exception e) when (!IsIdempotent(call.OriginalRequest) && MayHaveRun(e) && !call.CancellationToken.IsCancellationRequested)
        {
            // Without a status and an inner exception: those are what the SDK retries by.
            throw new AmazonServiceException($"{call.RequestName[..^"Request".Length]} may or may not have been carried out: {e.Message}")
            {
                ErrorCode = "OutcomeUnknown",
            };
        }
    }

    private static bool IsIdempotent(AmazonWebServiceRequest request) => request switch
    {
        UpdateServiceRequest update => update.ForceNewDeployment != true,
        PutLifecyclePolicyRequest or PutImageTagMutabilityRequest or PutImageScanningConfigurationRequest or BatchDeleteImageRequest
            or DeleteServiceRequest or TerminateSessionRequest => true,
        // A repetition is told that its work is done, and the callers expect that.
        PutParameterRequest or DeleteParameterRequest or CreateServiceRequest or PutImageRequest
            or Amazon.CloudWatchLogs.Model.CreateLogStreamRequest => true,
        _ => Reading.Any(verb => request.GetType().Name.StartsWith(verb, StringComparison.Ordinal)),
    };

    private static bool MayHaveRun(Exception failure) => failure switch
    {
        AmazonServiceException answer => answer.StatusCode
            is < HttpStatusCode.BadRequest or HttpStatusCode.RequestTimeout or >= HttpStatusCode.InternalServerError,
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError } => false,
        // Missing credentials, for example.
        AmazonClientException => false,
        _ => true,
    };
}
