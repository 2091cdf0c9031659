using Quorum.Base.Clients.Sharing;

namespace Quorum.Tests.Base.Clients;

public sealed class FactsTests
{
    private static readonly FactKey Services = new(FactCategory.Resource, "services");

    private readonly Facts _facts;
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;
    private int _reads;

    public FactsTests() => _facts = new(() => _now, failure => failure is TimeoutException) { IsCaching = true };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Fact_RequestedOnManyThreadsAtOnce_IsReadOnce()
    {
        const int threads = 8, rounds = 200;
        using var start = new Barrier(threads);

        var answers = await Task.WhenAll(Enumerable.Range(0, threads).Select(_ => ReadOnNewThread()));

        Assert.Equal(rounds, _reads);
        Assert.All(answers, threadAnswers => Assert.Equal(answers[0], threadAnswers));

        Task<int[]> ReadOnNewThread() =>
            Task.Factory.StartNew(ReadEachRound, Cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();

        Task<int[]> ReadEachRound() => Task.WhenAll(Enumerable.Range(0, rounds).Select(round =>
        {
            start.SignalAndWait(Cancellation);
            return ReadFactAsync(new(FactCategory.Resource, round));
        }));
    }

    [Fact]
    public async Task Fact_DiscardedWhileItIsRead_IsReadAgainByTheNextReader()
    {
        var slowRead = new TaskCompletionSource<int>();
        var first = _facts.ReadAsync(Services, () => slowRead.Task, Cancellation);

        _facts.DiscardAfterWrite();
        slowRead.SetResult(-1);

        Assert.Equal((-1, 1), (await first, await ReadFactAsync(Services)));
    }

    [Fact]
    public async Task Refusal_IsCachedForEveryReader_ButATimeoutIsNot()
    {
        await Assert.ThrowsAsync<TimeoutException>(() => FailAsync(new TimeoutException()));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => FailAsync(new UnauthorizedAccessException()));

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => ReadFactAsync(Services));

        Task FailAsync(Exception failure) => _facts.ReadAsync(Services, () => Task.FromException<int>(failure), Cancellation);
    }

    [Fact]
    public async Task Reader_WhenTheFirstOneIsCancelled_StillGetsAResult()
    {
        var slowRead = new TaskCompletionSource<int>();
        var first = _facts.ReadAsync(Services, () => slowRead.Task, Cancellation);
        var second = ReadFactAsync(Services);

        slowRead.SetCanceled(Cancellation);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.Equal(1, await second);
    }

    [Fact]
    public async Task Fact_AtTheEndOfItsLifetime_IsReadAgain()
    {
        await ReadFactAsync(Services);

        _now += Facts.Lifetime - TimeSpan.FromTicks(1);
        Assert.Equal(1, await ReadFactAsync(Services));

        _now += TimeSpan.FromTicks(1);
        Assert.Equal(2, await ReadFactAsync(Services));
    }

    [Fact]
    public async Task Facts_WhileSuspendedOrOutsideACommand_AreAlwaysRead()
    {
        await ReadFactAsync(Services);

        using (_facts.SuspendForExternalWrites()) Assert.Equal((2, 3), (await ReadFactAsync(Services), await ReadFactAsync(Services)));
        Assert.Equal((4, 4), (await ReadFactAsync(Services), await ReadFactAsync(Services)));

        _facts.IsCaching = false;
        Assert.Equal(5, await ReadFactAsync(Services));
    }

    private Task<int> ReadFactAsync(FactKey key) =>
        _facts.ReadAsync(key, () => Task.Run(() => Interlocked.Increment(ref _reads)), Cancellation);
}
