using System.ComponentModel;
using Quorum.Drills;
using Quorum.Foundation;
using Quorum.Hosting;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>Drill</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Drill(StageContext context, string? kind, string? slot)
{
    private readonly DrillCommand _command = Validate(new(kind, slot, context.Settings.WriteProbe));

    public Task<StageRun<DrillResult>> RunAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress) }
            .RunAsync(_command, results => results.Of<DrillResult>(), cancellation);

    public StageOutcome Preview() => _command.Preview(context.Settings);

    private static DrillCommand Validate(DrillCommand command)
    {
        command.Check();
        return command;
    }
}
