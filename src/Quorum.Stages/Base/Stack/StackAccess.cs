using Amazon.EC2;
using Amazon.ECS;
using Amazon.KeyManagementService;
using Amazon.S3;
using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>The AWS clients that a run uses to inspect the stack's account.</summary>
/// <param name="CreateSignedClient">Creates an HTTP client that sends signed requests to the given AWS service.</param>
internal sealed record StackClients(
    IAmazonECS Ecs, IAmazonEC2 Ec2, IAmazonSimpleSystemsManagement Ssm, Func<string, HttpClient> CreateSignedClient)
{
    /// <summary>True if this run holds the cluster lock, so no other Quorum command can be changing the cluster.</summary>
    public bool HoldsClusterLock { get; init; }

    /// <summary>The run's cache, which holds the stack export. If null, every read exports the stack again.</summary>
    public Facts? Facts { get; init; }

    /// <inheritdoc cref="AwsClients.SigningWriteClientAsync"/>
    public Func<string, Task<HttpClient>> CreateWriteClient { get; init; } = service => Task.FromResult(CreateSignedClient(service));

    /// <summary>Few runs need S3 or KMS, so these clients are created on first use.</summary>
    public required Func<IAmazonS3> S3 { get; init; }

    /// <inheritdoc cref="S3"/>
    public required Func<IAmazonKeyManagementService> Kms { get; init; }

    public static StackClients Of(AwsClients aws) =>
        new(aws.Ecs, aws.Ec2, aws.Ssm, aws.SigningClient) { S3 = aws.S3, Kms = aws.Kms, CreateWriteClient = aws.SigningWriteClientAsync };
}

/// <summary>The dependencies that a stage needs to open a stack.</summary>
/// <param name="Clients">The caller's AWS clients. If null, the stack creates its own.</param>
internal sealed record StackAccess(IClock Clock, Func<StackClients>? Clients)
{
    /// <summary>
    /// True if read-only callers share one cached export of the Pulumi state for the run. If false, Pulumi exports the state each time the
    /// stack is opened.
    /// </summary>
    public bool SharesExport { get; init; }

    public IStackEngine EngineOf(QuorumSettings settings, bool canWrite, IProgress<StageProgress> progress) =>
        settings.Cloud == CloudKind.Aws
            ? new PulumiEngine(settings, canWrite, progress, Clock)
            : new EmbeddedEngine(settings, canWrite, EmbeddedAccountOf(settings), Clock);

    public EmbeddedAccount EmbeddedAccountOf(QuorumSettings settings) => new(settings, new LocalAccessKey(settings.LocalKeyFile).Client());
}
