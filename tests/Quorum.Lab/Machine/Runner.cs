namespace Quorum.Testing.Machine;

/// <summary>
/// Simulates the process of one command. After the runner is killed, its calls are dropped, and no response or timer wakes it. As a result,
/// its finally blocks never run, and its lock remains until it expires.
/// </summary>
/// <param name="diesAtWrite">The zero-based index of the write at which the runner is killed, or null for no such write.</param>
/// <param name="lastWriteArrives">Whether the write at which the runner is killed still reaches the server.</param>
internal sealed class Runner(int? diesAtWrite = null, bool lastWriteArrives = false)
{
    private static readonly AsyncLocal<Runner?> Ambient = new();

    private readonly TaskCompletionSource _died = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The runner that the calling code belongs to. It is null in the servers and in the test's own code.</summary>
    public static Runner? Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }

    /// <summary>Every write that the runner has attempted, in order.</summary>
    public List<Write> Writes { get; } = [];

    /// <summary>A multiplier for the runner's polling intervals. The runner then polls less often, but makes the same changes.</summary>
    public int PollMultiplier { get; init; } = 4;

    public Action? BeforeEachWrite { get; init; }

    /// <summary>
    /// The name of a write or of its resource. The runner is killed at the first matching write, which still takes effect.
    /// </summary>
    public string? DiesAfterWrite { get; init; }

    /// <summary>The delay before each write arrives, which gives other clients time to observe the state between writes.</summary>
    public TimeSpan? WriteLatency { get; init; }

    public bool IsDead => _died.Task.IsCompleted;

    /// <summary>Runs the work, and returns when it has finished or the runner has been killed.</summary>
    public async Task RunAsync(Func<Task> work)
    {
        Current = this;
        await await Task.WhenAny(work(), _died.Task);
    }

    /// <returns>False when the runner dies before this write arrives.</returns>
    public bool TrySend(Write write)
    {
        BeforeEachWrite?.Invoke();
        Writes.Add(write);
        if (DiesAfterWrite is not null && (write.Name == DiesAfterWrite || write.Resource == DiesAfterWrite)) Kill();
        if (Writes.Count - 1 != diesAtWrite) return true;

        Kill();
        return lastWriteArrives;
    }

    public void Kill() => _died.TrySetResult();
}
