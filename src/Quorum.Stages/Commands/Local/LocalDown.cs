using Quorum.Foundation;
using Quorum.Local;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Stops the local cluster.</summary>
internal sealed record LocalDownCommand(bool Forget) : Command
{
    public override Effect Effect => Effect.StopsLocalCloud;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => Work(run).PreviewAsync(run.Cancellation);

    public override Task<StageOutcome> RunAsync(CommandRun run) => Work(run).RunAsync(run.Cancellation);

    private LocalDown Work(CommandRun run) => new(run.Settings, run.Context.Clock, Forget);
}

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
