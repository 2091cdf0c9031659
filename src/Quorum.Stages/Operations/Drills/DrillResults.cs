using Quorum.Base.Running;

namespace Quorum.Operations.Drills;

/// <summary>What the command Drill has measured.</summary>
internal sealed class DrillResults
{
    public DrillResult? Measured { get; set; }
}

internal static class DrillResultsExtensions
{
    extension(RunResults results)
    {
        public DrillResults Drill => results.Section<DrillResults>();
    }
}
