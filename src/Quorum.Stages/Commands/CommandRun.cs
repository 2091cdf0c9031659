using Quorum.Cluster;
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
}
