using Quorum.Cluster.Declarations;
using Quorum.Elasticsearch;
using Quorum.Features.Declarations;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Commands.Deploy.Consent;

/// <summary>Lists what a deployment would take away from the cluster, one line for each kind. It only reads.</summary>
internal sealed class Removals(StageContext context)
{
    private const int Shown = 10;

    public async Task<List<string>> OfInfraAsync(CancellationToken cancellation)
    {
        var present = await context.Provisioning().FindOutputsAsync(context.Settings, cancellation);
        if (present is null) return [];

        var wanted = context.Settings.Infra;
        var slots = present.Slots.Select(slot => slot.Name).Except(wanted.Slots.Select(slot => slot.Name)).ToList();

        var lines = new List<string>();
        if (slots.Count > 0) lines.Add($"remove {Words.Count(slots.Count, "slot")}: {Words.List(slots, Shown)}");
        if (present.Kibana is not null && !wanted.Kibana) lines.Add("remove Kibana");
        if (present.LoadBalancerDnsName is not null && !wanted.LoadBalancer) lines.Add("remove the load balancer");
        return lines;
    }

    /// <param name="cluster">Null for the cluster that is provisioned.</param>
    /// <returns>Null when the cluster cannot be asked now.</returns>
    public async Task<List<string>?> OfDefinitionsAsync(ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        try
        {
            cluster ??= await context.ReadClusterAsync(cancellation);
            if (!await cluster.HasFormedAsync(cancellation)) return [];
            if (await cluster.WhyAwayAsync(ClusterUse.Smoke, cancellation) is not null) return null;

            var declared = ClusterDeclarations.Read(context.Settings);
            var content = await DeclarationsReader.ReadAsync(cluster, ClusterUse.Smoke, declared, cancellation);
            if (content is null) return [];

            var changes = ChangeSet.Between(content, declared, ProfileNames.Of(context.Settings)).Changes;
            return [.. Line("disable", changes, Verb.Disable), .. Line("remove", changes, Verb.Remove)];
        }
        catch (Exception unread) when (unread is ElasticsearchException or StageException)
        {
            return null;
        }
    }

    private static string[] Line(string word, IReadOnlyList<Change> changes, Verb verb)
    {
        var names = changes.Where(change => change.Verb == verb).Select(change => $"{change.Id}").ToList();
        return names.Count == 0 ? [] : [$"{word} {Words.List(names, Shown)}"];
    }
}
