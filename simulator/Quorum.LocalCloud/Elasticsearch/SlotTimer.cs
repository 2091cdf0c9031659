using Quorum.LocalCloud.CloudWatch;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Simulates the timer that publishes metrics from each slot's instance (report.sh). The timer fires every 3 seconds instead of every 5
/// minutes, so an alarm that evaluates one hour on AWS evaluates 36 seconds in the simulator.
/// </summary>
internal sealed class SlotTimer(World world, SimulatedNodes nodes)
{
    /// <summary>Fixed metric values that are typical of a new instance. Neither load nor the disk usage of images is simulated.</summary>
    private const int RootDiskPercent = 15, SurplusCpuCredits = 10, CpuPercent = 5;

    private const int RealPeriodSeconds = 300, NoSnapshotAge = 99_999;
    private const string BackupRepository = "quorum-backup";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    /// <summary>The number of master elections already reported, by cluster UUID.</summary>
    private readonly Dictionary<string, int> _reportedElections = new(StringComparer.Ordinal);

    public void Start() => world.Queue.After(Period, () =>
    {
        // No metrics are published when the nodes run as containers. The alarms then stay without data, instead of reporting healthy nodes
        // as unresponsive.
        if (world.Find<Models.Ecs.ITaskRuntime>() is { } runtime && runtime != nodes) return;
        var inventory = world.Get<Inventory>();
        foreach (var volume in inventory.Volumes) nodes.GrowFileSystem(volume);
        foreach (var instance in inventory.Instances.Where(instance => instance.Runs && instance.Slot.Length > 0)) Report(instance);
        foreach (var service in world.Get<Models.Ecs.EcsModel>().Clusters.SelectMany(cluster => cluster.Services)) Report(service);
        world.Get<AlarmStore>().EndReport();
        Start();
    });

    private void Report(InventoryInstance instance)
    {
        var group = world.Get<Inventory>().Groups.GetValueOrDefault(instance.Group)?.Name ?? $"{instance.Cluster}-{instance.Slot}";
        Put(Alarm.MetricKey("AWS/AutoScaling", "GroupInServiceInstances", [("AutoScalingGroupName", group)]), 1);
        Put(Alarm.MetricKey("AWS/EC2", "CPUUtilization", [("AutoScalingGroupName", group)]), CpuPercent);
        if (instance.Type.StartsWith('t'))
        {
            Put(Alarm.MetricKey("AWS/EC2", "CPUCreditBalance", [("AutoScalingGroupName", group)]), 0);
            Put(Alarm.MetricKey("AWS/EC2", "CPUSurplusCreditBalance", [("AutoScalingGroupName", group)]), SurplusCpuCredits);
        }
        nodes.LogDiscovery(instance.Address);
        PutSlotMetric("RootDiskUsedPercent", RootDiskPercent);
        PutSlotMetric("VolumeFaults", CannotReadItsVolume(instance) ? 1 : 0);
        PutSlotMetric("TaskStarts", nodes.CountStarts(instance.Address));
        if (nodes.NodeAt(instance.Address) is not { HttpOpen: true, Paused: false } node) return;
        PutSlotMetric("DiskUsedPercent", 100.0 * node.Volume.UsedBytes / node.Volume.TotalBytes);
        PutSlotMetric("HeapUsedPercent", Rest.HeapPercent);
        PutSlotMetric("RejectedRequests", 0);
        var script = world.Get<Inventory>().Templates.Find(template => template.Id == instance.TemplateId)?.Versions
            .Find(version => version.Number == instance.TemplateVersion);
        var reportsBytes = script is { ReportsBytes: true };
        if (reportsBytes)
        {
            PutSlotMetric("DiskUsedBytes", node.Volume.UsedBytes);
            PutSlotMetric("OldGenerationPercent", Rest.HeapPercent);
            PutSlotMetric("QueuedRequests", 0);
        }
        if (nodes.CertificateEnds(node) is { } end) PutSlotMetric("CertificateDays", (end - world.UtcNow).Days);
        if (!node.IsMaster || !nodes.Model.CanCommit(node.Cluster!)) return;

        var (state, health) = (node.Cluster!, nodes.Model.Health(node.Cluster!));
        PutClusterMetric("ClusterStatus", health.Status switch { HealthStatus.Green => 0, HealthStatus.Yellow => 1, _ => 2 });
        PutClusterMetric("UnassignedShards", health.Unassigned);
        PutClusterMetric("MasterChanges", state.Elections - _reportedElections.GetValueOrDefault(state.Uuid));
        _reportedElections[state.Uuid] = state.Elections;
        var reportsMinutes = script is { ReportsMinutes: true };
        if (AgeOf("quorum") is { } age)
        {
            PutClusterMetric("SnapshotAgeHours", Math.Floor(age.TotalHours));
            if (reportsMinutes) PutClusterMetric("SnapshotAgeMinutes", Math.Floor(age.TotalMinutes));
        }

        if (reportsMinutes && state.Repositories.ContainsKey(BackupRepository))
            PutClusterMetric("BackupAgeMinutes", Math.Floor(AgeOf(BackupRepository)?.TotalMinutes ?? NoSnapshotAge));
        if (!reportsBytes) return;
        PutClusterMetric("WriteBlocks", state.Indices.Count(index => index.ReadOnlyAllowDelete));
        PutClusterMetric("ShardsPerNode", (health.Active + health.Unassigned) / Math.Max(1, health.DataNodes));

        TimeSpan? AgeOf(string repository) => world.Queue.Now - state.Repositories.GetValueOrDefault(repository)?.Snapshots
            .Where(snapshot => CountsForSnapshotAge(snapshot, reportsMinutes ? $"{repository}-" : "quorum-nightly"))
            .Max(snapshot => snapshot.EndedAt);

        void PutClusterMetric(string metric, double value) =>
            Put(Alarm.MetricKey("Quorum", metric, [("Cluster", instance.Cluster)]), value);
        void PutSlotMetric(string metric, double value) =>
            Put(Alarm.MetricKey("Quorum", metric, [("Cluster", instance.Cluster), ("Slot", instance.Slot)]), value);
    }

    private bool CannotReadItsVolume(InventoryInstance instance)
    {
        var volume = world.Get<Inventory>().Volumes.Find(each => each.Group == instance.Group);
        return world.Get<SlotBoot>().IsFailing(instance) || world.Get<InjectedEc2Faults>().ImpairedResources.Contains(volume?.Id ?? "");
    }

    /// <summary>
    /// Returns whether a snapshot counts towards the snapshot age metrics. Like report.sh, this counts only the snapshots that Quorum takes
    /// of the entire cluster.
    /// </summary>
    /// <param name="policyPrefix">The name prefix of the SLM policies whose snapshots count.</param>
    private static bool CountsForSnapshotAge(Snapshot snapshot, string policyPrefix)
    {
        string[] temporaryPrefixes = ["quorum-drill-", "quorum-refill-", "quorum-before-restore-"];
        return snapshot.Policy?.StartsWith(policyPrefix, StringComparison.Ordinal) != false
            && HasPrefix("quorum-")
            && !temporaryPrefixes.Any(HasPrefix);

        bool HasPrefix(string start) => snapshot.Name.StartsWith(start, StringComparison.Ordinal);
    }

    /// <summary>Publishes the CPU metric that ECS reports for a Fargate service while the service has a running task.</summary>
    private void Report(Models.Ecs.EcsService service)
    {
        if (service is not { Spec.OnFargate: true, Running: > 0 }) return;
        (string, string)[] dimensions = [("ClusterName", service.Cluster.Name), ("ServiceName", service.Name)];
        Put(Alarm.MetricKey("AWS/ECS", "CPUUtilization", dimensions), CpuPercent);
    }

    private void Put(string metric, double value)
    {
        world.Get<AlarmStore>().Put(metric, value);
        var now = world.UtcNow.ToUnixTimeSeconds();
        world.Get<MetricStore>().Add(metric, now - now % RealPeriodSeconds, new(value));
    }
}
