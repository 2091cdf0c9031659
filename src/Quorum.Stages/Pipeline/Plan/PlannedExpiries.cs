using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Running;
using Quorum.Features.Logins;
using Quorum.Features.Status;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>Provides a plan's warnings and effects for things that expire, such as certificates and API keys.</summary>
internal sealed class PlannedExpiries(ExpiryList list)
{
    /// <summary>Warnings about everything that expires soon, except the API keys that the deployment replaces.</summary>
    public IEnumerable<string> Warnings => (list with { All = [.. list.All.Except(ReplacedKeys)] }).Warnings;

    private IEnumerable<ExpiringItem> ReplacedKeys => list.Due.Where(expiry => expiry is { Kind: KeyExpiries.Kind, ByDeploy: true });

    /// <param name="cluster">The cluster, or null if it has no stack yet.</param>
    public static async Task<PlannedExpiries> ReadAsync(
        StageContext context, ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        if (cluster is null || await context.Store.ReadBootstrappedAsync(cancellation) is null)
            return new(new(context.Clock.Now, All: [], ReadErrors: []));

        return new(await new ExpiryReader(cluster).ReadAsync(cancellation));
    }

    /// <summary>Returns the plan's entry for the API keys that Deploy would replace because they expire soon.</summary>
    /// <param name="changesDeclarations">Whether <c>cluster/</c> has changed. If so, the entry notes that a key may be removed instead of
    /// replaced.</param>
    public IEnumerable<PlanEffect> Effects(bool changesDeclarations)
    {
        var caveat = changesDeclarations ? ", unless a change in cluster/ removes it" : "";
        var advice = $"Deploy replaces it{caveat}; then restart the applications that use the key";
        string[] lines = [.. ReplacedKeys.Select(key => $"{key.Describe(list.Now)}: {advice}")];
        return lines is [] ? [] : [new($"replace {Words.Count(lines.Length, "API key")}", lines)];
    }
}
