using System.Net;
using System.Text.Json;
using Amazon.EC2;
using Amazon.EC2.Model;
using Amazon.ECS;
using Amazon.ECS.Model;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Local;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Access;
using Task = System.Threading.Tasks.Task;

namespace Infra.Tests.Automation;

/// <summary>Tests how Quorum determines which cluster owns a stack, and which run holds the stack's lock.</summary>
public sealed class StackOwnershipTests
{
    private const int UnusedPid = 99999999;

    private static readonly DateTimeOffset StartTime = new(2026, 11, 20, 10, 0, 0, TimeSpan.Zero);

    /// <summary>A run on another machine that held the cluster's lock.</summary>
    private static readonly EngineRun Run = new(new("ci", "runner", UnusedPid, StartTime), "elsewhere", true, StartTime.AddMinutes(1));

    private static readonly StackLock RunLock = Run.Runner with { Since = StartTime.AddSeconds(30) };

    private static readonly StackLock LiveProcessLock = RunLock with { Pid = Environment.ProcessId };

    private static Dictionary<string, (EngineRun Run, StackLock Lock)> Locks => new()
    {
        ["the run's"] = (Run, RunLock),
        ["another user's"] = (Run, RunLock with { User = "ann" }),
        ["another machine's"] = (Run, RunLock with { Host = "laptop" }),
        ["taken after the command had ended"] = (Run.EndedAt(StartTime.AddSeconds(10)), RunLock),
        ["of a run without the cluster's lock"] = (Run with { HeldClusterLock = false }, RunLock),
        ["with an id that a process here has too"] = (Run, LiveProcessLock),
        ["of an engine here that goes on"] = (Run with { Place = Processes.HostIdentity }, LiveProcessLock),
        ["of an engine within this process"] = (
            Run with { Place = Processes.HostIdentity, Runner = Run.Runner with { Pid = Environment.ProcessId } }, LiveProcessLock),
    };

    [Theory]
    [InlineData("the run's", true)]
    [InlineData("another user's", false)]
    [InlineData("another machine's", false)]
    [InlineData("taken after the command had ended", false)]
    [InlineData("of a run without the cluster's lock", false)]
    [InlineData("with an id that a process here has too", true)]
    [InlineData("of an engine here that goes on", false)]
    [InlineData("of an engine within this process", true)]
    public void Lock_SeenByWhoHoldsTheClustersLock_IsLeftOverOnlyFromARunThatIsOver(string name, bool isLeftOver)
    {
        var (run, stackLock) = Locks[name];

        Assert.Equal(isLeftOver, run.HasAbandoned(stackLock, holdsClusterLock: true));
    }

    [Theory]
    [InlineData("s3://state", "staging", "s3://state", false)]
    [InlineData("", "staging", "", false)]
    [InlineData("", "prod", "s3://state", true)]
    [InlineData("s3://state", "prod", "", true)]
    public void Home_OfProd_MayBeTheSameStackInTheBackendOfTheLogin(string recordedBackend, string stack, string backend, bool mayEqual) =>
        Assert.Equal(mayEqual, StateLocation.Of("prod", recordedBackend).MayEqual(StateLocation.Of(stack, backend)));

    [Theory]
    [InlineData("arn:aws:s3:::books-snapshots", "111111111111", "eu-west-1")]
    [InlineData("arn:aws:sns:eu-north-1:333333333333:alarms", "333333333333", "eu-north-1")]
    public void Owner_OfAStackWithATeamsOwnResources_IsReadFromResourcesWithTheClusterTag(string arn, string account, string region)
    {
        var export = JsonElement.Parse($$"""
            { "deployment": { "resources": [
              { "urn": "team", "id": "1", "inputs": { "allowedAccountIds": "[\"222222222222\"]", "region": "us-west-2" } },
              { "urn": "aws", "id": "2", "inputs": { "allowedAccountIds": "[\"111111111111\"]", "region": "eu-west-1" } },
              { "type": "aws:ebs/volume:Volume", "provider": "team::1" },
              { "provider": "aws::2", "inputs": { "tags": { "quorum:cluster": "books" } }, "outputs": { "arn": "{{arn}}" } }
            ] } }
            """);

        Assert.Equal(new StackOwner("books", account, region, HasEcsCluster: false), StackOwner.Of(export));
    }

    [Theory]
    [InlineData("deleting")]
    [InlineData("deleted")]
    public async Task NewStack_BesideWhatIsLeftOfADeletedCluster_IsNotRefused(string volumeState) =>
        Assert.Null(await RefusalAsync(StackState.Missing, "INACTIVE", volumeState));

    [Fact]
    public async Task NewStack_WhileEcsShowsNoInstances_PassesOnlyWhenEcsKnowsNoCluster()
    {
        var missing = new ClusterNotFoundException("no such cluster") { StatusCode = HttpStatusCode.BadRequest };
        var denied = new AmazonECSException("not allowed") { StatusCode = HttpStatusCode.BadRequest };

        Assert.Null(await RefusalAsync(StackState.Missing, failure: missing));
        Assert.IsType<StageException>(await RefusalAsync(StackState.Missing, failure: denied));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Stack_AtTheRecordedHomeOfARunningCluster_IsRefusedUnlessItHasTheEcsCluster(bool hasEcsCluster, bool isRefused)
    {
        var state = StackState.Missing with { Owner = new("quorum-local", null, null, hasEcsCluster) };

        Assert.Equal(isRefused, await RefusalAsync(state, serviceStatus: "ACTIVE") is WrongStackException);
    }

    [Fact]
    public async Task NewStack_BesideAServiceThatStillDrains_IsRefused() =>
        Assert.IsType<WrongStackException>(await RefusalAsync(StackState.Missing, serviceStatus: "DRAINING"));

    [Fact]
    public async Task Stack_WithTheEcsClusterInABackendThatOnlyMayBeTheRecordedOne_IsRefused()
    {
        var state = StackState.Missing with { Owner = new("quorum-local", null, null, HasEcsCluster: true) };

        Assert.IsType<WrongStackException>(await RefusalAsync(state, serviceStatus: "ACTIVE", backend: "s3://state"));
    }

    /// <summary>
    /// Returns the stack guard's error, or null if there is none. The cluster's record in SSM points to this stack, and the account lists
    /// one service and one volume.
    /// </summary>
    private static async Task<Exception?> RefusalAsync(
        StackState state, string serviceStatus = "INACTIVE", string volumeState = "deleted", Exception? failure = null, string backend = "")
    {
        var record = $$"""{"home":{"stack":"local","backend":"{{backend}}"},"runs":[]}""";
        var clients = new StackClients(
            Scripted.Client<IAmazonECS>(Respond),
            Scripted.Client<IAmazonEC2>(Respond),
            Scripted.Client<IAmazonSimpleSystemsManagement>(Respond),
            _ => throw new NotSupportedException())
        {
            S3 = () => throw new NotSupportedException(),
            Kms = () => throw new NotSupportedException(),
        };
        return await Record.ExceptionAsync(() => new StackGuard(Configs.Local("unused"), clients).RequireAsync(state, default));

        object Respond(object request) => request switch
        {
            GetParameterRequest => new GetParameterResponse { Parameter = new() { Value = record } },
            DescribeVolumesRequest => new DescribeVolumesResponse { Volumes = [new() { VolumeId = "vol-1", State = volumeState }] },
            ListServicesRequest => new ListServicesResponse { ServiceArns = ["es-a1"] },
            DescribeServicesRequest => new DescribeServicesResponse { Services = [new() { Status = serviceStatus }] },
            _ => failure is null ? new ListContainerInstancesResponse() : throw failure,
        };
    }
}
