using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Settings;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Features.Provisioning;

/// <summary>The stack is not that of the cluster which the settings name. No option overrides it.</summary>
internal sealed class WrongStackException(string message, Remedy remedy) : StageException(message, remedy);

/// <summary>Refuses the stack of another cluster, and a second stack for a cluster that exists.</summary>
/// <param name="ecs">Null when the caller has no AWS clients. Then only the stack's owner is checked.</param>
internal sealed class StackGuard(QuorumSettings settings, EcsClusterReader? ecs)
{
    private string Stack => settings.Infra.StateBackend is { Length: > 0 } backend
        ? $"stack {settings.Profile} in {backend}"
        : $"stack {settings.Profile} in the backend of `pulumi login`";

    private string Wanted => Describe(settings.ClusterName, settings.AccountId, settings.Region);

    private string ProfileFile => ParameterFile.NameOf(settings.Profile);

    /// <param name="owner">Null when the stack is missing or empty.</param>
    public async Task RequireAsync(StackOwner? owner, CancellationToken cancellation)
    {
        if (owner is not null) RequireSameCluster(owner);
        if (owner is { HasEcsCluster: true } || ecs is null) return;

        var exists = await AwsFailures.Explain(
            $"ECS could not be asked whether the cluster {settings.ClusterName} exists",
            "ecs:Describe*, ecs:List*",
            () => IsInUseAsync(ecs, cancellation));
        if (!exists) return;

        throw new WrongStackException(
            $"The cluster {Wanted} exists, but the {Stack} does not have it. Its state is somewhere else.",
            $"correct stateBackend in {ProfileFile}, and use the profile that the cluster was deployed with\n"
                + "if you mean a new cluster, give it another ClusterName\n"
                + $"if the state is lost, see {Advice.Docs("lost-state")}");
    }

    private void RequireSameCluster(StackOwner owner)
    {
        var found = Describe(owner.Cluster, owner.Account ?? settings.AccountId, owner.Region ?? settings.Region);
        if (found == Wanted) return;

        throw new WrongStackException(
            $"The {Stack} belongs to the cluster {found}, not to {Wanted}.",
            $"for a cluster of its own, give stateBackend in {ProfileFile} a folder that no other repository uses\n"
                + "if the stack's cluster is yours, correct ClusterName, DeployAccount and DeployRegion");
    }

    // ECS knows a deleted cluster for a while, so its name alone proves nothing.
    private static async Task<bool> IsInUseAsync(EcsClusterReader ecs, CancellationToken cancellation)
    {
        try
        {
            var services = await ecs.ServicesAsync(cancellation);
            if (services.Any(service => service.Status != "INACTIVE")) return true;

            var instances = await ecs.InstancesAsync(cancellation);
            return instances.Count > 0;
        }
        catch (RefusedPortException e) when (e.InnerException is ClusterNotFoundException)
        {
            return false;
        }
    }

    private static string Describe(string cluster, string account, string region) => $"{cluster} (account {account}, {region})";
}
