using Quorum.Cluster;
using Quorum.Cluster.Expiry;
using Quorum.Foundation;
using Quorum.Logins;
using Quorum.Pipeline;
using Quorum.Status;

namespace Quorum.Deploy.Planning;

/// <summary>What a plan says of the list of all that ends.</summary>
internal sealed class PlannedEndings(EndingList list)
{
    /// <summary>All that is due, but for the keys that the deployment replaces.</summary>
    public IEnumerable<string> Warnings => (list with { All = [.. list.All.Except(ReplacedKeys)] }).Warnings;

    private IEnumerable<Ending> ReplacedKeys => list.Due.Where(ending => ending is { Kind: KeyEndings.Kind, ByDeploy: true });

    /// <param name="cluster">Null when it has no stack yet.</param>
    public static async Task<PlannedEndings> ReadAsync(
        StageContext context, ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        if (cluster is null || await context.Store.ReadBootstrappedAsync(cancellation) is null)
            return new(new(context.Clock.Now, All: [], Unread: []));

        return new(await new EndingsReader(cluster).ReadAsync(cancellation));
    }

    /// <summary>Returns what happens to the keys. The roll's own preview has the certificates.</summary>
    /// <param name="changesFolder">True when <c>cluster/</c> changes, which may take a login or its key away.</param>
    public IEnumerable<PlanEffect> Effects(bool changesFolder)
    {
        var unless = changesFolder ? ", unless cluster/ takes it away" : "";
        var what = $"Deploy replaces it{unless}; then restart what uses it";
        string[] lines = [.. ReplacedKeys.Select(key => $"{key.Describe(list.Now)}: {what}")];
        return lines is [] ? [] : [new($"replace {Words.Count(lines.Length, "API key")}", lines)];
    }
}
