using Amazon.Runtime;
using Amazon.SimpleSystemsManagement.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.LocalCloud.Tests.Clients;

/// <summary>Tests Quorum's AWS clients, with their production retry settings, against a failing server.</summary>
public sealed class RepeatedCallTests : IAsyncLifetime
{
    private const int DroppedConnection = 0;

    private static readonly Dictionary<string, Func<AwsClients, Task>> NonIdempotentCalls = new()
    {
        ["SendCommand"] = aws => aws.Ssm.SendCommandAsync(new SendCommandRequest { DocumentName = "doc" }),
        ["StartSession"] = aws => aws.Ssm.StartSessionAsync(new() { Target = "i-1" }),
        ["StartTask"] = aws => aws.Ecs.StartTaskAsync(new() { TaskDefinition = "f" }),
        ["RegisterTaskDefinition"] = aws => aws.Ecs.RegisterTaskDefinitionAsync(new() { Family = "f" }),
        ["UpdateService"] = aws => aws.Ecs.UpdateServiceAsync(new() { Service = "s", ForceNewDeployment = true }),
        ["CreateRepository"] = aws => aws.Ecr.CreateRepositoryAsync(new() { RepositoryName = "repo" }),
        ["PutLogEvents"] = aws => aws.Logs.PutLogEventsAsync(new() { LogGroupName = "g" }),
    };

    private static readonly Dictionary<string, Func<AwsClients, Task>> LockGuardedCalls = new()
    {
        ["UpdateService"] = aws => aws.Ecs.UpdateServiceAsync(new() { Service = "s", DesiredCount = 0 }),
        ["DeleteService"] = aws => aws.Ecs.DeleteServiceAsync(new() { Service = "s", Force = true }),
        ["StartTask"] = NonIdempotentCalls["StartTask"],
        ["TerminateInstances"] = aws => aws.Ec2.TerminateInstancesAsync(new() { InstanceIds = ["i-1"] }),
    };

    private WebApplication _server = null!;
    private AwsClients _aws = null!;
    private (int Status, string Code, int Times) _failure;
    private int _requestCount;

    public static MatrixTheoryData<string, int> LostResponses => new(NonIdempotentCalls.Keys, [503, DroppedConnection]);

    [Theory]
    [MemberData(nameof(LostResponses))]
    public async Task Call_NotIdempotentAndItsResponseIsLost_IsSentOnce(string call, int status)
    {
        _failure = (status, "ServiceUnavailable", int.MaxValue);
        var failure = await Record.ExceptionAsync(() => NonIdempotentCalls[call](_aws));
        Assert.Equal(1, _requestCount);
        Assert.Contains($"{call} may or may not", Assert.IsType<AmazonServiceException>(failure).Message);
    }

    [Theory]
    [InlineData("UpdateService", 0)]
    [InlineData("UpdateService", 1)]
    [InlineData("DeleteService", 1)]
    [InlineData("StartTask", 0)]
    [InlineData("TerminateInstances", 0)]
    [InlineData("TerminateInstances", 1)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Stop_LockExpiresBeforeAnAttempt_IsNotSent(string call, int attemptsBefore)
    {
        _failure = (503, "ServiceUnavailable", int.MaxValue);
        _aws.GetLockCheck = () => Task.FromResult<Action?>(() =>
        {
            if (_requestCount >= attemptsBefore) throw new TransientPortException("too late");
        });

        var failure = await Assert.ThrowsAsync<TransientPortException>(() => LockGuardedCalls[call](_aws));

        Assert.Equal("too late", failure.Message);
        Assert.Equal(attemptsBefore, _requestCount);
    }

    [Fact]
    public async Task Read_AfterTheLocksTerm_IsSent()
    {
        _aws.GetLockCheck = () => throw new TransientPortException("another run has the lock");
        await _aws.Ecs.ListServicesAsync(new());
        Assert.Equal(1, _requestCount);
    }

    [Fact]
    public async Task Call_NotIdempotentButThrottled_IsSentAgain()
    {
        _failure = (400, "ThrottlingException", 1);
        await NonIdempotentCalls["SendCommand"](_aws);
        Assert.Equal(2, _requestCount);
    }

    [Theory]
    [InlineData(503, "ServiceUnavailable")]
    [InlineData(DroppedConnection, "")]
    [InlineData(400, "TooManyUpdates")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task PutParameter_FailsOnce_IsSentAgain(int status, string code)
    {
        _failure = (status, code, 1);
        await WriteAsync();
        Assert.Equal(2, _requestCount);
    }

    [Theory]
    [InlineData(DroppedConnection, "")]
    [InlineData(400, "TooManyUpdates")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task PutParameter_KeepsFailing_IsATransientFailureForTheRoll(int status, string code)
    {
        _failure = (status, code, int.MaxValue);
        await Assert.ThrowsAsync<TransientPortException>(WriteAsync);
    }

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        _server.Run(RespondAsync);
        await _server.StartAsync();
        _aws = new(new QuorumSettings
        {
            Root = AppContext.BaseDirectory,
            Profile = "local",
            Cloud = CloudKind.Local,
            ClusterName = "quorum-test",
            Region = "eu-west-1",
            AccountId = "000000000000",
            LocalPort = new Uri(_server.Urls.Single()).Port,
            LocalRuntime = "simulated",
            ZoneCount = 3,
            SlotsPerZone = 1,
            InstanceType = "m6i.large",
            VolumeSizeGiB = 100,
            VpcCidr = "10.42.0.0/16",
            RepositoryName = "r",
            ElasticsearchVersion = "8.17.2",
            BaseImage = "es:8.17.2",
            Platform = "linux/amd64",
            Access = "direct",
            WriteProbe = true,
        }, SystemClock.Instance);
    }

    public ValueTask DisposeAsync()
    {
        _aws.Dispose();
        return _server.DisposeAsync();
    }

    private async Task WriteAsync() => await new SsmRollStore(_aws.Ssm, "/quorum/q").WriteBootstrappedAsync("uuid", default);

    private async Task RespondAsync(HttpContext context)
    {
        await context.Request.Body.CopyToAsync(Stream.Null);
        if (Interlocked.Increment(ref _requestCount) > _failure.Times) await context.Response.WriteAsync("{}");
        else if (_failure.Status == DroppedConnection) context.Abort();
        else
        {
            context.Response.StatusCode = _failure.Status;
            await context.Response.WriteAsync($$"""{"__type":"{{_failure.Code}}","message":"not now"}""");
        }
    }
}
