namespace Quorum.Build;

/// <summary>Rolls the nodes. A second run resumes where the first one stopped.</summary>
public interface IRollService : IPushToEcr, IProvisionInfra
{
    Target RollService => _ => _
        .Description("Restarts the nodes on the new image, zone by zone, and never stops a shard's last copy")
        .DependsOn<IPushToEcr>(stage => stage.PushToEcr)
        .DependsOn<IProvisionInfra>(stage => stage.ProvisionInfra)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => Session.RunAsync(Session.Commands.RollService));
}
