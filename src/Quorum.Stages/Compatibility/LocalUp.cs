using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Local;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>LocalUp</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LocalUp(QuorumSettings settings, IClock clock)
{
    public Task<StageRun<QuorumSettings>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        StartAsync(dryRun: false, progress, cancellation);

    public Task<StageRun<QuorumSettings>> PreviewAsync(
        IProgress<StageProgress> progress, CancellationToken cancellation) =>
        StartAsync(dryRun: true, progress, cancellation);

    private async Task<StageRun<QuorumSettings>> StartAsync(
        bool dryRun, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        using var context = new StageContext(settings, clock);
        return await new SingleRun(context) { Display = new(progress), DryRun = dryRun }
            .RunAsync(new LocalUpCommand(), results => results.Settings, cancellation);
    }
}
