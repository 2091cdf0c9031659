using Quorum.Cluster;
using Quorum.Cluster.Overview;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Settings;

namespace Quorum.Commands;

/// <summary>Everything that the runner hands to a command.</summary>
internal sealed record CommandRun(
    StageContext Context, RunResults Results, IOutput Output, CancellationToken Cancellation)
{
    public QuorumSettings Settings => Context.Settings;

    /// <summary>The command's place in the record of what is under way.</summary>
    public Work Work { get; init; } = Work.None;

    public IProgress<StageProgress> Progress => Output;

    /// <summary>The previews of three stages share this image, so that its folder is read only once.</summary>
    public PlannedImage Image => Results.Image ??= new(Context);

    /// <summary>Returns the cluster that this run has provisioned, or else the one that is there.</summary>
    public async Task<ProvisionedCluster> ClusterAsync()
    {
        var provisioned = Results.Rolled?.After ?? Results.Infra?.Cluster;
        if (provisioned is not null) return provisioned;

        return Results.Found ??= await Context.ReadClusterAsync(Cancellation);
    }

    /// <summary>
    /// Returns the cluster for a command that only looks. From here on, advice to deploy means the commit that the
    /// cluster has.
    /// </summary>
    public async Task<ProvisionedCluster> DeployedClusterAsync()
    {
        Results.Standing = await Standing.ReadAsync(Context, Cancellation);
        Invocation.Current?.Deployed = Results.Standing?.Mending;
        return await ClusterAsync();
    }

    /// <summary>Says which commit the cluster has, and how far the repository has moved on.</summary>
    public async Task<ProvisionedCluster> AnnounceDeployedClusterAsync()
    {
        var cluster = await DeployedClusterAsync();
        if (Results.Standing is { } standing) Output.Say($"{Standing.Fact}: {standing.Text}");
        return cluster;
    }
}
