using Quorum.Base.Clients.Local;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Features.Local;

/// <summary>Stops the embedded AWS.</summary>
/// <param name="Forget">Also deletes its state, images and volumes.</param>
internal sealed record LocalDownCommand(bool Forget) : Command
{
    public override Effect Effect => Effect.StopsLocalCloud;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        LocalClusterName.Require(run.Settings);
        var hasStopped = await new LocalCloudProcess(run.Settings, run.Context.Clock).StopAsync(Forget, run.Cancellation);

        var dataNote = Forget ? "its state and data are deleted" : $"its state and data stay in {Folder(run.Settings)}";
        return hasStopped
            ? StageOutcome.Changed(Name, $"stopped the embedded AWS; {dataNote}")
            : StageOutcome.Unchanged(Name, $"the embedded AWS was not running; {dataNote}");
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        LocalClusterName.Require(run.Settings);
        var running = await new LocalCloudProcess(run.Settings, run.Context.Clock).FindAsync(run.Cancellation);
        if (running is not null)
        {
            var deletionNote = Forget ? " and delete its state and data" : "";
            return StageOutcome.Planned(Name, $"would stop the embedded AWS (pid {running.Pid}){deletionNote}");
        }

        return Forget && Directory.Exists(run.Settings.LocalFolder)
            ? StageOutcome.Planned(Name, $"would delete {Folder(run.Settings)}; the embedded AWS is not running")
            : StageOutcome.Unchanged(Name, "the embedded AWS is not running");
    }

    private static string Folder(QuorumSettings settings) => Path.GetRelativePath(settings.Root, settings.LocalFolder);
}
