using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Logs;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Certificates;
using Quorum.Features.Smoke;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Infra.Config;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Features.Status;

/// <summary>Collects evidence for diagnosing a cluster: stopped tasks, recent log lines and allocation explanations.</summary>
internal sealed class SymptomReader(StageContext context, ProvisionedCluster cluster, ElasticsearchClient client)
{
    private const int MaxIndicesExplained = 20;
    private const int MaxShardsSearched = 5;

    /// <summary>
    /// A file system that is smaller than this fraction of its volume has not yet been extended after the volume was enlarged. The fraction
    /// is below 1 because a file system is always slightly smaller than its volume.
    /// </summary>
    private const double MinGrownDiskFraction = 0.8;

    /// <summary>True if a command that restarts slots is recorded as unfinished.</summary>
    public bool IsWorkUnfinished { get; init; }

    /// <summary>The error of an ECS request that has just failed. If set, ECS is not queried again.</summary>
    public string? EcsReadError { get; init; }

    public async Task<Symptoms> ReadAsync(
        SmokeObservation observation, SmokeExpectation expected, CancellationToken cancellation)
    {
        var site = cluster.Site;
        var goal = cluster.PresentGoal;
        var ecs = EcsReadError is { } why
            ? EcsSnapshot.Unreadable(why, goal.Slots.Length)
            : await site.Ecs.ReadAsync(goal, cancellation);
        var slots = await SlotsAsync(ecs, observation, cancellation);
        var record = await AwsFailures.OrElse(
            _ => null, async () => await site.Store.ReadRecordAsync(goal, cancellation));

        var wasInterrupted = record is { End: RollEnd.Running, TouchedSlots.IsEmpty: false };
        IReadOnlyList<string> unfinished = wasInterrupted ? ["the last roll was interrupted"] : [];

        var expiry = SmokeChecks.All.Single(check => check.Name == "tls-expiry").Judge(observation, expected);
        var isExpiring = observation.Certificates.Value is [_, ..] && expiry.Verdict == Verdict.Fail;
        var expiring = isExpiring ? expiry.Evidence : null;

        var uuid = observation.Nodes.Value is null ? null : observation.Coordination.Value?.ClusterUuid;
        var whyPartial = observation.Nodes.IsPartial ? observation.Nodes.Error : null;
        return new(cluster.Infra.ClusterName, ParameterFile.For(context.Settings.Profile), slots)
        {
            Infra = context.Settings.Infra,
            EcsReadError = EcsReadError,
            AreLogsDenied = slots.Any(slot => slot.State is SlotState.Failing or SlotState.NotJoined)
                && await new SlotLogs(context.Aws.Logs, cluster.Infra.LogGroup, context.Clock).AreDeniedAsync(cancellation),
            BootstrappedUuid = await site.Store.ReadBootstrappedAsync(cancellation),
            CurrentUuid = uuid,
            WhyUnreachable = observation.Nodes.Error ?? observation.Coordination.Error ?? "",
            Health = observation.Health.Value?.Status ?? HealthStatus.Unavailable,
            MemberCount = observation.Health.Value?.NumberOfNodes,
            WhyNodeListPartial = whyPartial,
            UnfinishedChanges = unfinished,
            Constrained = ecs.Unread is null ? await FindConstrainedIndexAsync(observation, record, cancellation) : null,
            Disabling = observation.FindDisablingSettings(expected)
                .FindAll(each => !(record is { AllocationSet: true } && each.Setting == RollRecord.Restriction)),
            Unassigned = await ReadUnassignedShardsAsync(observation.Shards.Value ?? [], cancellation),
            UnfinishedRepairs = await ReadUnfinishedRepairsAsync(uuid, observation, cancellation),
            ReadOnlyIndices = slots.Any(slot => slot.IsDiskFull) ? await ReadOnlyIndicesAsync(cancellation) : [],
            ExpiringCertificates = expiring,
            ExpiredCertificates = expected.Tls && ecs.Unread is null ? await ReadExpiredCertificatesAsync(ecs, cancellation) : null,
            Rotation = expected.Tls ? (await site.Store.ReadTlsAsync(cancellation))?.Step : null,
            NodesWithPreviousCa = await NodesTrustingPreviousCaAsync(observation, cancellation),
        };
    }

    /// <summary>Reads a slot's log to find out why its node does not join. An unreadable log is treated as empty.</summary>
    public static async Task<JoinFailure> ReadJoinFailureAsync(
        StageContext context, InfraOutputs infra, string slot, SlotService service, CancellationToken cancellation)
    {
        if (service.Task is not { Phase: TaskPhase.Running } task) return JoinFailure.Read([]);

        var logs = new SlotLogs(context.Aws.Logs, infra.LogGroup, context.Clock);
        var stream = $"{slot}/{TaskDefinitionSpec.ContainerName}/{task.Arn.Split('/')[^1]}";
        var lines = await AwsFailures.OrElse<IReadOnlyList<string>>(
            _ => [], () => logs.TailAsync(stream, cancellation));
        return JoinFailure.Read(lines);
    }

    private async Task<(string What, Remedy Remedy)?> ReadExpiredCertificatesAsync(EcsSnapshot ecs, CancellationToken cancellation)
    {
        var dates = await cluster.Certificates.ReadAsync(cancellation, ecs);
        return dates?.ExpiredDescription is { } what ? (what, CertificateExpiries.AdviceAfterExpiry(dates)) : null;
    }

    /// <summary>
    /// Finds an index whose settings block allocation. This runs only if every slot is in the cluster, and either copies are unassigned or
    /// a roll is unfinished.
    /// </summary>
    private async Task<ConstrainedIndex?> FindConstrainedIndexAsync(
        SmokeObservation observation, RollRecord? record, CancellationToken cancellation)
    {
        var goal = cluster.PresentGoal;
        var lacksCopies = observation.Health.Value?.UnassignedShards > 0;
        var isUnfinished = IsWorkUnfinished || record is { End: RollEnd.Running or RollEnd.Halted };
        if (observation.Nodes.Value?.Count != goal.Slots.Length || !(lacksCopies || isUnfinished)) return null;

        var observed = await cluster.ObserveAsync(goal, ClusterUse.Smoke, cancellation);
        var view = new RollView(observed, goal, RollPolicies.For(context.Settings));
        return lacksCopies
            ? PlacementRules.FindUnderReplicated(view)
            : PlacementRules.FindConstrained(view, goal.All - AlreadyRestartedSlots(record));
    }

    /// <summary>Returns the slots that an unfinished roll has restarted already.</summary>
    private static SlotSet AlreadyRestartedSlots(RollRecord? record) =>
        record is { End: RollEnd.Running or RollEnd.Halted } ? record.TouchedSlots : SlotSet.Empty;

    private async Task<SlotSymptoms[]> SlotsAsync(EcsSnapshot ecs, SmokeObservation observation, CancellationToken cancellation)
    {
        var slots = cluster.Infra.Slots;
        var withoutAgent = slots.Where(slot => ServiceOf(slot) is { InstanceReady: false } && !slot.Leaving);
        var machines = await new MachineReader(context, cancellation).ReadAsync([.. withoutAgent]);
        return await Task.WhenAll(slots.Select(async slot =>
        {
            var symptoms = await SlotAsync(slot, ServiceOf(slot), observation, cancellation);
            return symptoms with { Machine = symptoms.Machine ?? machines.GetValueOrDefault(slot.Name) };
        }));

        SlotService? ServiceOf(SlotOutputs slot) => ecs.Unread is null ? ecs.Slots[cluster.PresentGoal.IndexOf(slot.Name)] : null;
    }

    /// <param name="service">Null when ECS could not be read.</param>
    private async Task<SlotSymptoms> SlotAsync(
        SlotOutputs slot, SlotService? service, SmokeObservation observation, CancellationToken cancellation)
    {
        var member = observation.Nodes.Value?.FirstOrDefault(node => node.Name == slot.Name);
        var baseSymptoms = new SlotSymptoms(slot.Name, SlotState.Joined)
        {
            IsMasterEligible = slot.MasterEligible,
            Zone = slot.Zone,
            InstanceType = slot.InstanceType,
            IsMember = member is not null,
            VolumeSize = slot.VolumeSize,
        };
        if (service is null)
            return member is null ? baseSymptoms with { State = SlotState.Unknown } : AsMember(baseSymptoms, slot, member, observation);
        if (service.Desired == 0) return baseSymptoms with { State = SlotState.Stopped, LacksService = !service.Exists };
        if (member is not null) return AsMember(baseSymptoms, slot, member, observation);

        if (!service.InstanceReady) return baseSymptoms with { State = SlotState.WithoutInstance };

        var rootResponse = observation.Roots.Values.Select(each => each.Value).FirstOrDefault(each => each?.Name == slot.Name);
        var joinFailure = await ReadJoinFailureAsync(context, cluster.Infra, slot.Name, service, cancellation);
        var failure = FailureOf(service);
        var age = observation.At - (service.Task?.StartedAt ?? observation.At);
        var isWithinJoinBudget = age <= RollPolicies.For(context.Settings).JoinBudget;
        var stateWithoutFailure = isWithinJoinBudget ? SlotState.Starting : SlotState.NotJoined;
        var state = failure is null ? stateWithoutFailure : SlotState.Failing;
        return baseSymptoms with
        {
            State = state,
            Cause = failure ?? joinFailure.Cause,
            DataClusterUuid = rootResponse is { Formed: true } ? rootResponse.ClusterUuid : joinFailure.DataClusterUuid,
            HasNeverJoined = joinFailure.IsEmpty,
            Machine = await new MachineReader(context, cancellation).ReadIfVolumeImpairedAsync(slot),
            MemoryRemedy = failure is not null && SlotFailure.IsOutOfMemory(service) ? await MemoryRemedyAsync(slot, cancellation) : null,
        };
    }

    /// <returns>Advice to use a larger instance type. Null if that would not help, as with a node in a local container.</returns>
    private async Task<Remedy?> MemoryRemedyAsync(SlotOutputs slot, CancellationToken cancellation)
    {
        var infra = context.Settings.Infra;
        var declaredType = infra.Slots.FirstOrDefault(each => each.Name == slot.Name)?.InstanceType;
        if (declaredType is null || context.Settings is { Cloud: CloudKind.Local, LocalRuntime: "containers" }) return null;

        var currentType = (await cluster.Site.InstanceTypesAsync(cancellation))[slot.Name].FirstOrDefault(declaredType);
        if (TaskDefinitionSpec.MemoryMiB(declaredType) > TaskDefinitionSpec.MemoryMiB(currentType))
            return $"your profile already specifies the larger instance type {declaredType}; to apply it, run {Advice.Deploy}";

        var (setting, file) = (GroupDefault.TypeSettingOf(infra, slot.Group), ParameterFile.For(context.Settings.Profile));
        var larger = InstanceTypes.NextLarger(currentType) ?? "a type with more memory";
        return $"set {setting} to {larger} in {file}, then run {Advice.Deploy}";
    }

    private SlotSymptoms AsMember(SlotSymptoms baseSymptoms, SlotOutputs slot, NodeInfo member, SmokeObservation observation)
    {
        var disk = observation.Stats.Value?.FirstOrDefault(each => each.Name == slot.Name);
        var holdsShards = member.HoldsData && !Roles.Reported(member.Roles).IsFrozenOnly();
        var lastStarted = observation.Nodes.Value?.Where(node => node.HoldsData).MaxBy(node => node.Started);
        var volumeBytes = (long)slot.VolumeSize << 30;
        var sizingGroup = context.Settings.Infra.Groups
            .FirstOrDefault(group => group.Name == slot.Group && group.VolumeSize > 0);
        return baseSymptoms with
        {
            IsLastStarted = member == lastStarted,
            IsDiskFull = holdsShards && disk is not null && DiskWatermark.Low(observation.Settings.Value).IsReachedOn(disk),
            UsesLocalFolder = member.IsOnAFolder,
            IsResizePending = disk?.DiskTotalBytes < MinGrownDiskFraction * volumeBytes,
            SizingGroup = sizingGroup?.Name,
        };
    }

    /// <summary>
    /// Returns the reason why a service keeps failing, or null. A single stopped task does not count, nor do tasks that stopped with their
    /// instance, because ECS replaces them.
    /// </summary>
    private string? FailureOf(SlotService service)
    {
        if (service.Unplaced is { } unplaced) return $"ECS cannot place its task: {unplaced}";

        var lastFailure = service.LastFailure;
        var endedWithInstance = lastFailure?.Reason.StartsWith("Host EC2", StringComparison.Ordinal) == true;
        var failsAgain = service.FailedTasks >= RollPolicies.For(context.Settings).MaxFailedTasks && !endedWithInstance;
        var isFailing = failsAgain || service.Rollout == RolloutState.Failed;
        if (!isFailing || service.Task is { Health: TaskHealth.Healthy }) return null;

        var cause = SlotFailure.Cause(lastFailure?.Reason ?? "");
        return string.IsNullOrEmpty(cause) ? SlotFailure.ExitCode(lastFailure?.ExitCode) : cause;
    }

    private async Task<UnassignedShards[]> ReadUnassignedShardsAsync(
        IReadOnlyList<ShardCopy> copies, CancellationToken cancellation)
    {
        var unassigned = copies.Where(copy => copy.State == ShardState.Unassigned).ToList();
        var primaries = unassigned.FindAll(copy => copy.Primary);
        var toExplain = primaries.Count > 0 ? primaries : unassigned.Take(1);
        var indices = toExplain
            .GroupBy(copy => copy.Index)
            .OrderByDescending(index => UnassignedShards.IsSecurity(index.Key))
            .Take(MaxIndicesExplained);

        var found = await Task.WhenAll(indices.Select(index => ExplainAsync(index, cancellation)));
        var lostSystemIndex = found.Any(index => index is { IsLost: true, IsSecurityIndex: false, Index: ['.', ..] });
        if (!lostSystemIndex) return found;

        var features = await FeaturesByIndexAsync(cancellation);
        return [.. found.Select(index => index with { Feature = features[index.Index].FirstOrDefault() })];
    }

    private async Task<UnassignedShards> ExplainAsync(
        IGrouping<string, ShardCopy> index, CancellationToken cancellation)
    {
        string[] shards = [.. index.Select(copy => copy.ShardName)];
        try
        {
            var (isLost, why, hasExhaustedRetries, maxCopies) = await client.DiagnoseAsync(index.First(), cancellation);
            var outdated = isLost ? await FindStaleCopiesAsync(index, cancellation) : [];
            return new(index.Key, shards, isLost, why)
            {
                StaleCopies = outdated,
                HasExhaustedRetries = hasExhaustedRetries,
                MaxCopies = maxCopies
            };
        }
        catch (ElasticsearchException failure)
        {
            return new UnassignedShards(index.Key, shards, IsLost: false, failure.Message);
        }
    }

    private async Task<string[]> FindStaleCopiesAsync(IEnumerable<ShardCopy> lost, CancellationToken cancellation)
    {
        var copies = lost.Take(MaxShardsSearched).ToList();
        var searches = await Task.WhenAll(
            copies.Select(copy => client.DiagnosePrimaryAsync(copy.Index, copy.Shard, cancellation)));
        var found = copies.Zip(searches).Where(shard => shard.Second.StaleCopyNode is not null);
        return [.. found.Select(shard => $"{shard.Second.StaleCopyNode} has an outdated copy of {shard.First.ShardName}")];
    }

    /// <summary>
    /// Returns the indices that a restore has started but not finished repairing. The list is empty if the caller may not read the repair's
    /// progress from SSM.
    /// </summary>
    private async Task<string[]> ReadUnfinishedRepairsAsync(string? uuid, SmokeObservation observation, CancellationToken cancellation)
    {
        if (uuid is null || observation.Shards.Value is not { } shards) return [];

        var store = new RepairStore(context.Aws.Ssm, cluster.Infra.ParameterPath, uuid);
        var record = await AwsFailures.OrElse(
            _ => store.Record, () => store.ReadAsync(name => shards.Any(copy => copy.Index == name), cancellation));
        return [.. record.Open.Select(repair => repair.Index)];
    }

    /// <summary>
    /// Reads from the snapshots which feature owns each system index. The result is empty when they cannot be read.
    /// </summary>
    private async Task<ILookup<string, string>> FeaturesByIndexAsync(CancellationToken cancellation)
    {
        IReadOnlyList<SnapshotContent> snapshots;
        try
        {
            var catalogue = await SnapshotCatalogue.ListAsync(client, RepositoryGoal.DefaultName, cancellation);
            var newestFirst = catalogue.All.Reverse();
            await catalogue.FindFirstAsync(newestFirst, each => each is { IsSuccessful: true, FeatureStates.Count: > 0 }, cancellation);
            snapshots = catalogue.All;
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

    private async Task<string[]> NodesTrustingPreviousCaAsync(SmokeObservation observation, CancellationToken cancellation)
    {
        var login = await cluster.LoginAsync(ClusterUse.Smoke, cancellation);
        if (login is null) return [];

        var replacedCas = new ReplacedCas(login.CaPem);
        var addresses = observation.TrustedSubjects.Where(node => node.Value.Any(replacedCas.Contains)).Select(node => node.Key);
        var names = addresses.Select(address => observation.Roots[address].Value?.Name ?? address);
        return [.. names.Order(StringComparer.Ordinal)];
    }

    private async Task<string[]> ReadOnlyIndicesAsync(CancellationToken cancellation)
    {
        try
        {
            var indices = await client.IndexSettingsAsync(cancellation);
            var readOnly = indices.Where(index => index.IsOn("index.blocks.read_only_allow_delete"));
            return [.. readOnly.Select(index => index.Name)];
        }
        catch (ElasticsearchException)
        {
            // Ignore the error. Status still reports the full disk, only without listing the read-only indices.
            return [];
        }
    }
}
