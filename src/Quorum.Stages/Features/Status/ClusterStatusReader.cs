using System.Net;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Capacity;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Kibana;
using Quorum.Features.Smoke;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Features.Status;

/// <summary>
/// Reads the cluster's actual state, its expected state and the firing alarms. It logs in as the read-only user.
/// </summary>
internal sealed class ClusterStatusReader(StageContext context, ProvisionedCluster cluster)
{
    /// <summary>How long it takes for a new slot's first metrics to reach its alarms.</summary>
    private static readonly TimeSpan FirstMetricsDelay = TimeSpan.FromMinutes(15);

    /// <summary>Reads the present state of every zone and slot. It changes nothing.</summary>
    /// <param name="holdsLock">True if the caller itself is making the change that is in progress.</param>
    /// <param name="capacityReader">Reads the disk forecast. Pass null for no forecast.</param>
    public async Task<ClusterStatus> ReadAsync(
        CancellationToken cancellation, bool holdsLock = false, CapacityReader? capacityReader = null)
    {
        var alarms = AlarmsAsync(cancellation);
        var tasksRead = TasksOrErrorAsync(cancellation);
        var (client, expected) = await ExpectationAsync(digest: null, TasksOf(tasksRead), cancellation);
        var ecsReadError = (await tasksRead).ReadError;
        var seen = await ObserveAsync(client, expected, cancellation);
        var indices = ReadIndexFaultsAsync(client, seen, cancellation);
        var (lastRoll, isInProgress) = await cluster.Site.LastRollAsync(cancellation);

        var unfinished = new ShapeChange(context, cluster).DescribeUnfinished(PendingRoleChanges(seen));
        IReadOnlyList<string> reshaping = unfinished is null ? [] : [unfinished];
        var status = ClusterStatus.From(seen, expected, lastRoll) with
        {
            Alarms = [.. (await alarms).Where(alarm => !IsAboutFreshNode(alarm, seen)).Select(alarm => alarm.Text)],
            IsBeingChanged = isInProgress,
            Reshaping = reshaping,
            KeptVolumes = await KeptVolumesAsync(cancellation),
            Kibana = cluster.Kibana is { } kibana && ecsReadError is null ? await kibana.StatusAsync(cancellation) : null,
        };
        if (ecsReadError is not null) status = status with { Errors = [.. status.Errors, $"the tasks: {ecsReadError}"] };

        if (!holdsLock) status = await WithUnfinishedCommandsAsync(status, cancellation);

        var isRollUnfinished = status.UnderWay.Any(ProblemList.RollsSlots);
        var reader = new SymptomReader(context, cluster, client) { IsWorkUnfinished = isRollUnfinished, EcsReadError = ecsReadError };
        var symptoms = await reader.ReadAsync(seen, expected, cancellation);
        symptoms = symptoms with
        {
            IsBeingChanged = isInProgress && !holdsLock,
            IndexFaults = (await indices).Value ?? [],
            UnfinishedChanges = [.. symptoms.UnfinishedChanges, .. status.Reshaping],
        };

        if ((await indices).Error is { } error) status = status with { Errors = [.. status.Errors, $"the declared indices: {error}"] };

        var problems = ProblemList.Of(symptoms, status.UnderWay);
        status = status with
        {
            Problem = problems.ElementAtOrDefault(0),
            OtherProblems = [.. problems.Skip(1)],
            AreLogsDenied = symptoms.AreLogsDenied,
        };

        // Omit the disk forecast when there is a problem, so that its advice does not compete with the problem's next step.
        if (capacityReader is null || status.Problem is not null) return status;

        return status with { Room = await capacityReader.ReadAsync(seen.Stats.Value ?? [], seen.Settings.Value, cancellation) };

        static async Task<IReadOnlyList<RunningTask>?> TasksOf(Task<(IReadOnlyList<RunningTask>? Tasks, string? ReadError)> read) =>
            (await read).Tasks;
    }

    /// <summary>
    /// After a failed run, returns a problem that neither waiting nor another run will fix, or null if no such problem is known.
    /// </summary>
    public async Task<DiagnosedProblem?> FindPermanentProblemAsync(CancellationToken cancellation)
    {
        try
        {
            var status = await ReadAsync(cancellation, holdsLock: true);
            return status.Problem is { IsLasting: true } ? status.Problem : null;
        }
        catch (Exception) when (!cancellation.IsCancellationRequested)
        {
            // Ignore this error, so that the run reports its original failure.
            return null;
        }
    }

    /// <summary>If a node cannot find a master, returns the persistent problem that explains why. Otherwise returns null.</summary>
    public async Task<DiagnosedProblem?> WhyNoMasterAsync(ClusterUse use, CancellationToken cancellation)
    {
        if (await AreAllJoinedAsync(use, cancellation)) return null;

        var anyFindsNoMaster = await AwsFailures.OrElse(_ => false, () => AnyNodeLacksMasterAsync(cancellation));
        return anyFindsNoMaster ? await FindPermanentProblemAsync(cancellation) : null;
    }

    /// <summary>If the cluster is red, returns the persistent problem that explains why. Otherwise returns null.</summary>
    public async Task<DiagnosedProblem?> WhyRedAsync(ClusterUse use, CancellationToken cancellation) =>
        await cluster.HasFormedAsync(cancellation) && await IsRedAsync(use, cancellation)
            ? await FindPermanentProblemAsync(cancellation)
            : null;

    /// <summary>Returns the firing alarms, or one line with the reason if they cannot be read.</summary>
    public Task<IReadOnlyList<FiringAlarm>> AlarmsAsync(CancellationToken cancellation) =>
        AwsFailures.OrElse<IReadOnlyList<FiringAlarm>>(
            failure => [new($"not known: {failure.Message}")],
            () => FiringAlarms.ReadAsync(context.Settings, context.Clock, cancellation));

    /// <summary>
    /// Forecasts when the disks of each tier will be full. The list is empty if the nodes do not respond.
    /// </summary>
    public async Task<IReadOnlyList<TierCapacity>> ReadCapacityAsync(CancellationToken cancellation)
    {
        try
        {
            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var stats = client.StatsAsync(cancellation);
            var settings = client.EffectiveSettingsAsync(cancellation);

            var reader = new CapacityReader(context.Settings, context.Clock, cluster.Infra);
            return await reader.ReadAsync(await stats, await settings, cancellation);
        }
        catch (ElasticsearchException)
        {
            return [];
        }
    }

    /// <summary>
    /// Reads the status for the cluster diagram in a report. Returns null if the cluster has not formed yet or cannot be read.
    /// </summary>
    public async Task<ClusterStatus?> ReadOrNullAsync(CancellationToken cancellation)
    {
        try
        {
            return await cluster.HasFormedAsync(cancellation) ? await ReadAsync(cancellation) : null;
        }
        catch (Exception) when (!cancellation.IsCancellationRequested)
        {
            // Ignore any failure, because the diagram is optional.
            return null;
        }
    }

    /// <param name="digest">The digest of the image that must run, or null when any image may run.</param>
    /// <returns>A read-only client, and what the cluster should look like.</returns>
    public Task<(ElasticsearchClient Client, SmokeExpectation Expected)> ExpectationAsync(string? digest, CancellationToken cancellation) =>
        ExpectationAsync(digest, TasksAsync(cancellation), cancellation);

    private async Task<Reading<List<DiagnosedProblem>>> ReadIndexFaultsAsync(
        ElasticsearchClient client, SmokeObservation seen, CancellationToken cancellation) =>
        seen.Nodes.Value is null ? new Skipped("the cluster does not respond") : await IndexFaults.ReadAsync(cluster, client, cancellation);

    private async Task<IReadOnlyList<RunningTask>?> TasksAsync(CancellationToken cancellation)
    {
        var slots = cluster.Infra.Slots.Select(slot => slot.Name);
        return await RunningTasks.ReadAsync(context.Aws.Ecs, context.Settings.EcsClusterName, slots, cancellation);
    }

    /// <summary>
    /// Returns the tasks, or the error if ECS is down. The nodes keep running without ECS, so their health can still be shown.
    /// </summary>
    private async Task<(IReadOnlyList<RunningTask>? Tasks, string? ReadError)> TasksOrErrorAsync(CancellationToken cancellation)
    {
        try
        {
            return (await TasksAsync(cancellation), null);
        }
        catch (TransientPortException outage)
        {
            return (null, outage.Message);
        }
    }

    private async Task<(ElasticsearchClient Client, SmokeExpectation Expected)> ExpectationAsync(
        string? digest, Task<IReadOnlyList<RunningTask>?> tasks, CancellationToken cancellation)
    {
        var login = await cluster.LoginAsync(ClusterUse.Smoke, cancellation);
        var nodes = cluster.NodesAsync(cancellation);
        var formedAt = await cluster.Site.Store.BootstrappedAtAsync(cancellation);

        var expected = new SmokeExpectation(
            cluster.Infra.ClusterName,
            context.Settings.ElasticsearchVersion,
            [.. cluster.Infra.Slots.Select(ToExpectedSlot)],
            Tls: login is not null,
            digest,
            await tasks,
            formedAt)
        {
            AcceptsZeroReplicas = context.Settings.SkipRules.Contains(CopyRules.ZeroReplicasName),
            Snapshots = cluster.Infra.SnapshotPlan,
        };
        return (cluster.Connect(login, await nodes), expected);

        ExpectedSlot ToExpectedSlot(SlotOutputs slot) => new(slot.Name, slot.Zone, slot.MasterEligible)
        {
            VolumeSetting = GroupDefault.VolumeSettingOf(context.Settings.Infra, slot.Group),
        };
    }

    /// <summary>
    /// Reads from SSM which commands have started but not finished, and adds them to the status. If the SSM parameter cannot be read, adds
    /// an error instead.
    /// </summary>
    private Task<ClusterStatus> WithUnfinishedCommandsAsync(ClusterStatus status, CancellationToken cancellation)
    {
        return AwsFailures.OrElse(failure => WithError(failure.Message), async () =>
        {
            var unfinishedCommands = await context.UnfinishedWorkStore.ReadAsync(cancellation);
            if (unfinishedCommands is null) return WithError($"{context.UnfinishedWorkStore.Parameter} is damaged");

            return status with { UnderWay = unfinishedCommands };
        });

        ClusterStatus WithError(string why) =>
            status with { Errors = [.. status.Errors, $"the record of unfinished commands: {why}"] };
    }

    /// <summary>Returns the slots whose nodes report different roles from those in the stack, each with its reported roles.</summary>
    private IEnumerable<(string Name, SlotRoles? Roles)> PendingRoleChanges(SmokeObservation seen) =>
        from node in seen.Nodes.Value ?? []
        join slot in cluster.Infra.Slots on node.Name equals slot.Name
        where !slot.Leaving && RoleChanges.Differ(Roles.Reported(node.Roles), Roles.Parse(slot.Roles))
        select (slot.Name, (SlotRoles?)Roles.Reported(node.Roles));

    private static bool IsAboutFreshNode(FiringAlarm alarm, SmokeObservation seen)
    {
        var freshNodes = (seen.Stats.Value ?? []).Where(node => node.Uptime < FirstMetricsDelay);
        return freshNodes.Any(node => node.Name == alarm.SilentSource);
    }

    /// <summary>
    /// Observes the cluster. If there is no master, only the individual nodes are queried, because any other request would wait for a
    /// master.
    /// </summary>
    private async Task<SmokeObservation> ObserveAsync(
        ElasticsearchClient client, SmokeExpectation expected, CancellationToken cancellation)
    {
        string? whyUnreachable;
        try
        {
            whyUnreachable = await client.WhyAwayAsync(cancellation);

            // Try again, because one slow response does not mean that the cluster is unavailable.
            if (whyUnreachable is not null) whyUnreachable = await client.WhyAwayAsync(cancellation);
        }
        catch (ElasticsearchException refusal) when (refusal.Status == HttpStatusCode.Unauthorized)
        {
            if (IsMasterMajorityRunning(expected) && !await AnyNodeLacksMasterAsync(cancellation)) throw;

            whyUnreachable = "there is no elected master, and nodes refuse all logins without a master";
        }

        return whyUnreachable is null
            ? await SmokeObservation.ReadAsync(client, expected.Tls, context.Clock.Now, cancellation)
            : await SmokeObservation.WithoutMasterAsync(client, whyUnreachable, context.Clock.Now, cancellation);
    }

    private static bool IsMasterMajorityRunning(SmokeExpectation expected)
    {
        var running = (expected.Tasks ?? [])
            .Where(task => task.Status == "RUNNING")
            .Select(task => task.Slot)
            .ToHashSet();
        var masters = expected.Slots.Where(slot => slot.MasterEligible).ToList();
        return masters.Count(slot => running.Contains(slot.Name)) * 2 > masters.Count;
    }

    private async Task<bool> AreAllJoinedAsync(ClusterUse use, CancellationToken cancellation)
    {
        try
        {
            return (await cluster.SurveyAsync(use, cancellation)).Members >= cluster.Infra.Slots.Count;
        }
        catch (Exception e) when (e.IsRemoteFailure)
        {
            // Nodes without a master refuse every login, but their logs still show what is wrong.
            return false;
        }
    }

    private async Task<bool> IsRedAsync(ClusterUse use, CancellationToken cancellation)
    {
        try
        {
            var client = await cluster.ClientAsync(use, cancellation);
            return (await client.HealthAsync(cancellation)).Status == HealthStatus.Red;
        }
        catch (ElasticsearchException)
        {
            // Do not fail here if the cluster does not respond. The roll that follows handles that case.
            return false;
        }
    }

    private async Task<bool> AnyNodeLacksMasterAsync(CancellationToken cancellation)
    {
        var goal = cluster.PresentGoal;
        var services = (await cluster.Site.Ecs.ReadAsync(goal, cancellation)).Slots;
        var joinFailures = await Task.WhenAll(goal.Slots.Select((slot, index) =>
            SymptomReader.ReadJoinFailureAsync(context, cluster.Infra, slot.Name, services[index], cancellation)));
        return joinFailures.Any(joinFailure => joinFailure.FindsNoMaster);
    }

    /// <summary>
    /// Returns the kept volumes of removed slots. This also queries EC2, because after a Destroy the stack may no longer list them all.
    /// </summary>
    private async Task<IReadOnlyList<string>> KeptVolumesAsync(CancellationToken cancellation)
    {
        var found = await AwsFailures.OrElse(_ => [], () => context.Aws.Ec2.SlotVolumesAsync(cluster.Infra.ClusterName, cancellation));

        var taggedSlots = found
            .Select(volume => volume.Tags.Value(TaggedInstances.SlotTag))
            .OfType<string>();
        var slots = cluster.Infra.KeptVolumes
            .Select(slot => slot.Name)
            .Union(taggedSlots)
            .Except(cluster.Infra.Slots.Select(slot => slot.Name));
        return [.. slots.Select(DriftGuard.VolumeOf)];
    }
}
