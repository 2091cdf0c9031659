using Amazon.CloudWatchLogs;
using Amazon.EC2;
using Amazon.ECR;
using Amazon.ECS;
using Amazon.KeyManagementService;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.SecurityToken;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Clients.Aws;
using Quorum.Clients.Aws.Pacing;
using Quorum.Clients.Changes;

namespace Quorum.Aws;

// This part says what each client of the SDK does around its calls.
public sealed partial class AwsClients
{
    // All calls that we make to STS, S3, KMS and EC2 may be repeated.
    private sealed class StsClient(AmazonSecurityTokenServiceConfig config, AwsPace pace) : AmazonSecurityTokenServiceClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, pace);
        }
    }

    private sealed class S3Client(AmazonS3Config config, AwsPace pace) : AmazonS3Client(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, pace);
        }
    }

    private sealed class KmsClient(AmazonKeyManagementServiceConfig config, AwsPace pace) : AmazonKeyManagementServiceClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, pace);
        }
    }

    private sealed class Ec2Client(AmazonEC2Config config, AwsPace pace, ChangeWatch changes, CallPermit permit)
        : AmazonEC2Client(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, pace);
            LockFence.AddTo(pipeline, permit);
            pipeline.AddHandler(new AwsChanges(changes));
        }
    }

    private sealed class EcsClient(AmazonECSConfig config, AwsPace pace, ChangeWatch changes, TeamTags tags, CallPermit permit)
        : AmazonECSClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, pace);
            LockFence.AddTo(pipeline, permit);
            SafeRetries.AddTo(pipeline);
            pipeline.AddHandler(tags);
            pipeline.AddHandler(new AwsChanges(changes));
        }
    }

    private sealed class EcrClient(AmazonECRConfig config, AwsPace pace, ChangeWatch changes, TeamTags tags)
        : AmazonECRClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, pace);
            SafeRetries.AddTo(pipeline);
            pipeline.AddHandler(tags);
            pipeline.AddHandler(new AwsChanges(changes));
        }
    }

    private sealed class SsmClient(AmazonSimpleSystemsManagementConfig config, AwsPace pace, ChangeWatch changes, TeamTags tags)
        : AmazonSimpleSystemsManagementClient(config)
    {
        public override Task<PutParameterResponse> PutParameterAsync(
            PutParameterRequest request, CancellationToken cancellationToken = default) =>
            tags.PutAsync(request, () => base.PutParameterAsync(request, cancellationToken));

        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, pace);
            SafeRetries.AddTo(pipeline);
            pipeline.AddHandler(new AwsChanges(changes));
        }
    }

    private sealed class LogsClient(AmazonCloudWatchLogsConfig config, AwsPace pace) : AmazonCloudWatchLogsClient(config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            PacedRetries.AddTo(pipeline, Config, pace);
            SafeRetries.AddTo(pipeline);
        }
    }
}
