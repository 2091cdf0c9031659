using Pulumi;
using Pulumi.Aws.CloudWatch;
using Quorum.Infra.Alarms;
using Quorum.Infra.Config;
using Quorum.Infra.Kibana;

namespace Quorum.Infra.Components;

/// <summary>
/// The log group, the dashboard and the alarms. Every five minutes, each slot publishes the metrics that AWS cannot measure
/// (<c>userdata/report.sh</c>), and the elected master's slot also publishes cluster-wide metrics. Missing data counts as a breach by
/// default, because a slot that is down publishes nothing.
/// </summary>
internal sealed class Observability : Part
{
    /// <summary>Namespace of the metrics that the slots report themselves.</summary>
    public const string MetricNamespace = "Quorum";

    /// <summary>The metrics for the usage of a slot's data volume. The disk forecast reads them.</summary>
    internal const string DiskUsedBytes = "DiskUsedBytes", DiskUsedPercent = "DiskUsedPercent";

    private const int Minute = 60, ReportPeriod = 300, QuarterHour = 900, Hour = 3600;
    private const int SlotDownMinutes = 5, CreditPeriods = 3;
    private const int HighCpuPeriods = 3, HighCpuPercent = 80, HighMasterCpuPercent = 50;
    private const int KibanaDownPeriods = 2;
    private const string TestAlarmKind = "test", SnapshotAgeMinutes = "SnapshotAgeMinutes";

    /// <summary>
    /// The alarm threshold for surplus CPU credits per vCPU, equal to half an hour at full load. The threshold is not zero, because a new
    /// instance has no credits and borrows a few while it starts.
    /// </summary>
    private const int SurplusCreditsPerCpu = 30;

    /// <summary>
    /// The TreatMissingData value that keeps missing data from firing an alarm. Used for metrics that instances with an older startup
    /// script do not publish, and for metrics that AWS publishes late.
    /// </summary>
    private const string TreatAsMissing = "missing";

    private static readonly WatchedMetric[] SlotMetrics =
    [
        new("disk", DiskUsedPercent, Limit: 80, ReportPeriod, Periods: 3),
        new("volume", "VolumeFaults", Limit: 0, ReportPeriod, Periods: 3, MissingData: TreatAsMissing),
        new("root-disk", "RootDiskUsedPercent", Limit: 80, ReportPeriod, Periods: 3, MissingData: TreatAsMissing),
        new("heap", "HeapUsedPercent", Limit: 85, ReportPeriod, Periods: 3),
        new("old-generation", "OldGenerationPercent", Limit: 80, ReportPeriod, Periods: 3, MissingData: TreatAsMissing),
        new("queues", "QueuedRequests", Limit: 100, ReportPeriod, Periods: 3, MissingData: TreatAsMissing),
        new("rejected", "RejectedRequests", Limit: 0, ReportPeriod, Periods: 3),
        new("restarts", "TaskStarts", Limit: 2, QuarterHour, Periods: 1, "Sum"),
        // This metric is the number of days until the certificate expires, so the alarm fires below the limit.
        new("certificate", "CertificateDays", Limit: 30, Hour, Periods: 1, "Minimum", IsFloor: true),
    ];

    private static readonly WatchedMetric[] ClusterMetrics =
    [
        new("red", "ClusterStatus", Limit: 1, ReportPeriod, Periods: 2),
        new("unassigned", "UnassignedShards", Limit: 0, ReportPeriod, Periods: 12),
        new("masters", "MasterChanges", Limit: 3, Hour, Periods: 1, "Sum"),
        new("snapshot-age", "SnapshotAgeHours", Limit: 26, Hour, Periods: 3, "Minimum"),
        new("writes-blocked", "WriteBlocks", Limit: 0, ReportPeriod, Periods: 1, MissingData: TreatAsMissing),
        new("shards", "ShardsPerNode", Limit: 900, ReportPeriod, Periods: 3, MissingData: TreatAsMissing),
    ];

    private readonly AlarmTopic? emailTopic;

    public Observability(InfraConfig config, Encryption encryption, Resource parent)
        : base("Observability", "observability", config, parent)
    {
        Logs = AddLogGroup(encryption);
        AddDashboard();
        if (config.AlarmEmails.Count > 0) emailTopic = new(config, this);
        if (AlarmTopic.NotifiedTopics(config).Any()) AddTestAlarm();
        foreach (var watched in ClusterMetrics.Concat(SnapshotMetrics())) Alarm(watched, slot: null);
        if (config.Kibana) WatchKibana();
        RegisterOutputs();
    }

    public LogGroup Logs { get; }

    /// <summary>An alarm that uses these ARNs is created after the email topic.</summary>
    public InputList<string> TopicArns =>
        [.. AlarmTopic.NotifiedTopics(Config).Select(arn => emailTopic?.Topic.Arn.Apply(_ => arn) ?? Output.Create(arn))];

    /// <summary>
    /// The log group's ARN, built from its name so that it is known before the log group exists. With an unknown ARN, recreating a deleted
    /// log group would make Pulumi plan changes to IAM policies. Only an administrator may apply such changes.
    /// </summary>
    internal string LogsArn => Config.Arn("logs", $"log-group:{Config.LogGroup}");

    /// <summary>
    /// Returns the IAM pattern <c>CLUSTER/*</c>. It matches only this cluster's alarms, because no cluster name contains a slash.
    /// </summary>
    public static string AlarmNames(InfraConfig config) => $"{config.ClusterName}/*";

    internal static string TestAlarmName(InfraConfig config) => $"{config.ClusterName}/{TestAlarmKind}";

    public void Watch(Slot slot)
    {
        WatchInstance(slot);
        foreach (var watched in SlotMetrics) Alarm(WithCertificateLimit(watched), slot.Spec.Name);
        WatchCpu(slot);
        WatchCredits(slot);
    }

    /// <summary>
    /// Returns the optional alarms for overdue snapshots. A cluster gets <c>snapshot-late</c> if it takes snapshots more often than
    /// nightly, and <c>backup-late</c> if it also takes snapshots into a backup bucket.
    /// </summary>
    private IEnumerable<WatchedMetric> SnapshotMetrics()
    {
        var plan = Config.Snapshots;
        if (!plan.Primary.IsNightly) yield return AgeMetric("snapshot-late", SnapshotAgeMinutes, plan.Primary);
        if (plan.Bucket is not null) yield return AgeMetric("backup-late", "BackupAgeMinutes", plan.Backup);

        static WatchedMetric AgeMetric(string name, string metric, SnapshotSchedule schedule) =>
            new(name, metric, schedule.AllowedAge.TotalMinutes, ReportPeriod, Periods: 3, "Minimum", TreatAsMissing);
    }

    private LogGroup AddLogGroup(Encryption encryption)
    {
        var args = new LogGroupArgs
        {
            Name = Config.LogGroup,
            RetentionInDays = Config.LogRetentionDays,
            Tags = Tags("logs"),
        };
        if (encryption.KeyArn is { } key) args.KmsKeyId = key;
        return new("logs", args, Child);
    }

    private void AddDashboard()
    {
        var clusterGraphs = ClusterMetrics.Concat(SnapshotMetrics())
            .Select(each => (each.Metric, each.Statistic, "Cluster"))
            .Union([(SnapshotAgeMinutes, "Minimum", "Cluster")]);
        var slotGraphs = SlotMetrics
            .Select(each => (each.Metric, each.Statistic, "Cluster,Slot"))
            .Append((DiskUsedBytes, "Maximum", "Cluster,Slot"));

        _ = new Dashboard("dashboard", new()
        {
            DashboardName = Config.ClusterName,
            DashboardBody = DashboardBody.Of(Config, clusterGraphs.Concat(slotGraphs)),
        }, Child);
    }

    // The test alarm watches a metric that is never published. After a test, CloudWatch finds no breach and resets the alarm.
    private void AddTestAlarm()
    {
        var never = new WatchedMetric(TestAlarmKind, "NeverReported", Limit: 0, Minute, Periods: 1, MissingData: "notBreaching");
        Alarm(never, slot: null, $"{MetricNamespace}/Test", dimensions: null);
    }

    private void WatchInstance(Slot slot)
    {
        var instances = new WatchedMetric("down", "GroupInServiceInstances", Limit: 1, Minute, SlotDownMinutes, "Minimum", IsFloor: true);
        Alarm(instances, slot.Spec.Name, "AWS/AutoScaling", GroupDimension(slot));
    }

    private void WatchCpu(Slot slot)
    {
        var isDedicatedMaster = slot.Spec is { MasterEligible: true, HoldsData: false };
        var limit = isDedicatedMaster ? HighMasterCpuPercent : HighCpuPercent;
        var load = new WatchedMetric("processor", "CPUUtilization", limit, QuarterHour, HighCpuPeriods, "Average", TreatAsMissing);
        Alarm(load, slot.Spec.Name, "AWS/EC2", GroupDimension(slot));
    }

    private void WatchCredits(Slot slot)
    {
        var shape = InstanceTypes.Find(slot.Spec.InstanceType);
        if (shape is not { Burstable: true }) return;

        var limit = SurplusCreditsPerCpu * shape.VirtualCpus;
        var owed = new WatchedMetric("credits", "CPUSurplusCreditBalance", limit, ReportPeriod, CreditPeriods, "Minimum", TreatAsMissing);
        Alarm(owed, slot.Spec.Name, "AWS/EC2", GroupDimension(slot));
    }

    private static Dictionary<string, string> GroupDimension(Slot slot) =>
        new() { ["AutoScalingGroupName"] = slot.GroupName };

    // ECS publishes a service's CPU metric only while a task runs, so missing data means that Kibana is down. This works without Container
    // Insights.
    private void WatchKibana()
    {
        var samples = new WatchedMetric(
            KibanaComponent.Name, "CPUUtilization", Limit: 1, ReportPeriod, KibanaDownPeriods, "SampleCount", IsFloor: true);
        Alarm(samples, slot: null, "AWS/ECS", new() { ["ClusterName"] = Config.ClusterName, ["ServiceName"] = KibanaComponent.Name });
    }

    /// <summary>
    /// Lowers the certificate alarm's threshold for a team's own certificate, which may be valid for only 30 days in total.
    /// </summary>
    private WatchedMetric WithCertificateLimit(WatchedMetric watched) =>
        watched.Name == "certificate" && Config.HttpsCertificate.Length > 0 ? watched with { Limit = 5 } : watched;

    /// <param name="slot">The slot's name, or null for a cluster-wide alarm.</param>
    private void Alarm(WatchedMetric watched, string? slot)
    {
        var dimensions = new Dictionary<string, string> { ["Cluster"] = Config.ClusterName };
        if (slot is not null) dimensions["Slot"] = slot;

        Alarm(watched, slot, MetricNamespace, dimensions);
    }

    private void Alarm(WatchedMetric watched, string? slot, string metricNamespace, Dictionary<string, string>? dimensions)
    {
        var name = slot is null ? watched.Name : $"{slot}/{watched.Name}";
        var args = new MetricAlarmArgs
        {
            Name = $"{Config.ClusterName}/{name}",
            AlarmDescription = AlarmText.Describe(watched.Name, slot, Config),
            Namespace = metricNamespace,
            MetricName = watched.Metric,
            Statistic = watched.Statistic,
            Period = watched.PeriodSeconds,
            EvaluationPeriods = watched.Periods,
            Threshold = watched.Limit,
            TreatMissingData = watched.MissingData,
            ComparisonOperator = watched.IsFloor ? "LessThanThreshold" : "GreaterThanThreshold",
        };
        if (dimensions is not null) args.Dimensions = dimensions;

        var topics = AlarmTopic.NotifiedTopics(Config).ToArray();
        if (topics.Length > 0)
        {
            args.AlarmActions = [.. topics];

            // The test alarm sends no OK notification, so that each action in its history corresponds to one test.
            if (watched.Name != TestAlarmKind) args.OkActions = [.. topics];
        }

        args.Tags = Tags(name);
        var options = emailTopic is null ? Child : After(emailTopic.Topic);
        _ = new MetricAlarm($"alarm-{name.Replace('/', '-')}", args, options);
    }

    /// <summary>A metric, and the condition on which its alarm fires.</summary>
    /// <param name="PeriodSeconds">The length of one period.</param>
    /// <param name="Periods">How many periods in a row must be over the limit.</param>
    /// <param name="MissingData">How CloudWatch treats missing data.</param>
    /// <param name="IsFloor">The alarm fires below the limit instead.</param>
    private sealed record WatchedMetric(
        string Name,
        string Metric,
        double Limit,
        int PeriodSeconds,
        int Periods,
        string Statistic = "Maximum",
        string MissingData = "breaching",
        bool IsFloor = false);
}
