using Quorum.Aws;
using Quorum.Elasticsearch;
using Quorum.Logs;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Smoke;
using Quorum.Snapshots;

namespace Quorum.Pipeline;

/// <summary>Adds to an observation what explains it: stopped tasks, last log lines, allocation explanations.</summary>
internal sealed class SymptomReader(StageContext context, ProvisionedCluster cluster, ElasticsearchClient client)
{
    private const int IndicesExplained = 20;

    /// <summary>A file system has a little less room than its volume. With much less, it has not followed an enlargement yet.</summary>
    private const double GrownShare = 0.8;

    public async Task<Symptoms> ReadAsync(SmokeObservation seen, SmokeExpectation expected, CancellationToken cancellation)
    {
        var (site, goal) = (cluster.Site, cluster.PresentGoal);
        var ecs = await site.Ecs.ReadAsync(goal, cancellation);
        var slots = await Task.WhenAll(cluster.Infra.Slots.Select(
            slot => SlotAsync(slot, ecs.Slots[goal.IndexOf(slot.Name)], seen, cancellation)));
        var record = await AwsFailures.OrElse(_ => null, async () => await site.Store.ReadRecordAsync(goal, cancellation));
        var expiry = SmokeChecks.All.Single(check => check.Name == "tls-expiry").Judge(seen, expected);
        return new(cluster.Infra.ClusterName, ParameterFile.For(context.Settings.Profile), slots)
        {
            FormedAs = await site.Store.ReadBootstrappedAsync(cancellation),
            Uuid = seen.Nodes.Value is null ? null : seen.Coordination.Value?.ClusterUuid,
            WhyAway = seen.Nodes.Error ?? seen.Coordination.Error ?? "",
            Health = seen.Health.Value?.Status ?? HealthStatus.Unavailable,
            Members = seen.Health.Value?.NumberOfNodes,
            Partial = seen.Nodes.IsPartial ? seen.Nodes.Error : null,
            Unfinished = record is { End: RollEnd.Running, TouchedSlots.IsEmpty: false } ? ["the last roll was interrupted"] : [],
            Unassigned = await UnassignedAsync(seen.Shards.Value ?? [], cancellation),
            ReadOnly = slots.Any(slot => slot.IsFull) ? await ReadOnlyAsync(cancellation) : [],
            Expiring = seen.Certificates.Value is [_, ..] && expiry.Verdict == Verdict.Fail ? expiry.Evidence : null,
            Rotation = expected.Tls ? (await site.Store.ReadTlsAsync(cancellation))?.Step : null,
            WithFormerCa = await WithFormerCaAsync(seen, cancellation),
        };
    }

    /// <summary>Best effort: nothing is known when the log cannot be read.</summary>
    public static async Task<JoinTrouble> TroubleAsync(
        StageContext context, InfraOutputs infra, string slot, SlotService service, CancellationToken cancellation)
    {
        if (service.Task is not { Phase: TaskPhase.Running } task) return JoinTrouble.Read([]);
        var logs = new SlotLogs(context.Aws.Logs, infra.LogGroup, context.Clock);
        var stream = $"{slot}/{TaskDefinitionSpec.ContainerName}/{task.Arn.Split('/')[^1]}";
        return JoinTrouble.Read(await AwsFailures.OrElse<IReadOnlyList<string>>(_ => [], () => logs.TailAsync(stream, cancellation)));
    }

    private async Task<SlotSymptoms> SlotAsync(SlotOutputs slot, SlotService service, SmokeObservation seen, CancellationToken cancellation)
    {
        var nodes = seen.Nodes.Value ?? [];
        var known = new SlotSymptoms(slot.Name, SlotState.In) { IsMasterEligible = slot.MasterEligible, VolumeSize = slot.VolumeSize };
        if (service.Desired == 0) return known with { State = SlotState.Stopped };
        if (nodes.FirstOrDefault(node => node.Name == slot.Name) is { } member)
        {
            var disk = seen.Stats.Value?.FirstOrDefault(each => each.Name == slot.Name);
            var holdsShards = member.HoldsData && !Roles.Reported(member.Roles).IsFrozenOnly();
            return known with
            {
                IsYoungest = member == nodes.Where(node => node.HoldsData).MaxBy(node => node.Started),
                IsFull = holdsShards && disk is not null && DiskWatermark.Low(seen.Settings.Value).IsReachedOn(disk),
                IsOnAFolder = member.IsOnAFolder,
                IsGrowing = disk?.DiskTotalBytes < GrownShare * ((long)slot.VolumeSize << 30),
                SizedBy = context.Settings.Infra.Groups.FirstOrDefault(group => group.Name == slot.Group && group.VolumeSize > 0)?.Name,
            };
        }
        if (!service.InstanceReady) return known with { State = SlotState.WithoutInstance };

        var root = seen.Roots.Values.Select(each => each.Value).FirstOrDefault(each => each?.Name == slot.Name);
        var trouble = await TroubleAsync(context, cluster.Infra, slot.Name, service, cancellation);
        var failure = FailureOf(service);
        var isYoung = seen.At - (service.Task?.StartedAt ?? seen.At) <= RollPolicies.For(context.Settings).JoinBudget;
        return known with
        {
            State = failure is not null ? SlotState.Failing : isYoung ? SlotState.Starting : SlotState.Outside,
            Cause = failure ?? trouble.Cause,
            DataOf = root is { Formed: true } ? root.ClusterUuid : trouble.DataOf,
            IsEmpty = trouble.IsEmpty,
        };
    }

    /// <summary>One task that ended is no pattern, nor are those that ended with their instance: ECS starts another.</summary>
    private string? FailureOf(SlotService service)
    {
        if (service.Unplaced is { } unplaced) return $"ECS cannot place its task: {unplaced}";
        var failsAgain = service.FailedTasks >= RollPolicies.For(context.Settings).MaxFailedTasks
            && service.LastFailure?.Reason.StartsWith("Host EC2", StringComparison.Ordinal) != true;
        if (!(failsAgain || service.Rollout == RolloutState.Failed) || service.Task is { Health: TaskHealth.Healthy }) return null;
        return SlotFailure.Cause(service.LastFailure?.Reason ?? "") is { Length: > 0 } cause
            ? cause
            : SlotFailure.ExitCode(service.LastFailure?.ExitCode);
    }

    private async Task<UnassignedShards[]> UnassignedAsync(IReadOnlyList<ShardCopy> copies, CancellationToken cancellation)
    {
        var unassigned = copies.Where(copy => copy.State == ShardState.Unassigned).ToList();
        var explained = unassigned.Exists(copy => copy.Primary) ? unassigned.Where(copy => copy.Primary) : unassigned.Take(1);
        var indices = explained.GroupBy(copy => copy.Index).OrderByDescending(index => UnassignedShards.IsSecurity(index.Key));
        var found = await Task.WhenAll(indices.Take(IndicesExplained).Select(async index =>
        {
            string[] shards = [.. index.Select(copy => copy.ShardName)];
            try
            {
                var (isLost, why) = await client.DiagnoseAsync(index.First(), cancellation);
                return new UnassignedShards(index.Key, shards, isLost, why);
            }
            catch (ElasticsearchException unread)
            {
                return new UnassignedShards(index.Key, shards, IsLost: false, unread.Message);
            }
        }));
        if (!found.Any(index => index is { IsLost: true, IsSecurityIndex: false, Index: ['.', ..] })) return found;

        var features = await FeaturesAsync(cancellation);
        return [.. found.Select(index => index with { Feature = features[index.Index].FirstOrDefault() })];
    }

    /// <summary>The feature of each system index, as the snapshots tell it. Best effort: empty when they cannot be read.</summary>
    private async Task<ILookup<string, string>> FeaturesAsync(CancellationToken cancellation)
    {
        IReadOnlyList<SnapshotContent> snapshots;
        try
        {
            snapshots = await client.SnapshotContentsAsync(RepositoryGoal.DefaultName, snapshot: null, cancellation);
        }
        catch (ElasticsearchException)
        {
            snapshots = [];
        }

        var pairs = from feature in snapshots.SelectMany(snapshot => snapshot.FeatureStates)
                    from index in feature.Indices
                    select (Index: index, feature.FeatureName);
        return pairs.ToLookup(pair => pair.Index, pair => pair.FeatureName);
    }

    private async Task<string[]> WithFormerCaAsync(SmokeObservation seen, CancellationToken cancellation)
    {
        var login = await cluster.LoginAsync(ClusterUse.Smoke, cancellation);
        if (login is null) return [];

        var former = new FormerCas(login.CaPem);
        var addresses = seen.Trusted.Where(node => node.Value.Any(former.Include)).Select(node => node.Key);
        return [.. addresses.Select(address => seen.Roots[address].Value?.Name ?? address).Order(StringComparer.Ordinal)];
    }

    private async Task<string[]> ReadOnlyAsync(CancellationToken cancellation)
    {
        try
        {
            var indices = await client.IndexSettingsAsync(cancellation);
            return [.. indices.Where(index => index.IsOn("index.blocks.read_only_allow_delete")).Select(index => index.Name)];
        }
        catch (ElasticsearchException)
        {
            // The full disk is told all the same.
            return [];
        }
    }
}
