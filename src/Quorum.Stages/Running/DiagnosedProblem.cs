using Quorum.Foundation;

namespace Quorum.Running;

/// <summary>
/// A problem of the cluster whose cause is known. Its remedy is the next step, and then the page that says more.
/// </summary>
/// <param name="Name">For programs, e.g. <c>quorum-lost</c>.</param>
/// <param name="Next">One line with the next command.</param>
internal sealed record DiagnosedProblem(string Name, string What, string Why, Remedy Next, string Runbook)
    : Problem(What, $"{Next}\nsee {Advice.Docs(Runbook)}")
{
    /// <summary>Only the constructor sets it, because the remedy is made from it.</summary>
    public Remedy Next { get; } = Next;

    /// <summary>Neither waiting nor restarting a node helps.</summary>
    public bool IsLasting { get; init; }

    public override string ToString() => $"{What}: {Why}";
}
