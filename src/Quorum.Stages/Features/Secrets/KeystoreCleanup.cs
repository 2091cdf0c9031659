using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Secrets;

/// <summary>Deletes a secure setting's SSM parameter once no service refers to it. A task cannot start if a parameter is missing.</summary>
internal sealed class KeystoreCleanup(ProvisionedCluster cluster)
{
    private readonly KeystoreRemovals _removals = new(cluster.Secrets.Store, cluster.Secrets.Names);

    /// <summary>
    /// Deletes a secure setting's SSM parameter. If an ECS service still needs the parameter, only marks it for deletion.
    /// </summary>
    /// <returns>True if the parameter was deleted now.</returns>
    public async Task<bool> RemoveAsync(string parameter, CancellationToken cancellation)
    {
        var isNeeded = (await ReadReferencedParametersAsync(cancellation)).Contains(parameter);
        if (isNeeded) await _removals.AddAsync(parameter, cancellation);
        else await cluster.Secrets.Store.DeleteAsync(parameter, cancellation);

        return !isNeeded;
    }

    /// <summary>
    /// Deletes the SSM parameters of secure settings that the user has removed, unless an ECS service still refers to them. Lists the
    /// deleted parameters in the stage's result.
    /// </summary>
    public async Task<StageOutcome> DeleteRemovedAsync(StageOutcome outcome, CancellationToken cancellation)
    {
        var parameters = await _removals.RemovedParametersAsync(cancellation);
        if (parameters.Count == 0) return outcome;

        var needed = await ReadReferencedParametersAsync(cancellation);
        var deleted = new List<string>();
        foreach (var parameter in parameters)
        {
            if (await _removals.IsRemovedAsync(parameter, cancellation))
            {
                if (needed.Contains(parameter)) continue;

                await cluster.Secrets.Store.DeleteAsync(parameter, cancellation);
                deleted.Add(parameter);
            }

            await _removals.ForgetAsync(parameter, cancellation);
        }

        return deleted.Count == 0 ? outcome : outcome.With("Deleted secure settings", Words.List(deleted));
    }

    private async Task<HashSet<string>> ReadReferencedParametersAsync(CancellationToken cancellation)
    {
        cluster.Context.Facts.Discard();
        var containers = await LostParameters.ContainersAsync(cluster.Context, cancellation);
        return [.. containers.SelectMany(container => container.Secrets ?? []).Select(LostParameters.NameOf)];
    }
}
