using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Declarations.Governing;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Features.History;

/// <summary>
/// Finds what a deployment would remove from the cluster, and which revoked access it would restore. This class is read-only.
/// </summary>
internal sealed class Removals(StageContext context)
{
    public static List<Removal> FindInStack(ResourceGraph stack, InfraConfig wanted)
    {
        var present = StackSlots.ClusterOf(stack);
        if (present is null) return [];

        var slots = present.Slots.Select(slot => slot.Name).Except(wanted.Slots.Select(slot => slot.Name));
        var removals = slots.Select(slot => new Removal(Removal.RemoveSlotVerb, slot)).ToList();
        if (present.Kibana is not null && !wanted.Kibana) removals.Add(new("remove Kibana"));
        else if (present.Kibana?.WouldLoseAddressWith(wanted) == true) removals.Add(new("remove Kibana's address"));
        if (present.LoadBalancerDnsName is not null && !wanted.LoadBalancer) removals.Add(new("remove the load balancer"));

        var logDays = stack.OfType(AwsTypes.LogGroup).Max(group => group.Number("retentionInDays"));
        return
        [
            .. removals,
            .. RetentionCut("the logs", logDays, wanted.LogRetentionDays),
            .. RetentionCut("deleted snapshot files", NoncurrentVersionDays(stack), wanted.SnapshotVersionDays),
            .. SnapshotRemovals(present.SnapshotPlan, wanted.Snapshots),
            .. NetworkAccessChanges(stack, wanted),
        ];
    }

    /// <param name="cluster">The cluster to read, or null to look up the provisioned cluster.</param>
    /// <returns>Null if the cluster cannot be queried now.</returns>
    public async Task<List<Removal>?> FindInDefinitionsAsync(ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        try
        {
            if (await context.Store.ReadBootstrappedAsync(cancellation) is null) return [];

            cluster ??= await context.FindClusterAsync(cancellation);
            if (await cluster.WhyUnreachableAsync(ClusterUse.Smoke, cancellation) is not null) return null;

            var declared = ClusterDeclarations.Read(context.Settings);
            var content = await DeclarationsReader.ReadAsync(cluster, ClusterUse.Smoke, declared, cancellation);
            if (content is null) return [];

            var set = ChangeSet.Between(content, declared, ProfileNames.Of(context.Settings));
            return
            [
                .. from change in set.Changes
                   let removal = Of(change)
                   where removal is not null
                   select removal with { IsDeclaredBy = DeclaredByPredicate(change), ItemId = $"{change.Id}" },
            ];

            // Builds a test of whether a past commit has the deployed version of a definition, such as an ILM policy. If a commit of this
            // checkout does, the author knew that version and is changing it on purpose.
            Func<IReadOnlyList<Definition>, bool> DeclaredByPredicate(Change change) => files =>
            {
                var file = files.FirstOrDefault(each => each.Id == change.Id);
                var wasDeclared = change is { Stored.IsDisabled: false, LastApplied.DeclaredHash: not AppliedRecord.DeletedFileHash };
                if (file is null || !wasDeclared) return file is null && !wasDeclared;

                return DeclaredUsers.WithResolvedRights(file, content).Hash == change.LastApplied!.DeclaredHash;
            };
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return null;
        }
    }

    private static Removal? Of(Change change)
    {
        var name = $"{change.Id}";
        var affectsAccess = change.Id.Kind == Kind.User || change.Id.Kind == Kind.Role;
        var hasFileChanged = change.LastApplied is { StoredHash: not AppliedRecord.PendingHash } applied
            && applied.DeclaredHash != change.Wanted?.Hash;
        return change.Verb switch
        {
            Verb.Disable => new("disable", name),
            Verb.Remove => new("remove", name),
            Verb.Enable => new(Removal.ReEnableVerb, name) { AffectsAccess = true },
            Verb.Update when DeclaredUsers.HasApiKey(change.Stored) && !DeclaredUsers.HasApiKey(change.Wanted) =>
                new("invalidate the API key of", name),
            Verb.Update when affectsAccess && hasFileChanged => new("change the permissions of", name) { AffectsAccess = true },
            Verb.Update when hasFileChanged => RetentionChangeOf(change),
            _ => null,
        };
    }

    private static Removal? RetentionChangeOf(Change change) =>
        GoverningChanges.Of(change.Id, JsonTree.Flatten(change.Stored!.Body), JsonTree.Flatten(change.Wanted!.Body)) is { } governing
            ? Removal.ForRetention(governing.Summary, governing.Id)
            : null;

    private static IEnumerable<Removal> SnapshotRemovals(SnapshotPlan present, SnapshotPlan wanted)
    {
        var removals = RetentionCut("snapshots", present.Days, wanted.Days).ToList();
        if (wanted.Primary.Period > present.Primary.Period)
            removals.Add(new($"take fewer snapshots: {present.Interval} → {wanted.Interval}") { Topic = "snapshotInterval" });
        if (present.Bucket is null) return removals;
        if (present.Bucket != wanted.Bucket) return [.. removals, new($"stop the backups to bucket {present.Bucket.Name}")];

        if (wanted.Backup.Period > present.Backup.Period)
            removals.Add(new($"take fewer backups: {present.BackupInterval} → {wanted.BackupInterval}") { Topic = "backupInterval" });
        return [.. removals, .. RetentionCut("backups", present.BackupDays, wanted.BackupDays)];
    }

    /// <summary>
    /// Lists the CIDR blocks that would gain or lose access. The ingress rules of interface endpoints are skipped, because they depend only
    /// on the VPC. The rules of a load balancer that is being removed are skipped, because its removal is already listed.
    /// </summary>
    private static IEnumerable<Removal> NetworkAccessChanges(ResourceGraph stack, InfraConfig wanted)
    {
        (string RulePrefix, bool IsKept, IReadOnlyList<string> Blocks)[] kinds =
        [
            ("clients-", wanted.LoadBalancer, wanted.ClientCidrs),
            ("kibana-", wanted.KibanaCertificate != "" && wanted.Kibana, wanted.KibanaCidrs),
            ("bastion-ssh", wanted.Bastion, wanted.BastionSshCidr == "" ? [] : [wanted.BastionSshCidr]),
        ];
        var keptKinds = Array.FindAll(kinds, kind => kind.IsKept);
        var present = stack.OfType(AwsTypes.IngressRule)
            .Where(rule => keptKinds.Any(kind => rule.Name.StartsWith(kind.RulePrefix, StringComparison.Ordinal)))
            .Select(rule => rule.Text("cidrIpv4"))
            .OfType<string>()
            .ToList();
        var declared = keptKinds.SelectMany(kind => kind.Blocks).ToList();
        return
        [
            .. present.Except(declared).Select(block => new Removal("block access from", block) { AffectsAccess = true }),
            .. declared.Except(present).Select(block => new Removal("allow access from", block) { AffectsAccess = true }),
        ];
    }

    private static int? NoncurrentVersionDays(ResourceGraph stack)
    {
        var days =
            from lifecycle in stack.OfType("aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration")
            let rules = lifecycle.Input("rules")
            where rules is { ValueKind: JsonValueKind.Array }
            from rule in rules.GetValueOrDefault().EnumerateArray()
            select (lifecycle with { Inputs = rule }).Number("noncurrentVersionExpiration", "noncurrentDays");
        return days.Max();
    }

    private static Removal[] RetentionCut(string what, int? present, int wanted) =>
        wanted < present
            ? [Removal.ForRetention($"shorten the retention of {what}: {present} → {Words.Count(wanted, "day")}", topic: what)]
            : [];
}
