using Amazon.CloudWatchLogs;
using Amazon.EC2;
using Amazon.ECR;
using Amazon.ECS;
using Amazon.KeyManagementService;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.SecurityToken;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws.Consistency;
using Quorum.Base.Clients.Aws.Pacing;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Sharing;

namespace Quorum.Base.Clients.Aws;

// This file configures the request pipeline of each SDK client. A client that uses an assumed role bypasses the read cache, because a
// cached response would not show whether that role has permission to read.
internal sealed partial class AwsClients
{
    // All of Quorum's calls to STS, S3 and EC2 are safe to retry.
    private sealed class StsClient(AmazonSecurityTokenServiceConfig config, AwsClients aws) : AmazonSecurityTokenServiceClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, aws._rateLimiter);
            aws.Time.LearnFrom(pipeline);
            pipeline.AddHandler(new SharedReads(aws.Facts));
        }
    }

    private sealed class S3Client(AmazonS3Config config, AwsRateLimiter rateLimiter) : AmazonS3Client(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, rateLimiter);
        }
    }

    private sealed class KmsClient(AmazonKeyManagementServiceConfig config, AwsRateLimiter rateLimiter)
        : AmazonKeyManagementServiceClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, rateLimiter);
            SafeRetries.AddTo(pipeline);
        }
    }

    private sealed class Ec2Client(AmazonEC2Config config, AwsClients aws)
        : AmazonEC2Client(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, aws._rateLimiter);
            LockFence.AddTo(pipeline, aws.LockCheckAsync);
            pipeline.AddHandler(new AwsChanges(aws.Changes));
            pipeline.AddHandler(new SharedReads(aws.Facts));
        }
    }

    private sealed class EcsClient(AmazonECSConfig config, AwsClients aws)
        : AmazonECSClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, aws._rateLimiter);
            LockFence.AddTo(pipeline, aws.LockCheckAsync);
            SafeRetries.AddTo(pipeline);
            pipeline.AddHandler(aws.NewTags());
            pipeline.AddHandler(aws.StoppedSlots.NewRecorder());
            pipeline.AddHandler(new AwsChanges(aws.Changes));
            pipeline.AddHandler(new SharedReads(aws.Facts));
        }
    }

    private sealed class EcrClient(AmazonECRConfig config, AwsClients aws, Facts? cache)
        : AmazonECRClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, aws._rateLimiter);
            SafeRetries.AddTo(pipeline);
            pipeline.AddHandler(aws.NewTags());
            pipeline.AddHandler(new AwsChanges(aws.Changes));
            if (cache is not null) pipeline.AddHandler(new SharedReads(cache));
        }
    }

    private sealed class SsmClient(AmazonSimpleSystemsManagementConfig config, AwsClients aws, TeamTags tags, Facts? cache)
        : AmazonSimpleSystemsManagementClient(config), IHasAwsTime
    {
        public AwsTime Time => aws.Time;

        public override Task<PutParameterResponse> PutParameterAsync(
            PutParameterRequest request, CancellationToken cancellationToken = default) =>
            tags.PutAsync(request, () => base.PutParameterAsync(request, cancellationToken));

        public override Task<GetParameterResponse> GetParameterAsync(
            GetParameterRequest request, CancellationToken cancellationToken = default) =>
            ReadAsync(request, reads => reads.GetAsync(request, base.GetParameterAsync), cancellationToken);

        public override Task<GetParametersResponse> GetParametersAsync(
            GetParametersRequest request, CancellationToken cancellationToken = default) =>
            ReadAsync(request, reads => reads.GetAsync(request, base.GetParametersAsync), cancellationToken);

        public override Task<GetParametersByPathResponse> GetParametersByPathAsync(
            GetParametersByPathRequest request, CancellationToken cancellationToken = default) =>
            ReadAsync(request, reads => reads.ListAsync(request, base.GetParametersByPathAsync), cancellationToken);

        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, aws._rateLimiter);
            SafeRetries.AddTo(pipeline);
            aws.Time.LearnFrom(pipeline);
            pipeline.AddHandler(aws._parameters.NewRecorder());
            pipeline.AddHandler(new AwsChanges(aws.Changes));
            if (cache is not null) pipeline.AddHandler(new SharedReads(cache));
        }

        // Parameters are cached here instead of in the pipeline, so that a stale response never enters the cache.
        private Task<T> ReadAsync<T>(AmazonWebServiceRequest request, Func<ConsistentReads, Task<T>> read, CancellationToken cancellation)
        {
            var reads = new ConsistentReads(aws._parameters, cancellation);
            return cache is not null && SharedReads.KeyOfParameters(request) is { } key
                ? cache.ReadAsync(key, () => read(reads), cancellation)
                : read(reads);
        }
    }

    private sealed class LogsClient(AmazonCloudWatchLogsConfig config, AwsRateLimiter rateLimiter) : AmazonCloudWatchLogsClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, rateLimiter);
            SafeRetries.AddTo(pipeline);
        }
    }
}
