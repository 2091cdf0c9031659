using System.Net;
using Amazon.EC2;
using Amazon.EC2.Model;
using Amazon.ECS;
using Amazon.ECS.Model;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Access;
using Task = System.Threading.Tasks.Task;

namespace Infra.Tests.Automation;

/// <summary>
/// Base class for tests that run the stages against a fake Pulumi CLI and a fake AWS account. The initial state was recorded from a real
/// stack after its first update.
/// </summary>
[Collection("PATH")]
public abstract class PulumiTest : IDisposable
{
    private protected readonly FakePulumi pulumi = new() { State = Recorded.Text(9, "state") };
    private protected readonly List<StageProgress> progress = [];

    private protected QuorumSettings Settings => Configs.Local(pulumi.Root) with
    {
        Cloud = CloudKind.Aws,
        Profile = "prod",
        ClusterName = Recorded.Cluster,
        AccountId = Recorded.Account,
        Region = Recorded.Region,
    };

    /// <summary>Which of the cluster's resources exist in the account: "services", "instances", "volumes" or "nothing".</summary>
    private protected string ExistingResources { get; set; } = "nothing";

    private protected bool HoldsClusterLock { get; set; } = true;

    /// <summary>Every value that was written to the stack's record in SSM, with the newest last.</summary>
    private protected List<string> WrittenStackRecords { get; } = ["null"];

    /// <summary>Returns the response to a raw HTTP request to AWS, given the request's method, path and body.</summary>
    private protected Func<string, string> RespondToHttp { get; set; } = request => throw new InvalidOperationException(request);

    private protected ProvisionStage Stage => new() { Clients = Clients };

    private protected SynchronousProgress<StageProgress> Progress => new(progress.Add);

    public void Dispose() => pulumi.Dispose();

    private protected StackClients Clients() => new(
        Scripted.Client<IAmazonECS>(Respond),
        Scripted.Client<IAmazonEC2>(Respond),
        Scripted.Client<IAmazonSimpleSystemsManagement>(Respond),
        _ => new(Handler()) { BaseAddress = new("http://127.0.0.1") })
    {
        HoldsClusterLock = HoldsClusterLock,
        S3 = () => StubbedSdk.S3(Handler()),
        Kms = () => StubbedSdk.Kms(Handler()),
    };

    private protected Task<StageOutcome> DestroyAsync(params string[] dataToDelete) => DestroyAsync(Settings, dataToDelete);

    /// <summary>Runs the stack's part of <c>Destroy</c>. The fake account has no nodes to stop.</summary>
    private protected async Task<StageOutcome> DestroyAsync(QuorumSettings settings, params string[] dataToDelete)
    {
        var access = new StackAccess(SystemClock.Instance, Clients);
        using var stack = await ClusterStack.OpenAsync(access, settings, canWrite: true, Progress, default);
        await stack.RepairAsync(default);

        var teardown = new Teardown(stack, dataToDelete, Progress);
        if (teardown.NoStackOutcome is { } noStackOutcome) return noStackOutcome;

        var plan = await teardown.PlanAsync(default);
        return await teardown.RunAsync(plan, stopCluster: () => Task.CompletedTask, beforeDeletion: () => Task.CompletedTask, default);
    }

    private protected async Task<IReadOnlyList<InfraChange>> PreviewAsync(string? options = null) =>
        (await Stage.PlanAsync(Settings.WithInfraOptions(options), Progress, default)).Changes;

    private protected Task<ProvisionResult> RunAsync(string? options = null) => RunAsync(Settings.WithInfraOptions(options));

    private protected Task<ProvisionResult> RunAsync(QuorumSettings wanted) => Stage.RunAsync(wanted, Progress, default);

    private protected Task WriteRecordAsync(StackRecord record) => record.WriteAsync(Clients().Ssm, Settings);

    private object Respond(object request)
    {
        if (request is PutParameterRequest put) WrittenStackRecords.Add(put.Value);
        return request switch
        {
            PutParameterRequest => new PutParameterResponse(),
            GetParameterRequest => new GetParameterResponse { Parameter = new() { Value = WrittenStackRecords[^1] } },
            DescribeVolumesRequest =>
                new DescribeVolumesResponse { Volumes = ExistingResources == "volumes" ? [new() { VolumeId = "v" }] : [] },
            ListServicesRequest => new ListServicesResponse { ServiceArns = ExistingResources == "services" ? ["es-a1"] : [] },
            DescribeServicesRequest => new DescribeServicesResponse { Services = [new() { Status = "ACTIVE" }] },
            ListContainerInstancesRequest =>
                new ListContainerInstancesResponse { ContainerInstanceArns = ExistingResources == "instances" ? ["one"] : [] },
            _ => new DescribeContainerInstancesResponse { ContainerInstances = [new()] },
        };
    }

    private StubHandler Handler() => new(async (request, cancellationToken) =>
    {
        var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
        var answer = body.StartsWith("Action=DescribeAutoScalingGroups&", StringComparison.Ordinal)
            ? "<DescribeAutoScalingGroupsResponse><AutoScalingGroups/></DescribeAutoScalingGroupsResponse>"
            : RespondToHttp($"{request.Method} {request.RequestUri!.PathAndQuery} {body}");
        return new(HttpStatusCode.OK) { Content = new StringContent(answer) };
    });
}
