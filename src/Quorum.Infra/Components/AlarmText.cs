namespace Quorum.Infra.Components;

/// <summary>
/// The text of an alarm, written for an on-call engineer who has only a phone. A test generates the manual's alarms page from these texts.
/// </summary>
/// <param name="Kind">The last part of the alarm's name.</param>
/// <param name="Headline">The text after the slot's or the cluster's name. <c>Status</c> shows only this line.</param>
/// <param name="Steps">What to do. CLUSTER, SLOT and LOGS are placeholders for the real names.</param>
internal sealed record AlarmText(string Kind, string Headline, string FiresWhen, params string[] Steps)
{
    /// <summary>The words that are added to the headline of an alarm that also fires on missing data.</summary>
    public const string MissingDataSuffix = ", or reports nothing";

    private const string MissingDataNote =
        "If CloudWatch reports that no datapoints were received, the value is unknown, and these steps may not apply. "
        + "Either a node sends no metrics, or no master is elected. Run Quorum's Status command to find out which.";

    /// <summary>
    /// The alarms whose headline can be misleading, because they also fire when metrics are missing. The <c>down</c> and <c>kibana</c>
    /// alarms are not listed: for them, missing metrics mean exactly what the headline says.
    /// </summary>
    private static readonly string[] KindsFiringOnMissingData =
        ["red", "unassigned", "masters", "snapshot-age", "disk", "heap", "rejected", "restarts", "certificate"];

    public static IReadOnlyList<AlarmText> All { get; } =
    [
        new("red", "is red, or has no elected master: ./build.sh Docs red",
            "red, or no report from an elected master, for 10 minutes",
            "Act now: Quorum's Status command shows which data cannot be read or written.",
            "Restart nothing: stopping another node could take the last copy of a shard offline.",
            "In the ECS console, find the service of CLUSTER that has no running task, and read why its task stopped.",
            "ECS restarts the task once its instance is running. Do not delete the slot's volume."),
        new("unassigned", "has shards with too few copies: ./build.sh Docs alarms",
            "a shard has had too few copies for an hour",
            "Another failure could make data unavailable. If CLUSTER/red fires too, that may already have happened.",
            "Restart nothing.",
            "If a slot's `down`, `disk` or `restarts` alarm fires, follow that alarm."),
        new("masters", "keeps electing new masters: ./build.sh Docs alarms",
            "more than three elections in an hour",
            "Writes may stall during each election.",
            "Check whether deployments or drills ran in the last hour: they cause elections.",
            "If not, look for a slot whose `heap` or `restarts` alarm fires, "
                + "and for network trouble in the AWS Health Dashboard."),
        new("snapshot-age", "has no recent snapshot: ./build.sh Docs snapshots",
            "no complete snapshot for 26 hours, whatever the snapshotInterval",
            "Clients are not affected, but recent writes have no backup.",
            "If CLUSTER/red fires too, follow that alarm first.",
            "Otherwise run Quorum's Snapshot command in the morning: it takes a snapshot, or says why it cannot."),
        new("snapshot-late", "has missed two snapshots: ./build.sh Docs snapshots",
            "no complete snapshot for (2 x snapshotInterval) + 1 hour",
            "Clients are not affected, but a restore would now lose more than planned.",
            "If CLUSTER/red fires too, follow that alarm first.",
            "Otherwise run Quorum's Snapshot command: it takes a snapshot, or says why it cannot."),
        new("backup-late", "has no recent snapshot in its backup bucket: ./build.sh Docs backups",
            "no complete snapshot in the backup bucket for (2 x backupInterval) + 1 hour, or the bucket cannot be read",
            "Clients are not affected, but recent writes would not survive the loss of the region.",
            "Run Quorum's Snapshot command: it takes a snapshot in each repository, or says why it cannot."),
        new("writes-blocked", "refuses writes: ./build.sh Docs disk-full",
            "a full disk blocks an index, or the cluster is read-only",
            "Act now: clients cannot write to some indices, or to any.",
            "If a disk alarm fires, delete indices that nobody needs or raise VolumeSize. "
                + "Elasticsearch then lifts the block.",
            "If none fires, somebody set a block: request /_cluster/state/blocks with Quorum's Curl command."),
        new("shards", "has over 900 shards for each data node: ./build.sh Docs alarms",
            "the data nodes average over 900 shards each, including replicas, for 15 minutes",
            "By default, Elasticsearch refuses new indices at 1000 shards for each data node.",
            "Delete or shrink small indices, roll over less often, or add slots."),
        new("kibana", "has no running Kibana: ./build.sh Docs kibana",
            "no running Kibana task for 10 minutes",
            "Elasticsearch and its clients are not affected.",
            "Read the last lines of kibana in the CloudWatch log group LOGS. Quorum's Deploy command starts it again."),
        new("test", "is testing its alarms: ./build.sh Docs alarms",
            "somebody ran TestAlarm",
            "Nothing is wrong.",
            "The alarm returns to OK automatically."),
        new("down", "has no instance in service: ./build.sh Docs zone-lost",
            "no instance in service for 5 minutes",
            "The cluster survives the loss of one zone. Unless CLUSTER/red fires too, all data is served.",
            "Do not deploy, and stop no other slot.",
            "In the EC2 console, read the activity of the slot's Auto Scaling group: "
                + "it keeps trying, and says why a launch fails."),
        new("disk", "is over 80 % full: ./build.sh Docs disk-full",
            "over 80 % full for 15 minutes",
            "By default, indices become read-only at 95 %.",
            "Open the CloudWatch dashboard CLUSTER to see how fast DiskUsedPercent rises.",
            "If it will not last until morning, pause the largest writers, delete indices that nobody needs, "
                + "or raise VolumeSize.",
            "Never delete files on the volume."),
        new("volume", "cannot read its data volume: ./build.sh Docs slot-lost",
            "the data volume is not mounted, stalls or has failed, for 15 minutes",
            "Unless CLUSTER/red fires too, all data is served. Stop no other slot.",
            "Quorum's Status command shows the cause, and how to get a new volume.",
            "Never format the volume: xfs_repair may save its files."),
        new("root-disk", "has a root disk over 80 % full: ./build.sh Docs alarms",
            "the instance's own disk is over 80 % full for 15 minutes",
            "The data is on another disk, but a full root disk keeps tasks from starting.",
            "Open the CloudWatch dashboard CLUSTER to see how fast RootDiskUsedPercent rises.",
            "In Session Manager on the instance, `sudo docker system df` shows how much space Docker uses.",
            "The ECS agent removes unused images only after a week. If the disk will fill sooner, remove them yourself."),
        new("heap", "has a heap over 85 % full: ./build.sh Docs alarms",
            "over 85 % full for 15 minutes",
            "The node may refuse requests or run out of memory.",
            "Open the CloudWatch dashboard CLUSTER. "
                + "If RejectedRequests rises too, pause heavy searches and bulk loads.",
            "To fix the cause, use fewer shards or a larger instance type."),
        new("old-generation", "has an old generation over 80 % full: ./build.sh Docs alarms",
            "over 80 % full for 15 minutes",
            "Garbage collection frees too little, and its pauses grow.",
            "Delete indices that nobody needs, or choose an instance type with more memory."),
        new("processor", "has a busy processor: ./build.sh Docs alarms",
            "over 80 % for 45 minutes; 50 % on a dedicated master",
            "Request /_nodes/SLOT/hot_threads with Quorum's Curl command.",
            "If this is the normal load, add slots or choose a larger instance type."),
        new("queues", "has over 100 requests waiting: ./build.sh Docs alarms",
            "the search and write queues hold over 100 requests for 15 minutes",
            "Responses are slow, and the node rejects requests when a queue is full.",
            "Send fewer requests at once, or add slots."),
        new("rejected", "is rejecting requests: ./build.sh Docs alarms",
            "searches or writes refused for 15 minutes",
            "Clients get HTTP 429, and a refused write is lost unless they send it again.",
            "Pause bulk loads or slow the clients down. A restart only moves the load to the other nodes.",
            "If this is the normal load, add slots."),
        new("restarts", "keeps restarting: ./build.sh Docs slot-will-not-start",
            "more than two starts within 15 minutes",
            "Stop no other slot.",
            "In the ECS console, read the exit code of the last stopped task of SLOT.",
            "Code 1 is a setting or the data path, 78 a bootstrap check, 137 mostly too little memory.",
            "Read the last lines of SLOT in the CloudWatch log group LOGS."),
        new("certificate", "needs a new certificate: ./build.sh Docs expired-certificate",
            "expires within 30 days; within 5 days if you supply your own certificate, which may be short-lived",
            "Nothing fails until the certificate expires; then nodes and clients cannot connect.",
            "Open the CloudWatch dashboard CLUSTER: CertificateDays shows the days left.",
            "Run Quorum's Deploy command before the expiry, to renew the certificate. "
                + "If your team supplied its own HTTPS certificate, first store the replacement in the same SSM parameter."),
        new("credits", "has no CPU credits left: ./build.sh Docs alarms",
            "for 15 minutes, the instance has no CPU credits and owes more than 30 surplus credits per vCPU (t3, t3a, t4g)",
            "This can wait until morning: the instance runs as `unlimited`, so it keeps its speed and costs more.",
            "If the load continues, change to an instance type without CPU credits."),
    ];

    public string NumberedSteps => string.Join('\n', Steps.Select((step, position) => $"{position + 1}. {step}"));

    /// <param name="slot">The slot's name, or null for a cluster-wide alarm.</param>
    public static string Describe(string kind, string? slot, InfraConfig config)
    {
        var text = All.Single(each => each.Kind == kind);
        var steps = text.NumberedSteps
            .Replace("CLUSTER", config.ClusterName, StringComparison.Ordinal)
            .Replace("SLOT", slot, StringComparison.Ordinal)
            .Replace("LOGS", config.LogGroup, StringComparison.Ordinal);
        var firesOnMissingData = KindsFiringOnMissingData.Contains(kind);
        var headline = firesOnMissingData ? text.Headline.Insert(text.Headline.IndexOf(':'), MissingDataSuffix) : text.Headline;
        var caveat = firesOnMissingData ? $"\n\n{MissingDataNote}" : "";
        return $"{slot ?? config.ClusterName} {headline}\n\n{steps}\n\nCondition: {text.FiresWhen}.{caveat}";
    }
}
