namespace Quorum.Foundation;

/// <summary>One event or step forward in a stage. Reported synchronously; shown live on a terminal, and less often in CI.</summary>
/// <param name="Item">What it is about: a layer, a resource, a slot, a build step.</param>
/// <param name="State">Short present state, e.g. <c>pushing</c>, <c>stopped</c>, <c>green</c>.</param>
/// <param name="Fraction">0 to 1 when known.</param>
internal sealed record StageProgress(string Item, string State, double? Fraction = null, string? Detail = null)
{
    /// <summary>The time left, e.g. <c>about 40 s left</c>; null when not known. Valid until the next report.</summary>
    public string? Left { get; init; }

    /// <summary>A notice is always printed, and stays on the screen. Other progress is shown only now and then.</summary>
    internal bool IsNotice { get; private init; }

    /// <summary>Whether a terminal shows this only in verbose mode. A log is not affected.</summary>
    internal bool IsForLogs { get; init; }

    internal static StageProgress Notice(string item, string state, string? detail = null) =>
        new(item, state, Detail: detail) { IsNotice = true };
}

/// <summary>Calls back on the reporting thread; <see cref="Progress{T}"/> would post to a pool and reorder.</summary>
internal sealed class SynchronousProgress<T>(Action<T> report) : IProgress<T>
{
    public void Report(T value) => report(value);
}

internal static class ProgressWarnings
{
    /// <summary>Shows a warning that cannot wait for the stage's outcome.</summary>
    public static void Warn(this IProgress<StageProgress> progress, string what) =>
        progress.Report(StageProgress.Notice(StageOutcome.Warning, what));
}
