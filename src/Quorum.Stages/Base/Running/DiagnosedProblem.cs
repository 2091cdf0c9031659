using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>A cluster problem with a known cause. Its remedy consists of the next step and a reference to the runbook.</summary>
/// <param name="Name">A machine-readable name, e.g. <c>quorum-lost</c>.</param>
/// <param name="Next">One line with the next command.</param>
internal sealed record DiagnosedProblem(string Name, string What, string Why, Remedy Next, string Runbook)
    : Problem(What, $"{Next}\nsee {Advice.Docs(Runbook)}")
{
    /// <summary>
    /// What the user should do next, without the reference to the runbook. It is read-only, so that it always matches the full advice that
    /// the constructor builds from it.
    /// </summary>
    public Remedy Next { get; } = Next;

    /// <summary>True if neither waiting nor restarting a node fixes the problem.</summary>
    public bool IsLasting { get; init; }

    /// <summary>The slot whose node does not start or does not join. Null for other problems.</summary>
    internal string? Slot { get; init; }

    public override string ToString() => $"{What}: {Why}";
}
