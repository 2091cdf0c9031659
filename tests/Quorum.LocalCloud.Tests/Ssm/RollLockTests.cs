using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Cluster.Records;
using Quorum.LocalCloud.Tests.Host;
using Quorum.Rollout;
using Quorum.Rollout.Driving;

namespace Quorum.LocalCloud.Tests.Ssm;

/// <summary>Tests the cluster's lock in SSM Parameter Store.</summary>
public sealed class RollLockTests : IAsyncLifetime
{
    private const string LockParameter = "/quorum/q/roll/lock";
    private static readonly LockOwner Ann = new("Ann", "a"), Bob = new("Bob", "b"), Eve = new("Eve", "e");
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero), Later = Start.AddHours(1);
    private TestCloud _cloud = null!;
    private InterceptingSsmClient _ssm = null!;

    private SsmRollStore Store => new(_ssm, "/quorum/q");

    [Fact]
    public async Task Lock_ReleasedExpiredOrForgotten_IsTakenAgainWithoutDeletingItsParameter()
    {
        Assert.True(await AcquireAsync(Ann, Start));
        await Store.ReleaseAsync(Ann, default);
        Assert.Null(await Store.HolderAsync(Start, default));
        Assert.True(await AcquireAsync(Bob, Start));
        Assert.True(await AcquireAsync(Eve, Later));
        await Store.ForgetRecordsAsync(default);
        await Store.ReleaseAsync(Eve, default);
        Assert.True(await AcquireAsync(Ann, Later));
        Assert.Equal(6, (await _ssm.GetParameterAsync(new() { Name = LockParameter })).Parameter.Version);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Acquire_TwoAtOnce_OnlyTheFirstWriterHasItAndKeepsIt(bool wasUsed)
    {
        if (wasUsed) await AcquireAsync(Eve, Start);
        _ssm.BeforeNextWrite = async () => Assert.True(await AcquireAsync(Bob, Later));
        Assert.False(await AcquireAsync(Ann, Later));
        Assert.Equal("Bob", await Store.HolderAsync(Later, default));
        Assert.True((await Store.HeartbeatAsync(Bob, Later, default)).Held);
        Assert.False(await AcquireAsync(Ann, Later));
    }

    [Fact]
    public async Task Heartbeat_WrittenAfterATakeOver_DoesNotTakeTheLockBack()
    {
        await AcquireAsync(Ann, Start);
        _ssm.BeforeNextWrite = async () => Assert.True(await AcquireAsync(Bob, Later));
        Assert.False((await Store.HeartbeatAsync(Ann, Later, default)).Held);
        await Store.ReleaseAsync(Ann, default);
        Assert.Equal("Bob", await Store.HolderAsync(Later, default));
    }

    [Fact]
    public async Task Acquire_LockOfTheFirstRelease_IsRespectedUntilItExpires()
    {
        await PutAsync("""{"name":"Eve","token":"e","heartbeat":"2026-01-01T00:00:00+00:00","host":"elsewhere","process":1}""");
        Assert.False(await AcquireAsync(Ann, Start));
        Assert.True(await AcquireAsync(Ann, Later));
    }

    [Fact]
    public async Task Acquire_HolderOfThisMachinesNameIsNoProcessHere_IsRespectedUntilItExpires()
    {
        await PutAsync(
            $$"""{"name":"Eve","token":"e","heartbeat":"{{Start:O}}","host":"{{Environment.MachineName}}","process":99999999}""");
        Assert.False(await AcquireAsync(Ann, Start));
        Assert.True(await AcquireAsync(Ann, Later));
    }

    [Fact]
    public async Task Acquire_HolderHasExitedOnThisMachine_NeedsNoWait()
    {
        await AcquireAsync(Eve, Start);
        var written = (await _ssm.GetParameterAsync(new() { Name = LockParameter })).Parameter.Value;
        await PutAsync(written.Replace($"\"process\":{Environment.ProcessId}", "\"process\":99999999", StringComparison.Ordinal));
        Assert.True(await AcquireAsync(Ann, Start));
    }

    [Fact]
    public async Task Acquire_UnreadableLock_BelongsToNobody()
    {
        await PutAsync("{");
        Assert.True(await AcquireAsync(Ann, Start));
    }

    [Fact]
    public async Task Parameter_CreatedRightAfterItsDeletion_IsReportedInTheLog()
    {
        await PutAsync("1");
        await _ssm.DeleteParameterAsync(new() { Name = LockParameter });
        await PutAsync("2");
        Assert.Contains($"{LockParameter} was created again too soon", _cloud.Read("log.txt"));
    }

    [Fact]
    public Task Parameter_WrittenByManyAtOnce_RefusesSome() => TestCloud.UntilAsync(
        async () => await Record.ExceptionAsync(() => Task.WhenAll(Enumerable.Range(0, 8).Select(n => PutAsync($"{n}"))))
            is TooManyUpdatesException,
        "TooManyUpdates");

    public async ValueTask InitializeAsync() => _ssm = new(_cloud = await TestCloud.StartAsync());

    public ValueTask DisposeAsync()
    {
        _ssm.Dispose();
        return _cloud.DisposeAsync();
    }

    private async Task<bool> AcquireAsync(LockOwner owner, DateTimeOffset now) =>
        (await Store.AcquireAsync(owner, now, Policy.Default.Lock.Expiry, default)).Held;

    private Task<PutParameterResponse> PutAsync(string value) =>
        _ssm.PutParameterAsync(new() { Name = LockParameter, Value = value, Type = ParameterType.String, Overwrite = true });

    private sealed class InterceptingSsmClient(TestCloud cloud)
        : AmazonSimpleSystemsManagementClient(cloud.Key, cloud.Config<AmazonSimpleSystemsManagementConfig>())
    {
        public Func<Task>? BeforeNextWrite { get; set; }

        public override async Task<PutParameterResponse> PutParameterAsync(
            PutParameterRequest request, CancellationToken cancellationToken = default)
        {
            (var competingWrite, BeforeNextWrite) = (BeforeNextWrite, null);
            if (competingWrite is not null) await competingWrite();
            return await base.PutParameterAsync(request, cancellationToken);
        }
    }
}
