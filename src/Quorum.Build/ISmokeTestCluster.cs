namespace Quorum.Build;

/// <summary>Runs the smoke test. Each check reports its name, what it observed, and how to fix a failure.</summary>
public interface ISmokeTestCluster : IRollService
{
    Target SmokeTestCluster => _ => _
        .Description("Runs the earlier stages of Deploy, then checks that the cluster is healthy and matches your configuration")
        .DependsOn<IRollService>(stage => stage.RollService)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => Session.RunAsync(Session.Commands.SmokeTestCluster));

    Target Smoke => _ => _
        .Description("Runs the smoke test on the cluster as it is, without deploying")
        .Executes(() => Session.RunAsync(Session.Commands.Smoke));
}
