using Amazon.EC2;
using Amazon.ECS;
using Amazon.KeyManagementService;
using Amazon.S3;
using Amazon.SimpleSystemsManagement;
using Quorum.Aws;
using Quorum.Clients.Sharing;
using Quorum.Foundation;
using Quorum.Settings;
using Quorum.Stack.Engines;

namespace Quorum.Stack;

/// <summary>The clients with which a run looks at the account around a stack.</summary>
/// <param name="Signed">Makes a client that signs for a service, and has its address.</param>
internal sealed record StackClients(IAmazonECS Ecs, IAmazonEC2 Ec2, IAmazonSimpleSystemsManagement Ssm, Func<string, HttpClient> Signed)
{
    /// <summary>No other command of Quorum can be changing the cluster.</summary>
    public bool HoldsClusterLock { get; init; }

    /// <summary>Null when each reader exports the stack itself.</summary>
    public Facts? Facts { get; init; }

    /// <inheritdoc cref="AwsClients.SignedForAChangeAsync"/>
    public Func<string, Task<HttpClient>> SignedForAChange { get; init; } = service => Task.FromResult(Signed(service));

    /// <summary>Few runs need S3 or KMS, so their clients are made on first use.</summary>
    public required Func<IAmazonS3> S3 { get; init; }

    /// <inheritdoc cref="S3"/>
    public required Func<IAmazonKeyManagementService> Kms { get; init; }

    public static StackClients Of(AwsClients aws) =>
        new(aws.Ecs, aws.Ec2, aws.Ssm, aws.Signed) { S3 = aws.S3, Kms = aws.Kms, SignedForAChange = aws.SignedForAChangeAsync };
}

/// <summary>How a stage reaches a stack.</summary>
/// <param name="Handler">Carries the calls below <c>/_quorum/</c>. Null for the usual one.</param>
/// <param name="Clients">Null when the caller has none. The stack then makes its own.</param>
internal sealed record StackAccess(IClock Clock, HttpMessageHandler? Handler, Func<StackClients>? Clients)
{
    /// <summary>A stack that is only read takes the run's last export. Its engine then starts only when it is configured.</summary>
    public bool SharesExport { get; init; }

    public IStackEngine EngineOf(QuorumSettings settings, bool writes, IProgress<StageProgress> progress) => settings.Cloud == CloudKind.Aws
        ? new PulumiEngine(settings, writes, progress, Clock)
        : new EmbeddedEngine(settings, writes, EmbeddedAccountOf(settings), Clock);

    public EmbeddedAccount EmbeddedAccountOf(QuorumSettings settings) =>
        new(settings, Handler is null ? new LocalAccessKey(settings.LocalKeyFile).Client() : new(Handler, disposeHandler: false));
}
