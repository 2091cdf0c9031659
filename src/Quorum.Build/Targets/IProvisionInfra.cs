using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>The same infra/ program on AWS and on the embedded AWS.</summary>
public interface IProvisionInfra : ILocalCloud
{
    Target ProvisionInfra => _ => _
        .Description("Applies infra/ (Pulumi), guarded against losing data")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .TryAfter<IPushToEcr>(stage => stage.PushToEcr)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => RunStage(
            nameof(ProvisionInfra),
            (progress, cancellation) => new ProvisionInfra(Session.Context).RunAsync(progress, cancellation),
            Session.Keeping(new ProvisionInfra(Session.Context).PreviewAsync)));

    Target PinAmi => _ => _
        .Description("Writes the AMI that AWS recommends for the slots into infra/ami.lock.json")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .Executes(() => RunStage(nameof(PinAmi), new PinAmi(Session.Context).RunAsync, new PinAmi(Session.Context).PreviewAsync));
}
