using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Roll;

/// <summary>The roll did not complete. The report says what was done.</summary>
public sealed class RollEndedException(RollReport report)
    : StageException(
        report.IsRolledBack ? report.Reason : $"{report.Outcome}: {report.Reason}",
        report.WayOut.Replace(Finding.RunAgainWith, Advice.Rerun.ToString(), StringComparison.Ordinal))
{
    public RollReport Report { get; } = report;

    internal bool IsRolledBack => Report.IsRolledBack;
}
