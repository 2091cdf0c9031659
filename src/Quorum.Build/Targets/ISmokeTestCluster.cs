using Nuke.Common;

namespace Quorum.Build;

/// <summary>Tests the cluster. Each check has a name, its evidence and a remedy.</summary>
public interface ISmokeTestCluster : IRollService
{
    Target SmokeTestCluster => _ => _
        .Description("Deploys, then checks that the cluster is healthy and runs what you configured")
        .DependsOn<IRollService>(stage => stage.RollService)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => Session.RunAsync(Session.Commands.SmokeTestCluster));

    Target Smoke => _ => _
        .Description("Runs the smoke test on the cluster as it is, without deploying")
        .Executes(() => Session.RunAsync(Session.Commands.Smoke));
}
