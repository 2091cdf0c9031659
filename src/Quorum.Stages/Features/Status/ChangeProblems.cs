using Quorum.Base.Running;
using Quorum.Foundation;

using static Quorum.Features.Status.DiagnosisText;

namespace Quorum.Features.Status;

/// <summary>The part of the <see cref="Diagnosis"/> that covers changes that are running or unfinished.</summary>
internal static class ChangeProblems
{
    public static DiagnosedProblem? BeingChanged(Symptoms symptoms)
    {
        if (!symptoms.IsBeingChanged) return null;

        var why = "another run holds the cluster's lock; if that run has died, the lock expires by itself";
        return new("being-changed", "a change is under way", why, WaitAndCheck, "runner-died");
    }

    public static DiagnosedProblem? Unfinished(Symptoms symptoms)
    {
        if (symptoms.UnfinishedChanges is []) return null;

        var why = string.Join("; ", symptoms.UnfinishedChanges);
        return new("unfinished", "a change is not finished", why, $"to finish the change, run {Advice.Deploy}", "runner-died");
    }
}
