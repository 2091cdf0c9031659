using Quorum.Stories.Real;
using Quorum.Stories.BadDays;
using Quorum.Foundation;
using Quorum.Stories.Interruptions.Ends;
using Quorum.Testing.Machine;
using Quorum.Rollout;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Interruptions;

/// <summary>
/// The law for one situation: wherever the runner dies, somebody who follows <c>Status</c> ends with the cluster of a
/// run that was not interrupted.
/// </summary>
internal sealed class Trial(Checkout checkout, Situation situation, SavedState start)
{
    private const string Status = "Status";

    /// <summary>In virtual time. No situation needs half of it.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, Facts> _ends = [];
    private Origin _origin = null!;

    /// <summary>What <c>Status</c> advises after the whole run. After a <c>Destroy</c>, that is to deploy.</summary>
    private string? _lastAdvice;

    public string Command => situation.Command;

    public List<Point> Points { get; private set; } = [];

    private Lab Lab => checkout.Lab;

    /// <summary>Runs the command without an interruption, and counts its writes.</summary>
    public async Task CountAsync()
    {
        await checkout.OpenAsync(start);
        _origin = await Origin.ReadAsync(checkout);

        await checkout.OpenAsync(start);
        var runner = new Runner();
        await runner.RunAsync(() => Lab.MustAsync(Command));
        Points = Point.AllOf(runner.Writes, situation.Others);
        _lastAdvice = PrintedAdvice.First((await Lab.RunAsync(Status)).Output)?.Line;
        _ends[Command] = await Facts.ReadAsync(checkout, _origin);
    }

    /// <exception cref="PromiseBrokenException">The law does not hold. It has all that was printed.</exception>
    public async Task PlayAsync(Point point)
    {
        await checkout.OpenAsync(start);
        var runner = new Runner(point.Place, point.IsWritten);
        await runner.RunAsync(() => Lab.RunAsync(Command));
        Require(runner.IsDead && runner.Writes[^1] == point.Write, "the command wrote in another order than before");

        await Lab.Clock.Delay(Policy.Default.Lock.Expiry, Lab.Cancellation);
        await WithinLimitAsync(() => RecoverAsync(point.Other));

        var printed = Lab.Printed;
        var end = await Facts.ReadAsync(checkout, _origin);
        var arrived = point.IsWritten ? runner.Writes : runner.Writes.SkipLast(1);
        List<string>? differences = null;
        foreach (var commands in FairOrders(point.Other, hasBegun: arrived.Any(write => write.IsAChange)))
        {
            var found = end.DifferencesFrom(await EndOfAsync(commands));
            if (found.Count == 0) return;

            differences ??= found;
        }
        throw new PromiseBrokenException($"{string.Join('\n', differences!)}\n\n{printed}");
    }

    /// <summary>Returns the runs without an interruption that the end may be like. The usual one comes first.</summary>
    private IEnumerable<string[]> FairOrders(string? other, bool hasBegun)
    {
        string[] others = other is null ? [] : [other];
        yield return [Command, .. others];
        if (other is not null) yield return [other, Command];
        if (!hasBegun) yield return others;
    }

    private async Task<Facts> EndOfAsync(string[] commands)
    {
        var key = string.Join('\n', commands);
        if (_ends.TryGetValue(key, out var known)) return known;

        await checkout.OpenAsync(start);
        foreach (var command in commands) await Lab.RunAsync(command);
        return _ends[key] = await Facts.ReadAsync(checkout, _origin);
    }

    private async Task RecoverAsync(string? other)
    {
        var between = other is null ? null : await Lab.RunAsync(other);
        await FollowAsync();
        if (between is not { Succeeded: false }) return;

        // The other command had to wait, and now has its turn.
        await Lab.RunAsync(between.Command);
    }

    private Task FollowAsync()
    {
        var day = new BadDay(situation.Name, Command, situation.SetUp);
        return new Follower(Lab, day) { EndsAt = _lastAdvice }.FollowAsync();
    }

    /// <summary>Work that does not end is left behind as a dead runner is.</summary>
    private async Task WithinLimitAsync(Func<Task> work)
    {
        var person = new Runner();
        var working = person.RunAsync(work);
        await Task.WhenAny(working, Lab.Clock.Delay(Limit, Lab.Cancellation));
        try
        {
            Require(working.IsCompleted, $"the advice was not through after {Limit.TotalMinutes} minutes");
            await working;
        }
        catch (Exception broken) when (broken is PromiseBrokenException or StageException)
        {
            throw new PromiseBrokenException($"{broken.Message}\n\n{Lab.Printed}");
        }
        finally
        {
            person.Kill();
        }
    }
}
