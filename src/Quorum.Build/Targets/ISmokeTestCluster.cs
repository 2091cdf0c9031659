using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Every check named, with evidence and remedy.</summary>
public interface ISmokeTestCluster : IRollService
{
    Target SmokeTestCluster => _ => _
        .Description("Proves that the running cluster is what was asked for")
        .DependsOn<IRollService>(stage => stage.RollService)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(RunAsync<SmokeTestClusterCommand>);

    Target Smoke => _ => _
        .Description("The same checks on the cluster as it is: builds, pushes and rolls nothing (nightly)")
        .Executes(RunAsync<SmokeCommand>);
}
