using System.Collections.Concurrent;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Running;

/// <summary>The results of a run's commands, for later commands and the report. A result is null until a command stores it.</summary>
internal sealed class RunResults
{
    private readonly ConcurrentDictionary<Type, object?> _results = [];

    /// <summary>
    /// The profile's settings, plus values that the embedded AWS reports, such as the base image. Later commands use them.
    /// </summary>
    public QuorumSettings? Settings { get; set; }

    /// <summary>A message that names the other run, if this run was blocked because another run is changing the cluster.</summary>
    public string? LockedMessage { get; set; }

    /// <summary>True if the run made progress before it ran out of time, so that a new run would get further.</summary>
    public bool CanResume { get; set; }

    /// <summary>True once this run has done a Rollback, which cannot repair an index.</summary>
    public bool HasRolledBack { get; set; }

    public T? Of<T>() where T : class => (T?)_results.GetValueOrDefault(typeof(T));

    /// <summary>Stores a result and replaces any previous result of the same type.</summary>
    public void Store<T>(T? result) where T : class => _results[typeof(T)] = result;

    /// <summary>Stores a failed command's findings for the report.</summary>
    public void KeepEvidenceOf(Exception failure)
    {
        if (failure is StageException { Evidence: { } evidence }) _results[evidence.GetType()] = evidence;
        if (failure is RollLockedException) LockedMessage = failure.Message;
    }

    /// <summary>Returns the failure for a command that needs the result of a target that was skipped.</summary>
    public static StageException SkippedTargetError(Advice target) =>
        new($"{target.Target} has not run in this build, but a later stage needs its result.",
            $"remove {target.Target} from the --skip option, and run your command again");
}
