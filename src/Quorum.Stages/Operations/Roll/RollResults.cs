using Quorum.Base.Running;

namespace Quorum.Operations.Roll;

/// <summary>What a run has done to the nodes.</summary>
internal sealed class RollResults
{
    /// <summary>The last roll, also if it halted.</summary>
    public RolledCluster? Last { get; set; }

    /// <summary>The description of the rollback to which the user has agreed at the prompt.</summary>
    public IReadOnlyList<string>? ConfirmedRollback { get; set; }
}

internal static class RollResultsExtensions
{
    extension(RunResults results)
    {
        public RollResults Roll => results.Section<RollResults>();
    }
}
