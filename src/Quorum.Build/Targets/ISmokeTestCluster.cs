using Nuke.Common;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Registry;
using Quorum.Smoke;

namespace Quorum.Build;

/// <summary>Every check named, with evidence and remedy.</summary>
public interface ISmokeTestCluster : IRollService
{
    Target SmokeTestCluster => _ => _
        .Description("Proves that the running cluster is what was asked for")
        .DependsOn<IRollService>(stage => stage.RollService)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => RunStage(
            nameof(SmokeTestCluster),
            (progress, cancellation) => TestAsync(progress, cancellation),
            (_, _) => Task.FromResult(Pipeline.SmokeTestCluster.Preview())));

    Target Smoke => _ => _
        .Description("The same checks on the cluster as it is: builds, pushes and rolls nothing (nightly)")
        .Executes(() => RunStage(
            nameof(Smoke),
            (progress, cancellation) => TestAsync(progress, cancellation),
            Session.Keeping((progress, cancellation) => TestAsync(progress, cancellation, writeProbe: false))));

    private async Task<StageRun<SmokeResult>> TestAsync(
        IProgress<StageProgress> progress, CancellationToken cancellation, bool writeProbe = true)
    {
        var since = EarlierResult.OfSmoke(Session.Settings.Root, Since);
        var cluster = await Session.ClusterAsync(cancellation);
        var digest = Session.Values.Find<PushedImage>()?.Digest;
        try
        {
            return await new SmokeTestCluster(Session.Context, cluster, digest, since).RunAsync(progress, cancellation, writeProbe);
        }
        finally
        {
            await Session.KeepStatusAfterRollAsync(cluster, cancellation);
        }
    }
}
