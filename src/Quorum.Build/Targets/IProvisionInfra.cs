using Nuke.Common;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning.Pinning;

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
            Session.Keeping(Session.Preview.ProvisionInfraAsync)));

    Target PinAmi => _ => _
        .Description("Writes the AMI that AWS recommends for the slots into infra/ami.lock.json")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .Executes(() => RunStage(
            nameof(PinAmi),
            async (progress, cancellation) =>
            {
                await Session.Context.RequireAccountOnAwsAsync(progress, cancellation);
                return await Pinner.RunAsync(Session.Settings, cancellation, write: true);
            },
            async (progress, cancellation) =>
            {
                await Session.Context.RequireAccountOnAwsAsync(progress, cancellation);
                return await Session.Preview.IsDownAsync(cancellation)
                    ? StageOutcome.Planned(
                        nameof(PinAmi), "would write the recommended AMI: the embedded AWS does not run, so it cannot be asked")
                    : await Pinner.RunAsync(Session.Settings, cancellation, write: false);
            }));

    private AmiPinner Pinner => new(Session.Context.Aws.Ssm, Session.Context.Clock);
}
