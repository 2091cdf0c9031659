using System.Text.Json;
using Quorum.Cluster.Declarations;
using Quorum.Elasticsearch;
using Quorum.Features.Declarations;
using Quorum.Features.Provisioning;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Secrets;

namespace Quorum.Commands.Deploy.Consent;

/// <summary>Lists what a deployment would take away from the cluster, one line for each kind. It only reads.</summary>
internal sealed class Removals(StageContext context)
{
    private const int Shown = 10;

    public async Task<List<string>> OfInfraAsync(CancellationToken cancellation)
    {
        var stack = await context.Provisioning().ReadAsync(context.Settings, cancellation);
        var present = StackSlots.ClusterOf(stack.Graph);
        if (present is null) return [];

        var wanted = context.Settings.Infra;
        var slots = present.Slots.Select(slot => slot.Name).Except(wanted.Slots.Select(slot => slot.Name)).ToList();

        var lines = new List<string>();
        if (slots.Count > 0) lines.Add($"remove {Words.Count(slots.Count, "slot")}: {Words.List(slots, Shown)}");
        if (present.Kibana is not null && !wanted.Kibana) lines.Add("remove Kibana");
        else if (present.Kibana?.LosesAddressBy(wanted) == true) lines.Add("remove Kibana's address");
        if (present.LoadBalancerDnsName is not null && !wanted.LoadBalancer) lines.Add("remove the load balancer");

        lines.AddRange(Cut("the logs", LogDays(stack.Graph), wanted.LogRetentionDays));
        lines.AddRange(Cut("deleted files of snapshots", VersionDays(stack.Graph), wanted.SnapshotVersionDays));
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

            var set = ChangeSet.Between(content, declared, ProfileNames.Of(context.Settings));
            var changes = set.Changes;
            return
            [
                .. Line("disable", changes, change => change.Verb == Verb.Disable),
                .. Line("remove", changes, change => change.Verb == Verb.Remove),
                .. Line("end the API key of", changes, EndsAKey),
                .. changes.SelectMany(change => Retention.Cuts(change, set.Before, set.After)),
            ];
        }
        catch (Exception unread) when (unread is ElasticsearchException or StageException)
        {
            return null;
        }
    }

    private static bool EndsAKey(Change change) =>
        change.Verb == Verb.Update && DeclaredUsers.HasKey(change.Stored) && !DeclaredUsers.HasKey(change.Wanted);

    private static int? LogDays(ResourceGraph stack) =>
        stack.OfType("aws:cloudwatch/logGroup:LogGroup").Max(group => group.Number("retentionInDays"));

    private static int? VersionDays(ResourceGraph stack)
    {
        var days =
            from lifecycle in stack.OfType("aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration")
            let rules = lifecycle.Input("rules")
            where rules is { ValueKind: JsonValueKind.Array }
            from rule in rules.GetValueOrDefault().EnumerateArray()
            select (lifecycle with { Inputs = rule }).Number("noncurrentVersionExpiration", "noncurrentDays");
        return days.Max();
    }

    private static string[] Cut(string what, int? present, int wanted) =>
        wanted < present ? [$"shorten the retention of {what}: {present} → {Words.Count(wanted, "day")}"] : [];

    private static string[] Line(string word, IReadOnlyList<Change> changes, Func<Change, bool> counts)
    {
        var names = changes.Where(counts).Select(change => $"{change.Id}").ToList();
        return names.Count == 0 ? [] : [$"{word} {Words.List(names, Shown)}"];
    }
}
