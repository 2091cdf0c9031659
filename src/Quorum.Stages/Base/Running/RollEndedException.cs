using Quorum.Foundation;
using Quorum.Rollout.Reporting;

namespace Quorum.Base.Running;

/// <summary>The roll did not complete. The report says what was done.</summary>
internal sealed class RollEndedException(RollReport report)
    : StageException(
        report.IsRolledBack ? report.Reason : $"{report.Outcome}: {report.Reason}",
        report.WayOut.Replace(Rollout.Finding.RunAgainWith, Advice.Rerun.ToString(), StringComparison.Ordinal))
{
    public RollReport Report { get; } = report;

    internal bool IsRolledBack => Report.IsRolledBack;
}
