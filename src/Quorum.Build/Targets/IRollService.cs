using Nuke.Common;
using Quorum.Pipeline;
using Quorum.Registry;

namespace Quorum.Build;

/// <summary>Observe, decide, act, wait; running it again goes on where it was.</summary>
public interface IRollService : IPushToEcr, IProvisionInfra
{
    Target RollService => _ => _
        .Description("Rolls the cluster to the image, zone by zone, never red by our hand")
        .DependsOn<IPushToEcr>(stage => stage.PushToEcr)
        .DependsOn<IProvisionInfra>(stage => stage.ProvisionInfra)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => RunStage(
            nameof(RollService),
            (progress, cancellation) =>
            {
                var infra = Session.Values.From<ProvisionedInfra>(nameof(IProvisionInfra.ProvisionInfra));
                var image = Session.Values.From<PushedImage>(nameof(IPushToEcr.PushToEcr));
                return new RollService(Session.Context, infra.Cluster, image).RunAsync(progress, cancellation);
            },
            (_, cancellation) => Pipeline.RollService.PreviewAsync(Session.Context, Session.Image, cancellation)));
}
