using System.Collections.Concurrent;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>The results of a run's commands, for later commands and the report. A result is null until a command stores it.</summary>
internal sealed class RunResults
{
    private readonly ConcurrentDictionary<Type, object> _sections = [];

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

    /// <summary>True if the dry run of a Rollback has found something to do.</summary>
    public bool WouldRollBack { get; set; }

    /// <summary>True if the deployment was refused in a way that still lets its urgent changes be applied.</summary>
    public bool IsHeldBack { get; set; }

    /// <summary>
    /// Returns the results of one subject, such as the images. Each subject declares its own, because this floor cannot know their types.
    /// </summary>
    public T Section<T>() where T : new() => (T)_sections.GetOrAdd(typeof(T), _ => new T());

    /// <summary>Returns the failure for a command that needs the result of a target that was skipped.</summary>
    public static StageException SkippedTargetError(Advice target) =>
        new($"{target.Target} has not run in this build, but a later stage needs its result.",
            $"remove {target.Target} from the --skip option, and run your command again");
}
