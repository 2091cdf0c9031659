using System.Text.Json.Serialization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Capacity;
using Quorum.Features.Smoke;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Features.Status;

/// <summary>The cluster on one screen: zones × slots, and what is under way or left over.</summary>
/// <param name="Leftovers">Settings, records and exclusions that should not stay.</param>
/// <param name="LastRoll">One line about the last roll of this checkout; empty when none is known.</param>
internal sealed record ClusterStatus(
    string ClusterName, DateTimeOffset At, string ClusterUuid, HealthStatus Health, string Master, int Shards, int UnassignedShards,
    IReadOnlyList<ZoneStatus> Zones, IReadOnlyList<string> Deployments, IReadOnlyList<string> Leftovers, IReadOnlyList<string> Errors,
    string LastRoll)
{
    private static readonly string[] LeftoverChecks =
        ["no-leftover-settings", "no-shutdown-records", "no-voting-exclusions", "no-initial-master-nodes"];

    /// <summary>Remarks on running containers, e.g. limits that the machine refused, or a node that has not joined.</summary>
    public IReadOnlyList<string> Remarks { get; init; } = [];

    /// <summary>A deployment is at work: what it set is not left over yet.</summary>
    public bool IsBeingChanged { get; init; }

    /// <summary>Which slots are still to leave or to change their roles; empty when none is.</summary>
    public IReadOnlyList<string> Reshaping { get; init; } = [];

    /// <summary>Volumes of removed slots, as <c>--allow</c> names them.</summary>
    public IReadOnlyList<string> KeptVolumes { get; init; } = [];

    /// <summary>What CloudWatch's alarms say that fire now, each with the page that helps.</summary>
    public IReadOnlyList<string> Alarms { get; init; } = [];

    /// <summary>Shards without a primary, which nobody can read or write, with Elasticsearch's reason.</summary>
    public IReadOnlyList<string> WithoutPrimary { get; init; } = [];

    /// <summary>What is wrong, why, and the next command; null when nothing is.</summary>
    public DiagnosedProblem? Problem { get; init; }

    /// <summary>The problems beside <see cref="Problem"/>, in the order in which to deal with them.</summary>
    public IReadOnlyList<DiagnosedProblem> OtherProblems { get; init; } = [];

    /// <inheritdoc cref="Symptoms.AreLogsDenied"/>
    internal bool AreLogsDenied { get; init; }

    /// <summary>The commands that have begun to change the cluster and have not ended, with the newest first.</summary>
    public IReadOnlyList<WorkRecord> UnderWay { get; init; } = [];

    /// <summary>How long the disks of each tier last. Only <c>Status</c> reads it, and not beside a problem.</summary>
    public IReadOnlyList<TierCapacity> Room { get; init; } = [];

    /// <summary>All that ends, with the first at the top. Only <c>Status</c> reads it.</summary>
    public IReadOnlyList<ExpiringItem> Endings { get; init; } = [];

    /// <summary>How much a restore from each repository would lose. It is empty when the cluster does not tell.</summary>
    public IReadOnlyList<SnapshotAge> Snapshots { get; init; } = [];

    /// <summary>The move whose last round has not run. Only <c>Status</c> reads it, and not in a red cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UnfinishedMove? Move { get; init; }

    /// <summary>What restores have left behind in ILM. Only <c>Status</c> reads it, and not in a red cluster.</summary>
    internal IReadOnlyList<Problem> IlmProblems { get; init; } = [];

    public IReadOnlyList<string> IlmWarnings => [.. IlmProblems.Select(problem => problem.What)];

    /// <summary>The manual changes to the slots' services. Only <c>Status</c> reads them.</summary>
    internal IReadOnlyList<Problem> ServiceEdits { get; init; } = [];

    public IReadOnlyList<string> ManualChanges => [.. ServiceEdits.Select(edit => edit.What)];

    /// <summary>The slots on Spot instances. Only <c>Status</c> reads them.</summary>
    public IReadOnlyList<string> OnSpot { get; init; } = [];

    /// <summary>Which commit the cluster has. Only <c>Status</c> reads it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Deployed { get; init; }

    /// <summary>Its version and health, or what is wrong with it; null when the cluster has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Kibana { get; init; }

    /// <summary>The shards could not be read, so their counts mean nothing.</summary>
    internal bool CopiesAreUnknown { get; init; }

    /// <summary>Summarises an observation. Never fails: what could not be read is listed in <see cref="Errors"/>.</summary>
    public static ClusterStatus From(SmokeObservation seen, SmokeExpectation expected, string lastRoll)
    {
        var nodes = (seen.Nodes.Value ?? []).DistinctBy(node => node.Name).ToDictionary(node => node.Name, StringComparer.Ordinal);
        var slots = expected.Slots.Select(slot => (slot.Name, slot.Zone))
            .UnionBy(nodes.Values.Select(node => (node.Name, Zone: node.Zone ?? "(no zone)")), slot => slot.Name)
            .OrderBy(slot => slot.Name, StringComparer.Ordinal);
        string?[] errors =
        [
            seen.Health.Error, seen.Nodes.Error, seen.Stats.Error, seen.Master.Error, seen.Coordination.Error, seen.Settings.Error,
            seen.Shutdowns.Error, seen.Shards.Error,
        ];
        var leftovers = SmokeChecks.All.Where(check => LeftoverChecks.Contains(check.Name)).Select(check => check.Judge(seen, expected));
        var (tasks, shards) = (expected.Tasks ?? [], seen.Shards.Value ?? []);
        return new(
            expected.ClusterName,
            seen.At,
            seen.Coordination.Value?.ClusterUuid
                ?? seen.Roots.Values.Select(root => root.Value?.ClusterUuid).FirstOrDefault(uuid => uuid is not null) ?? "",
            seen.Health.Value?.Status ?? HealthStatus.Unavailable,
            seen.Master.Value ?? "",
            shards.Count,
            seen.Health.Value?.UnassignedShards ?? 0,
            [
                .. slots.GroupBy(slot => slot.Zone, slot => Slot(slot.Name, nodes.GetValueOrDefault(slot.Name), seen, tasks))
                    .OrderBy(zone => zone.Key, StringComparer.Ordinal)
                    .Select(zone => new ZoneStatus(zone.Key, [.. zone])),
            ],
            [.. tasks.Where(task => task.DeploymentUnderWay).Select(task => $"{task.Slot} → {task.ServiceRevision}").Distinct()],
            [.. leftovers.Where(found => found.Verdict == Verdict.Fail).Select(found => found.Evidence).Except(errors.OfType<string>())],
            [.. errors.OfType<string>().Distinct()],
            lastRoll)
        {
            CopiesAreUnknown = seen.Shards.Value is null,
            Snapshots = SnapshotAge.Of(seen, expected.Snapshots),
            WithoutPrimary =
            [
                .. shards.Where(copy => copy is { Primary: true, State: ShardState.Unassigned })
                    .Select(copy => copy.ShardName + copy.Why)
                    .Order(StringComparer.Ordinal),
            ],
            Remarks =
            [
                .. tasks.Where(task => task.Reason.Length > 0)
                    .GroupBy(task => task.Reason, task => task.Slot)
                    .Select(same => $"{string.Join(", ", same.Order(StringComparer.Ordinal))}: {same.Key}"),
                .. Outsiders(seen, tasks),
            ],
        };
    }

    /// <summary>Slots whose task runs while the cluster does not list their node, each with what the node itself gives away.</summary>
    private static IEnumerable<string> Outsiders(SmokeObservation seen, IReadOnlyList<RunningTask> tasks)
    {
        if (seen.Nodes.Value is not { } nodes) return [];
        var running = tasks.Where(task => task.Status == "RUNNING").Select(task => task.Slot);
        var slots = running.Except(nodes.Select(node => node.Name)).Order(StringComparer.Ordinal).ToList();
        // A 401 does not name its node.
        var allRefuse = seen.Roots.Values.Count(root => root.IsRefused) == slots.Count;
        return slots.Select(slot => $"{slot} runs, but has not joined{Cause(slot)}: {Advice.Logs.With("--logs-of", slot)}");

        string Cause(string slot) => seen.Roots.Values.Select(root => root.Value).FirstOrDefault(root => root?.Name == slot) switch
        {
            { Formed: true } root when seen.Coordination.Value is { } ours && root.ClusterUuid != ours.ClusterUuid =>
                $" (its data belongs to cluster {root.ClusterUuid})",
            null when allRefuse => " (it responds with 401 because it has no cluster state)",
            _ => "",
        };
    }

    private static SlotStatus Slot(string name, NodeInfo? node, SmokeObservation seen, IReadOnlyList<RunningTask> tasks)
    {
        var stats = seen.Stats.Value?.FirstOrDefault(each => each.Name == name);
        var task = tasks.Where(each => each.Slot == name).OrderByDescending(each => each.Status == "RUNNING").FirstOrDefault();
        return new(
            name,
            node is not null,
            node?.Roles ?? [],
            seen.Master.Value == name,
            node is not null && seen.Coordination.Value?.LastCommitted.Contains(node.Id) == true,
            node?.Version ?? "",
            task?.Digest ?? "",
            task?.TaskDefinition ?? "",
            task?.Status ?? "",
            stats?.DiskUsedPercent,
            stats?.HeapUsedPercent,
            seen.Shards.Value?.Count(copy => copy.NodeName == name && copy.Serves) ?? 0,
            stats?.Uptime ?? seen.At - node?.Started);
    }
}

internal sealed record ZoneStatus(string Name, IReadOnlyList<SlotStatus> Slots);

/// <param name="InCluster">False when the slot's node is not in the cluster: then most other values are empty.</param>
/// <param name="Digest">Of the running task's image; empty when not known.</param>
/// <param name="Copies">Started shard copies on the node.</param>
internal sealed record SlotStatus(
    string Name, bool InCluster, IReadOnlyList<string> Roles, bool IsMaster, bool Votes, string Version, string Digest, string Revision,
    string TaskStatus, double? DiskUsedPercent, int? HeapUsedPercent, int Copies, TimeSpan? Uptime);
