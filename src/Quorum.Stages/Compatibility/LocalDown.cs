using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Local;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>LocalDown</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LocalDown(QuorumSettings settings, IClock clock, bool forget)
{
    public Task<StageOutcome> RunAsync(CancellationToken cancellation) => StopAsync(dryRun: false, cancellation);

    public Task<StageOutcome> PreviewAsync(CancellationToken cancellation) => StopAsync(dryRun: true, cancellation);

    private async Task<StageOutcome> StopAsync(bool dryRun, CancellationToken cancellation)
    {
        using var context = new StageContext(settings, clock);
        return await new SingleRun(context) { DryRun = dryRun }.RunAsync(new LocalDownCommand(forget), cancellation);
    }
}
