using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Observe, decide, act, wait; running it again goes on where it was.</summary>
public interface IRollService : IPushToEcr, IProvisionInfra
{
    Target RollService => _ => _
        .Description("Rolls the cluster to the image, zone by zone, never red by our hand")
        .DependsOn<IPushToEcr>(stage => stage.PushToEcr)
        .DependsOn<IProvisionInfra>(stage => stage.ProvisionInfra)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(RunAsync<RollServiceCommand>);
}
