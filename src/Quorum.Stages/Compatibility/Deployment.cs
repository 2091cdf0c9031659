using System.ComponentModel;
using Quorum.Deploy;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Local;
using Quorum.Running;
using Quorum.Settings;
using Quorum.Smoke;

namespace Quorum.Pipeline;

/// <summary>Runs the stages of <c>Deploy</c> on the embedded AWS. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Deployment(QuorumSettings settings, IClock clock, Action<StageOutcome> stageEnded)
{
    public async Task<RolledCluster> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        Command[] stages =
        [
            new LocalUpCommand(),
            new BuildImageCommand(),
            new PushToEcrCommand(),
            new ProvisionInfraCommand(),
            new RollServiceCommand(),
            new SmokeTestClusterCommand(settings.Root, Since: null, settings.WriteProbe),
        ];
        var display = new ProgramDisplay(progress) { OnCompleted = stageEnded };

        await using var runner = new CommandRunner(settings, clock, stages, display);
        foreach (var stage in stages) await runner.RunAsync(stage, cancellation);
        return runner.Results.Of<RolledCluster>()!;
    }
}
