using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Observe, decide, act, wait; running it again goes on where it was.</summary>
public interface IRollService : IPushToEcr, IProvisionInfra
{
    Target RollService => _ => _
        .Description("Restarts the nodes on the new image, zone by zone, and never stops a shard's last copy")
        .DependsOn<IPushToEcr>(stage => stage.PushToEcr)
        .DependsOn<IProvisionInfra>(stage => stage.ProvisionInfra)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(RunAsync<RollServiceCommand>);
}
