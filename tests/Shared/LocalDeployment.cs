using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Local;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Quorum.Pipeline.BuildImage;
using Quorum.Pipeline.ProvisionInfra;
using Quorum.Pipeline.PushToEcr;
using Quorum.Pipeline.RollService;
using Quorum.Pipeline.SmokeTestCluster;

namespace Quorum.Testing;

/// <summary>Deploys a cluster for the test projects that do not have the lab, and so cannot run a command line.</summary>
internal static class LocalDeployment
{
    public static async Task RunAsync(
        QuorumSettings settings, IProgress<StageProgress>? progress = null, CancellationToken cancellation = default)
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

        await using var runner = new CommandRunner(settings, SystemClock.Instance, stages, new NoOutput { Progress = progress });
        foreach (var stage in stages) await runner.RunAsync(stage, cancellation);
    }
}
