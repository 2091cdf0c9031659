using System.Net;
using System.Text.Json;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Local;
using Quorum.Base.Cluster.Records;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Tests.Base.Clients.Access;

namespace Quorum.Tests.Rollout;

/// <summary>Tests the cluster's lock when a second run competes for it, and when calls to the lock's store fail.</summary>
public sealed class LockTests
{
    private static readonly LockOwner Ann = new("Ann", "a");
    private static readonly TimeSpan Expiry = Policy.Default.Lock.Expiry;

    private readonly ObedientCluster _cluster = new(Make.Goal(3, 1));

    /// <summary>The versions of the lock's SSM parameter. A version that SSM has discarded is null.</summary>
    private readonly List<string?> _versions = [];

    private DateTime? _writtenAt;

    private SsmLock LockStore => new(new(Scripted.Client<IAmazonSimpleSystemsManagement>(Respond), "/quorum/test"));

    private RollLock Lock => new(_cluster, Ann, _cluster, Policy.Default, _cluster);

    [Fact]
    public async Task Acquire_RepeatedAfterALostResponse_HoldsTheLock()
    {
        await LockStore.AcquireAsync(Ann, Make.Now, Expiry, default);

        Assert.True((await LockStore.AcquireAsync(Ann, Make.Now, Expiry, default)).Held);
    }

    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(false, 0, false)]
    [InlineData(false, 90, false)]
    [InlineData(false, 91, true)]
    public async Task Acquire_OfADeadRunsLock_WaitsForItsExpiryUnlessItRanHere(bool ranHere, int seconds, bool isAcquired)
    {
        _versions.Add(HeldBy("Bob", host: ranHere ? Processes.HostIdentity : "elsewhere"));

        Assert.Equal(isAcquired, (await LockStore.AcquireAsync(Ann, Make.Now.AddSeconds(seconds), Expiry, default)).Held);
    }

    [Fact]
    public async Task Holder_OfAReleaseThatNamesNoVersion_Counts()
    {
        _versions.AddRange([HeldBy("Eve"), HeldBy("Bob")]);

        Assert.Equal("Bob", await LockStore.HolderAsync(Make.Now, Expiry, default));
    }

    [Theory]
    [InlineData(false, "Eve")]
    [InlineData(true, "Bob")]
    public async Task Holder_WhoWroteTooLate_CountsOnlyWhenTheEarlierVersionsAreGone(bool earlierVersionsAreGone, string holder)
    {
        _versions.AddRange([null, earlierVersionsAreGone ? null : HeldBy("Eve", follows: 1), HeldBy("Bob", follows: 1)]);

        Assert.Equal(holder, await LockStore.HolderAsync(Make.Now, Expiry, default));
    }

    [Fact]
    public async Task Acquire_WhileTheWinnersVersionIsNotVisible_HasToTryAgain()
    {
        _versions.AddRange(["free", null, HeldBy(Ann.Token, follows: 1)]);
        _writtenAt = DateTime.UtcNow.AddHours(1);

        await Assert.ThrowsAsync<TransientPortException>(() => LockStore.AcquireAsync(Ann, Make.Now, Expiry, default));

        _writtenAt = DateTime.UtcNow.AddHours(-1);
        Assert.True((await LockStore.AcquireAsync(Ann, Make.Now, Expiry, default)).Held);
    }

    [Fact]
    public async Task Take_WhileTheLastHeartbeatsOfAFinishedRunAppear_WaitsForTheRelease()
    {
        var lockResponses = new Queue<LockAnswer?>([new(false, "Bob", Make.Now.AddSeconds(-2)), new(false, "Bob", Make.Now), null]);
        _cluster.Before = call => _cluster.Holder = call == "lock" ? lockResponses.Dequeue() : _cluster.Holder;

        await Lock.TakeAsync("q", default);

        Assert.Empty(lockResponses);
    }

    [Fact]
    public async Task Release_ByARunThatHasLostTheLock_LeavesItWithItsHolder()
    {
        _versions.Add(HeldBy("Bob"));

        await LockStore.ReleaseAsync(Ann, default);

        Assert.Equal("Bob", await LockStore.HolderAsync(Make.Now, Expiry, default));
    }

    [Fact]
    public async Task Lock_ThatIsLent_IsNeitherTakenNorFreed()
    {
        var sharedLock = new RollLock(_cluster, Ann with { IsLent = true }, _cluster, Policy.Default, _cluster);

        await sharedLock.TakeAsync("q", default);
        await sharedLock.ReleaseAsync();

        Assert.Empty(_cluster.Told);
    }

    [Fact]
    public async Task Take_BehindASilentHolder_ReportsOnceWhomItWaitsFor()
    {
        var reportedHolders = new List<string>();
        _cluster.Before = _ => _cluster.Holder = _cluster.Now < Make.Now + Expiry ? new(false, "Bob", Make.Now) : null;

        await new RollLock(_cluster, Ann, _cluster, Policy.Default, _cluster) { OnWaiting = reportedHolders.Add }.TakeAsync("q", default);

        Assert.Equal(["Bob"], reportedHolders);
    }

    [Fact]
    public async Task Calls_AfterASleepInWhichNobodyTookTheLock_AreSentAfterOneHeartbeat()
    {
        var heldLock = Lock;
        await heldLock.TakeAsync("q", default);
        _cluster.Now += Expiry;

        (await heldLock.EnsureLeaseAsync()).ThrowIfStale();
        (await heldLock.EnsureLeaseAsync()).ThrowIfStale();

        Assert.Equal(["lock", "beat"], _cluster.Told);
    }

    [Fact]
    public async Task Call_AfterASleepInWhichAnotherRunTookTheLock_IsRefusedAndStopsTheRun()
    {
        string? newHolder = null;
        var heldLock = new RollLock(_cluster, Ann, _cluster, Policy.Default, _cluster) { OnLost = holder => newHolder = holder };
        await heldLock.TakeAsync("q", default);
        _cluster.Now += Expiry;
        _cluster.Holder = new(false, "Bob", _cluster.Now);

        await Assert.ThrowsAsync<TransientPortException>(async () => await heldLock.EnsureLeaseAsync());

        Assert.Equal("Bob", newHolder);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task HeartbeatAndRelease_ThatFail_IgnoreOnlyTheStoresOwnFailures(bool isStoreFailure)
    {
        Exception failure = isStoreFailure ? new TransientPortException("throttled") : new InvalidOperationException("a bug");
        var work = new TaskCompletionSource();
        _cluster.Before = call =>
        {
            work.TrySetResult();
            if (call is "beat" or "unlock") throw failure;
        };
        var thrown = isStoreFailure ? null : failure;

        Assert.Same(thrown, await Record.ExceptionAsync(() => Lock.KeepDuringAsync(work.Task)));
        Assert.Same(thrown, await Record.ExceptionAsync(() => Lock.ReleaseAsync().AsTask()));
    }

    [Fact]
    public async Task Lock_OfAnotherRunWithTheSameName_IsNeitherTakenNorRenewedNorFreed()
    {
        _versions.Add(HeldBy(Ann.Name));

        await LockStore.AcquireAsync(Ann, Make.Now, Expiry, default);
        await LockStore.HeartbeatAsync(Ann, Make.Now, default);
        await LockStore.ReleaseAsync(Ann, default);

        Assert.Single(_versions);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Acquire_OvertakenBetweenItsReadAndItsWrite_DoesNotHoldTheLock(int earlierVersions)
    {
        _versions.AddRange(Enumerable.Repeat("free", earlierVersions));
        var racedLock = new SsmLock(new(Scripted.Client<IAmazonSimpleSystemsManagement>(RespondAfterBobWrites), "/quorum/test"));

        Assert.False((await racedLock.AcquireAsync(Ann, Make.Now, Expiry, default)).Held);

        object RespondAfterBobWrites(object request)
        {
            if (request is not PutParameterRequest put || _versions.Count > earlierVersions) return Respond(request);

            _versions.Add(HeldBy("Bob", follows: earlierVersions));
            return put.Overwrite == true
                ? Respond(request)
                : throw new ParameterAlreadyExistsException("it exists") { StatusCode = HttpStatusCode.BadRequest };
        }
    }

    private static string HeldBy(string name, int follows = 0, string host = "elsewhere") =>
        JsonSerializer.Serialize(new { name, token = name, heartbeat = Make.Now, host, process = 99999999, follows });

    private object Respond(object request)
    {
        if (request is PutParameterRequest put)
        {
            _versions.Add(put.Value);
            return new PutParameterResponse { Version = _versions.Count };
        }

        var version = ((GetParameterRequest)request).Name.Split(':') is [_, var number] ? int.Parse(number, null) : _versions.Count;
        return _versions.ElementAtOrDefault(version - 1) is { } value
            ? new GetParameterResponse { Parameter = new() { Value = value, Version = version, LastModifiedDate = _writtenAt } }
            : throw new ParameterNotFoundException("no such version") { StatusCode = HttpStatusCode.BadRequest };
    }
}
