using System.Net;
using Quorum.Aws;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Room;
using Quorum.Secrets;
using Quorum.Smoke;

namespace Quorum.Pipeline;

/// <summary>Reads how the cluster is, what it should be, and which alarms fire. It asks as the user that may only look.</summary>
internal sealed class ClusterStatusReader(StageContext context, ProvisionedCluster cluster)
{
    /// <summary>A slot's first metrics take this long to reach its alarms.</summary>
    private static readonly TimeSpan FirstMetrics = TimeSpan.FromMinutes(15);

    /// <summary>Zones × slots as they are now; changes nothing.</summary>
    /// <param name="holdsLock">The change that is under way is the caller's own.</param>
    /// <param name="room">Null for no forecast.</param>
    public async Task<ClusterStatus> ReadAsync(CancellationToken cancellation, bool holdsLock = false, RoomReader? room = null)
    {
        var alarms = AlarmsAsync(cancellation);
        var (client, expected) = await ExpectationAsync(digest: null, cancellation);
        var seen = await ObserveAsync(client, expected, cancellation);
        var (lastRoll, isUnderWay) = await cluster.Site.LastRollAsync(cancellation);
        var changing = from node in seen.Nodes.Value ?? []
                       join slot in cluster.Infra.Slots on node.Name equals slot.Name
                       where !slot.Leaving && RoleChanges.Differ(Roles.Reported(node.Roles), Roles.Parse(slot.Roles))
                       select (slot.Name, (SlotRoles?)Roles.Reported(node.Roles));
        var status = ClusterStatus.From(seen, expected, lastRoll) with
        {
            Alarms = [.. (await alarms).Where(alarm => !IsOfAFreshNode(alarm))],
            IsBeingChanged = isUnderWay,
            Reshaping = new ShapeChange(context, cluster).Unfinished(changing) is { } what ? [what] : [],
            KeptVolumes = await KeptVolumesAsync(cancellation),
            Kibana = cluster.Kibana is { } kibana ? await kibana.StatusAsync(cancellation) : null,
        };
        var symptoms = await new SymptomReader(context, cluster, client).ReadAsync(seen, expected, cancellation);
        status = status with
        {
            Problem = Diagnosis.Of(symptoms with
            {
                IsBeingChanged = isUnderWay && !holdsLock,
                Unfinished = [.. symptoms.Unfinished, .. status.Reshaping],
            }),
        };
        var instances = new SlotsWithoutInstance(context, cluster.Infra);
        status = status with { Problem = await instances.ExplainAsync(status.Problem, cancellation) };
        // A problem has one way out, and a forecast's advice would stand beside it.
        return room is null || status.Problem is not null
            ? status
            : status with { Room = await room.ReadAsync(seen.Stats.Value ?? [], seen.Settings.Value, cancellation) };

        bool IsOfAFreshNode(string alarm) => (seen.Stats.Value ?? [])
            .Any(node => node.Uptime < FirstMetrics && alarm.StartsWith($"{node.Name} is silent", StringComparison.Ordinal));
    }

    /// <summary>For a run that has failed: what neither waiting nor running it again cures. Null when nothing is known of that.</summary>
    public async Task<DiagnosedProblem?> LastingProblemAsync(CancellationToken cancellation)
    {
        try
        {
            return (await ReadAsync(cancellation, holdsLock: true)).Problem is { IsLasting: true } problem ? problem : null;
        }
        catch (Exception) when (!cancellation.IsCancellationRequested)
        {
            // The run's own failure is told instead.
            return null;
        }
    }

    /// <summary>A roll would restart such slots and wait for them in vain. A healthy cluster is not asked: the logs tell.</summary>
    /// <exception cref="StageException">A node is on another cluster's data, or the quorum is lost.</exception>
    public async Task RequireOwnDataAsync(CancellationToken cancellation)
    {
        if (!await AwsFailures.OrElse(_ => false, () => AnyFindsNoMasterAsync(cancellation))) return;
        if (await LastingProblemAsync(cancellation) is { Name: "other-cluster" or "earlier-cluster" or "quorum-lost" } problem)
            throw new StageException($"No slot was touched, because {problem}.", problem.Remedy);
    }

    /// <summary>No user can be checked or made without it, and a roll would wait in vain for a green cluster.</summary>
    /// <exception cref="StageException">The security index is lost.</exception>
    public async Task RequireSecurityIndexAsync(CancellationToken cancellation)
    {
        if (!await cluster.HasFormedAsync(cancellation) || !await IsRedAsync(cancellation)) return;

        var problem = await LastingProblemAsync(cancellation);
        if (problem is { Name: Diagnosis.SecurityIsLost })
            throw new StageException($"No slot was touched, because {problem}.", problem.Remedy);
    }

    /// <summary>The alarms that fire now. Best effort: when they cannot be read, one line says why.</summary>
    public Task<IReadOnlyList<string>> AlarmsAsync(CancellationToken cancellation) => AwsFailures.OrElse<IReadOnlyList<string>>(
        unread => [$"not known: {unread.Message}"], () => FiringAlarms.ReadAsync(context.Settings, cancellation));

    /// <summary>How long the disks of each tier last; empty when the nodes do not answer.</summary>
    public async Task<IReadOnlyList<TierRoom>> RoomAsync(CancellationToken cancellation)
    {
        try
        {
            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var (nodes, inForce) = (client.StatsAsync(cancellation), client.SettingsAsync(cancellation));
            return await new RoomReader(context.Settings, context.Clock, cluster.Infra).ReadAsync(await nodes, await inForce, cancellation);
        }
        catch (ElasticsearchException)
        {
            return [];
        }
    }

    /// <summary>For a report's picture: null where the cluster has not formed yet or cannot be read.</summary>
    public async Task<ClusterStatus?> ReadOrNullAsync(CancellationToken cancellation)
    {
        try
        {
            return await cluster.HasFormedAsync(cancellation) ? await ReadAsync(cancellation) : null;
        }
        catch (Exception) when (!cancellation.IsCancellationRequested)
        {
            // Whatever it was: nothing depends on a picture.
            return null;
        }
    }

    /// <param name="digest">Of the image that must run; null when any may.</param>
    /// <returns>What the cluster should look like, and a client that may only look.</returns>
    public async Task<(ElasticsearchClient Client, SmokeExpectation Expected)> ExpectationAsync(
        string? digest,
        CancellationToken cancellation)
    {
        var login = await cluster.LoginAsync(ClusterUse.Smoke, cancellation);
        var nodes = cluster.NodesAsync(cancellation);
        var slots = cluster.Infra.Slots.Select(slot => slot.Name);
        var tasks = RunningTasks.ReadAsync(context.Aws.Ecs, context.Settings.EcsClusterName, slots, cancellation);
        var formedAt = await cluster.Site.Store.BootstrappedAtAsync(cancellation);
        var expected = new SmokeExpectation(
            cluster.Infra.ClusterName,
            context.Settings.ElasticsearchVersion,
            [.. cluster.Infra.Slots.Select(slot => new ExpectedSlot(slot.Name, slot.Zone, slot.MasterEligible))],
            Tls: login is not null,
            digest,
            await tasks,
            formedAt);
        return (cluster.Connect(login, await nodes), expected);
    }

    /// <summary>Without a master each call would wait for one, so then only the nodes themselves are asked.</summary>
    private async Task<SmokeObservation> ObserveAsync(ElasticsearchClient client, SmokeExpectation expected, CancellationToken cancellation)
    {
        string? away;
        try
        {
            // One slow answer is not enough to call a cluster away.
            away = await client.WhyAwayAsync(cancellation) is null ? null : await client.WhyAwayAsync(cancellation);
        }
        catch (ElasticsearchException refusal) when (refusal.Status == HttpStatusCode.Unauthorized)
        {
            var running = (expected.Tasks ?? []).Where(task => task.Status == "RUNNING").Select(task => task.Slot).ToHashSet();
            var masters = expected.Slots.Where(slot => slot.MasterEligible).ToList();
            var canElect = masters.Count(slot => running.Contains(slot.Name)) * 2 > masters.Count;
            if (canElect && !await AnyFindsNoMasterAsync(cancellation)) throw;
            away = "there is no elected master, and a node without one accepts no login";
        }
        return away is null
            ? await SmokeObservation.ReadAsync(client, expected.Tls, context.Clock.Now, cancellation)
            : await SmokeObservation.WithoutMasterAsync(client, away, context.Clock.Now, cancellation);
    }

    private async Task<bool> IsRedAsync(CancellationToken cancellation)
    {
        try
        {
            var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
            return (await client.HealthAsync(cancellation)).Status == HealthStatus.Red;
        }
        catch (ElasticsearchException)
        {
            // What to do with a cluster that does not answer is the roll's decision.
            return false;
        }
    }

    private async Task<bool> AnyFindsNoMasterAsync(CancellationToken cancellation)
    {
        var goal = cluster.PresentGoal;
        var services = (await cluster.Site.Ecs.ReadAsync(goal, cancellation)).Slots;
        var troubles = await Task.WhenAll(goal.Slots.Select(
            (slot, index) => SymptomReader.TroubleAsync(context, cluster.Infra, slot.Name, services[index], cancellation)));
        return troubles.Any(trouble => trouble.FindsNoMaster);
    }

    /// <summary>EC2 also knows those that the stack has forgotten since a Destroy.</summary>
    private async Task<IReadOnlyList<string>> KeptVolumesAsync(CancellationToken cancellation)
    {
        var request = new Amazon.EC2.Model.DescribeVolumesRequest
        {
            Filters = [new($"tag:{TaggedInstances.ClusterTag}", [cluster.Infra.ClusterName])],
        };
        var found = await AwsFailures.OrElse(_ => new(), () => AwsFailures.Classify(
            "ec2:DescribeVolumes", () => context.Aws.Ec2.DescribeVolumesAsync(request, cancellation), cancellation));
        var tagged = (found.Volumes ?? []).Select(volume => volume.Tags.Value(TaggedInstances.SlotTag)).OfType<string>();
        var slots = cluster.Infra.KeptVolumes.Select(slot => slot.Name).Union(tagged).Except(cluster.Infra.Slots.Select(slot => slot.Name));
        return [.. slots.Select(DriftGuard.VolumeOf)];
    }
}
