using Quorum.Foundation;
using Quorum.Models.Kernel;
using Quorum.Rehearsal.Faults;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout.Driving;

namespace Quorum.Rehearsal.Running;

/// <summary>
/// One process of the pipeline: its clock, its calls and its death. Each call passes <see cref="CallAsync"/>, where the faults of calls
/// strike; a killed runner's calls never return, so that nothing of it runs any more, its clean-up neither.
/// </summary>
internal sealed class SimRunner : IClock
{
    private readonly Troubles _trouble;
    private readonly SeededRandom _random;
    private readonly CancellationTokenSource _cancel = new();
    private TaskCompletionSource? _sleeping;
    private TimeSpan _stalledUntil;

    public SimRunner(WatchedWorld watched, int number)
    {
        (World, _trouble, Number) = (watched.World, watched.Trouble, number);
        _random = World.Random.Fork($"runner {number}");
        Owner = new LockOwner($"runner {number}", $"token-{number}");
    }

    public SimWorld World { get; }

    public int Number { get; }

    public LockOwner Owner { get; }

    public Hooks Hooks { get; set; } = Hooks.None;

    public bool Dead { get; private set; }

    public int Calls { get; private set; }

    /// <summary>How far its clock is off.</summary>
    public TimeSpan Skew { get; set; }

    /// <summary>It dies at this call (counted from 1); after the call's effect with <see cref="KillAfterEffect"/>.</summary>
    public int KillAtCall { get; set; } = int.MaxValue;

    public bool KillAfterEffect { get; set; }

    public Action? Killed { get; set; }

    public CancellationToken Cancellation => _cancel.Token;

    public DateTimeOffset Now => World.Now + Skew;

    public double Chance() => _random.NextDouble();

    public Task Delay(TimeSpan time, CancellationToken cancellation)
    {
        if (Dead) return Never<bool>();
        if (cancellation.IsCancellationRequested) return Task.FromCanceled(cancellation);
        var due = World.Queue.Now + time;
        var waiting = new TaskCompletionSource();
        _sleeping = cancellation.CanBeCanceled ? waiting : null;
        Wake(waiting, due < _stalledUntil ? _stalledUntil : due);
        return waiting.Task;
    }

    public void Kill()
    {
        if (Dead) return;
        Dead = true;
        World.Trace?.Line($"{Owner.Name} killed");
        Killed?.Invoke();
    }

    /// <summary>Ctrl+C.</summary>
    public void Cancel()
    {
        if (Dead || _cancel.IsCancellationRequested) return;
        if (_stalledUntil > World.Queue.Now)
        {
            World.Queue.After(_stalledUntil - World.Queue.Now, Cancel);
            return;
        }
        World.Trace?.Line($"{Owner.Name} cancelled");
        _cancel.Cancel();
        _sleeping?.TrySetCanceled(_cancel.Token);
    }

    /// <summary>The process does not run until then (a suspended laptop, a busy machine).</summary>
    public void Stall(TimeSpan length) => _stalledUntil = World.Queue.Now + length;

    /// <param name="what">For the timeline; empty for a read.</param>
    public ValueTask<T> CallAsync<T>(CallKind kind, string what, Func<T> effect)
    {
        Calls++;
        if (Dead) return new(Never<T>());
        if (Calls >= KillAtCall)
        {
            if (KillAfterEffect) effect();
            Kill();
            return new(Never<T>());
        }
        if (what.Length > 0 && !Hooks.Passes(what)) return default;
        if (!_trouble.CallsSuffer) return new(Carry(what, effect));
        return _trouble.Latency(_random) is { } latency
            ? SlowAsync(() => Suffer(kind, what, effect), latency * 0.5)
            : new(Suffer(kind, what, effect));
    }

    /// <summary>
    /// A request that was sent arrives, whatever becomes of its sender meanwhile. The answer waits for a process that stands still.
    /// </summary>
    private async ValueTask<T> SlowAsync<T>(Func<T> effect, TimeSpan each)
    {
        Func<T> answer = null!;
        var waiting = new TaskCompletionSource();
        World.Queue.After(each, () =>
        {
            answer = AnswerOf(effect);
            Wake(waiting, World.Queue.Now + each);
        });
        await waiting.Task;
        return answer();
    }

    /// <summary>A failure is an answer too, and takes as long.</summary>
    private static Func<T> AnswerOf<T>(Func<T> effect)
    {
        try
        {
            var answer = effect();
            return () => answer;
        }
        catch (Exception failure) when (failure is TransientPortException or RefusedPortException)
        {
            return () => throw failure;
        }
    }

    private T Suffer<T>(CallKind kind, string what, Func<T> effect)
    {
        if ((kind & CallKind.Aws) != 0)
        {
            if (_trouble.Strikes(FaultKind.CredentialsExpired, certain: true))
                throw new RefusedPortException($"{what}: ExpiredTokenException");
            if (_trouble.Strikes(FaultKind.ThrottledCalls)) throw new TransientPortException($"{what}: ThrottlingException");
        }
        if (_trouble.Strikes(FaultKind.ServerErrors)) throw new TransientPortException($"{what}: 503");
        var answer = Carry(what, effect);
        if ((kind & CallKind.Write) != 0 && _trouble.Strikes(FaultKind.LostAnswers))
            throw new TransientPortException($"{what}: the answer was lost");
        return answer;
    }

    private T Carry<T>(string what, Func<T> effect)
    {
        if (what.Length > 0) World.Trace?.Line($"{Owner.Name}: {what}");
        return effect();
    }

    private void Wake(TaskCompletionSource waiting, TimeSpan due) => World.Queue.After(due - World.Queue.Now, () =>
    {
        if (Dead) return;
        if (_stalledUntil > World.Queue.Now) Wake(waiting, _stalledUntil); else waiting.TrySetResult();
    });

    // A task of its own each time: waiting for ever on a shared one would keep the waiter alive for ever.
    private static Task<T> Never<T>() => new TaskCompletionSource<T>().Task;
}

[Flags]
internal enum CallKind { Search = 0, Aws = 1, Write = 2, AwsWrite = Aws | Write }
