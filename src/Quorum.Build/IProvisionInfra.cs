namespace Quorum.Build;

/// <summary>Creates or updates the infrastructure that the Pulumi program in infra/ defines, on AWS or on the embedded AWS.</summary>
public interface IProvisionInfra : ILocalCloud
{
    Target ProvisionInfra => _ => _
        .Description("Applies infra/ with Pulumi, and refuses a plan that would lose data")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .TryAfter<IPushToEcr>(stage => stage.PushToEcr)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => Session.RunAsync(Session.Commands.ProvisionInfra));

    Target PinAmi => _ => _
        .Description("Writes the AMI that AWS recommends for the slots into infra/ami.lock.json")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .Executes(() => Session.RunAsync(Session.Commands.PinAmi));
}
