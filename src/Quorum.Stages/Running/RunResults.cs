using System.Collections.Concurrent;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Settings;

namespace Quorum.Running;

/// <summary>
/// What the commands of a run have made, for later commands and for the report. Each is null until then.
/// </summary>
internal sealed class RunResults
{
    private readonly ConcurrentDictionary<Type, object?> _made = [];

    /// <summary>The settings for all later commands, with what only the embedded AWS knows.</summary>
    public QuorumSettings? Settings { get; set; }

    /// <summary>Says which other run is changing the cluster, when this one could do or judge nothing for that reason.</summary>
    public string? Busy { get; set; }

    /// <summary>The run was out of time after it had made progress, so a new one would get further.</summary>
    public bool CanGoOn { get; set; }

    public T? Of<T>() where T : class => (T?)_made.GetValueOrDefault(typeof(T));

    /// <summary>Keeps a result instead of the former one of its type.</summary>
    public void Keep<T>(T? result) where T : class => _made[typeof(T)] = result;

    /// <summary>Keeps what a failed command had found out, because the report shows it.</summary>
    public void KeepEvidenceOf(Exception failure)
    {
        if (failure is StageException { Evidence: { } evidence }) _made[evidence.GetType()] = evidence;
        if (failure is RollLockedException) Busy = failure.Message;
    }

    /// <summary>Returns the failure for a command that needs the result of a target that was skipped.</summary>
    public static StageException Skipped(Advice target) =>
        new($"{target.Target} has not run in this build.", $"run it without --skip: {target}");
}
