using System.Collections.Concurrent;
using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>
/// The parts of a run's work that could not be done, but must not stop the rest. The runner fails the run for them after its last command.
/// </summary>
internal sealed class Shortfalls
{
    private readonly ConcurrentQueue<Problem> _problems = [];

    /// <returns>The outcome with the problem as a warning, so that it is also told if the run ends early for another reason.</returns>
    public StageOutcome Add(StageOutcome outcome, Problem problem)
    {
        _problems.Enqueue(problem);
        return outcome.Warn(problem);
    }

    public StageException? ToException() => Problem.ToException(_problems);
}
