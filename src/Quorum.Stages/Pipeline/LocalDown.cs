using Quorum.Foundation;
using Quorum.Local;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Ends the embedded AWS.</summary>
/// <param name="forget">Also deletes its state, images and volumes.</param>
public sealed class LocalDown(QuorumSettings settings, IClock clock, bool forget)
{
    private readonly LocalCloudProcess _process = new(settings, clock);

    public async Task<StageOutcome> RunAsync(CancellationToken cancellation)
    {
        LocalClusterName.Require(settings);
        var ended = await _process.StopAsync(forget, cancellation);
        var kept = forget ? "its state and data are deleted" : $"its state and data stay in {Folder}";
        return ended
            ? StageOutcome.Changed(nameof(LocalDown), $"ended; {kept}")
            : StageOutcome.Unchanged(nameof(LocalDown), $"was not running; {kept}");
    }

    /// <summary>What <see cref="RunAsync"/> would do; changes nothing.</summary>
    public async Task<StageOutcome> PreviewAsync(CancellationToken cancellation)
    {
        LocalClusterName.Require(settings);
        if (await _process.FindAsync(cancellation) is { } running)
        {
            var and = forget ? " and delete its state and data" : "";
            return StageOutcome.Planned(nameof(LocalDown), $"would end the embedded AWS (pid {running.Pid}){and}");
        }

        return forget && Directory.Exists(settings.LocalFolder)
            ? StageOutcome.Planned(nameof(LocalDown), $"would delete {Folder}; the embedded AWS does not run")
            : StageOutcome.Unchanged(nameof(LocalDown), "the embedded AWS does not run");
    }

    private string Folder => Path.GetRelativePath(settings.Root, settings.LocalFolder);
}
