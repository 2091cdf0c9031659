using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Every check named, with evidence and remedy.</summary>
public interface ISmokeTestCluster : IRollService
{
    Target SmokeTestCluster => _ => _
        .Description("Deploys, then checks that the cluster is healthy and runs what you configured")
        .DependsOn<IRollService>(stage => stage.RollService)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(RunAsync<SmokeTestClusterCommand>);

    Target Smoke => _ => _
        .Description("Runs the smoke test on the cluster as it is, without deploying")
        .Executes(RunAsync<SmokeCommand>);
}
