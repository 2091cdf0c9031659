namespace Quorum.Testing.Machine;

/// <summary>
/// The process of one command. Once it is dead, none of its calls arrives, and no answer or timer wakes it. So it runs
/// no finally block, and its lock stays until the term ends.
/// </summary>
/// <param name="diesAt">The place among all its writes at which it dies, from 0. Null lets it live.</param>
/// <param name="isWritten">That write still arrives.</param>
internal sealed class Runner(int? diesAt = null, bool isWritten = false)
{
    private static readonly AsyncLocal<Runner?> Running = new();

    private readonly TaskCompletionSource _died = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The runner that the calling code belongs to. It is null in the servers and in the law's code.</summary>
    public static Runner? Current
    {
        get => Running.Value;
        set => Running.Value = value;
    }

    /// <summary>Every write that it has tried, in their order.</summary>
    public List<Write> Writes { get; } = [];

    /// <summary>Stretches the short pauses between its looks. It then reads less often, and makes the same changes.</summary>
    public int Patience { get; init; } = 4;

    public Action? BeforeEachWrite { get; init; }

    /// <summary>The name of a write or of its resource. The first such write still arrives, and the runner dies.</summary>
    public string? DiesAfter { get; init; }

    /// <summary>How long a write is on its way, so that other clients meet the state before it.</summary>
    public TimeSpan? WriteLatency { get; init; }

    public bool IsDead => _died.Task.IsCompleted;

    /// <summary>Returns when the work has ended, or the runner has died.</summary>
    public async Task RunAsync(Func<Task> work)
    {
        Current = this;
        await await Task.WhenAny(work(), _died.Task);
    }

    /// <returns>False when the runner dies before this write arrives.</returns>
    public bool Sends(Write write)
    {
        BeforeEachWrite?.Invoke();
        Writes.Add(write);
        if (DiesAfter is not null && (write.Name == DiesAfter || write.Resource == DiesAfter)) Kill();
        if (Writes.Count - 1 != diesAt) return true;

        Kill();
        return isWritten;
    }

    public void Kill() => _died.TrySetResult();
}
