using Pulumi;
using Pulumi.Aws.CloudWatch;

namespace Quorum.Infra.Components;

/// <summary>
/// Log group, dashboard, and the alarms of things a person must look at. What AWS cannot know, each slot reports itself every five minutes
/// (<c>userdata/slot.sh</c>), and the elected master's slot for the cluster. Silence is a breach: who is down reports nothing.
/// </summary>
public sealed class Observability : Part
{
    /// <summary>Namespace of the metrics that the slots report themselves.</summary>
    public const string MetricNamespace = "Quorum";

    /// <summary>Of each slot's data volume. The forecast reads it.</summary>
    internal const string DiskUsedBytes = "DiskUsedBytes", DiskUsedPercent = "DiskUsedPercent";

    private const int Minute = 60, Report = 300, Quarter = 900, Hour = 3600;
    private const int SlotDownMinutes = 5, CreditReports = 3, BusyQuarters = 3, BusyPercent = 80, BusyMasterPercent = 50;
    private const int KibanaDownReports = 2;

    /// <summary>Half an hour at full load. A new instance has no credits, and borrows a few to start.</summary>
    private const int BorrowedCreditsPerCpu = 30;

    /// <summary>For metrics that instances with an earlier start-up script do not report, and those that AWS tells late.</summary>
    private const string Unknown = "missing";

    private static readonly Watched[]
        OfSlot =
        [
            new("disk", DiskUsedPercent, 80, Report, 3),
            new("root-disk", "RootDiskUsedPercent", 80, Report, 3, Silence: Unknown),
            new("heap", "HeapUsedPercent", 85, Report, 3),
            new("old-generation", "OldGenerationPercent", 80, Report, 3, Silence: Unknown),
            new("queues", "QueuedRequests", 100, Report, 3, Silence: Unknown),
            new("rejected", "RejectedRequests", 0, Report, 3),
            new("restarts", "TaskStarts", 2, Quarter, 1, "Sum"),
            // The metric counts down.
            new("certificate", "CertificateDays", 30, Hour, 1, "Minimum"),
        ],
        OfCluster =
        [
            new("red", "ClusterStatus", 1, Report, 2),
            new("unassigned", "UnassignedShards", 0, Report, 12),
            new("masters", "MasterChanges", 3, Hour, 1, "Sum"),
            new("snapshot-age", "SnapshotAgeHours", 26, Hour, 3, "Minimum"),
            new("writes-blocked", "WriteBlocks", 0, Report, 1, Silence: Unknown),
            new("shards", "ShardsPerNode", 900, Report, 3, Silence: Unknown),
        ];

    public Observability(InfraConfig config, Encryption encryption, Resource parent)
        : base("Observability", "observability", config, parent)
    {
        var logs = new LogGroupArgs { Name = config.LogGroup, RetentionInDays = config.LogRetentionDays, Tags = Tags("logs") };
        if (encryption.KeyArn is { } key) logs.KmsKeyId = key;
        Logs = new LogGroup("logs", logs, Child);
        _ = new Dashboard("dashboard", new()
        {
            DashboardName = config.ClusterName,
            DashboardBody = DashboardBody.Of(config, OfCluster.Select(each => (each.Metric, each.Statistic, "Cluster"))
                .Concat(OfSlot.Select(each => (each.Metric, each.Statistic, "Cluster,Slot")))
                .Append((DiskUsedBytes, "Maximum", "Cluster,Slot"))),
        }, Child);
        foreach (var watched in OfCluster) Alarm(watched, null);
        if (config.Kibana) WatchKibana();
        RegisterOutputs();
    }

    public LogGroup Logs { get; }

    /// <summary>Names of the alarms as IAM matches them. No cluster's name has a slash, so that none reaches another's.</summary>
    public static string AlarmNames(InfraConfig config) => $"{config.ClusterName}/*";

    public void Watch(Slot slot)
    {
        var name = slot.Spec.Name;
        var group = new Dictionary<string, string> { ["AutoScalingGroupName"] = slot.GroupName };
        Alarm("down", name, SlotDownMinutes, new()
        {
            Namespace = "AWS/AutoScaling",
            MetricName = "GroupInServiceInstances",
            Dimensions = group,
            Statistic = "Minimum",
            Period = Minute,
            ComparisonOperator = "LessThanThreshold",
            Threshold = 1,
            TreatMissingData = "breaching",
        });
        foreach (var watched in OfSlot) Alarm(watched, name);
        Alarm("processor", name, BusyQuarters, new()
        {
            Namespace = "AWS/EC2",
            MetricName = "CPUUtilization",
            Dimensions = group,
            Statistic = "Average",
            Period = Quarter,
            ComparisonOperator = "GreaterThanThreshold",
            Threshold = slot.Spec is { MasterEligible: true, HoldsData: false } ? BusyMasterPercent : BusyPercent,
            TreatMissingData = Unknown,
        });
        if (InstanceTypes.Find(slot.Spec.InstanceType) is { Burstable: true } shape)
            Alarm("credits", name, CreditReports, new()
            {
                Namespace = "AWS/EC2",
                MetricName = "CPUSurplusCreditBalance",
                Dimensions = group,
                Statistic = "Minimum",
                Period = Report,
                ComparisonOperator = "GreaterThanThreshold",
                Threshold = BorrowedCreditsPerCpu * shape.VirtualCpus,
                TreatMissingData = Unknown,
            });
    }

    // ECS reports a service's processor only while a task runs, also without Container Insights.
    private void WatchKibana() => Alarm(Kibana.Name, null, KibanaDownReports, new()
    {
        Namespace = "AWS/ECS",
        MetricName = "CPUUtilization",
        Dimensions = new Dictionary<string, string> { ["ClusterName"] = Config.ClusterName, ["ServiceName"] = Kibana.Name },
        Statistic = "SampleCount",
        Period = Report,
        ComparisonOperator = "LessThanThreshold",
        Threshold = 1,
        TreatMissingData = "breaching",
    });

    /// <param name="slot">Null for an alarm of the whole cluster.</param>
    private void Alarm(Watched watched, string? slot)
    {
        var dimensions = new Dictionary<string, string> { ["Cluster"] = Config.ClusterName };
        if (slot is not null) dimensions["Slot"] = slot;
        Alarm(watched.Name, slot, watched.Periods, new()
        {
            Namespace = MetricNamespace,
            MetricName = watched.Metric,
            Dimensions = dimensions,
            Statistic = watched.Statistic,
            Period = watched.Seconds,
            Threshold = watched.Limit,
            TreatMissingData = watched.Silence,
            ComparisonOperator = watched.Metric == "CertificateDays" ? "LessThanThreshold" : "GreaterThanThreshold",
        });
    }

    private void Alarm(string kind, string? slot, int periods, MetricAlarmArgs args)
    {
        var name = slot is null ? kind : $"{slot}/{kind}";
        args.Name = $"{Config.ClusterName}/{name}";
        args.AlarmDescription = AlarmText.Describe(kind, slot, Config);
        args.EvaluationPeriods = periods;
        if (Config.AlarmTopicArn.Length > 0)
        {
            args.AlarmActions = Config.AlarmTopicArn;
            args.OkActions = Config.AlarmTopicArn;
        }

        args.Tags = Tags(name);
        _ = new MetricAlarm($"alarm-{name.Replace('/', '-')}", args, Child);
    }

    /// <summary>A metric of the slots' own, and when somebody is told.</summary>
    /// <param name="Seconds">Length of one period.</param>
    /// <param name="Periods">How many in a row must be over the limit.</param>
    private sealed record Watched(
        string Name, string Metric, double Limit, int Seconds, int Periods, string Statistic = "Maximum", string Silence = "breaching");
}
