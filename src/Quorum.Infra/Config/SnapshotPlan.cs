using System.Text.Json.Serialization;

namespace Quorum.Infra.Config;

/// <summary>
/// The options of the snapshots, as the stack's outputs have them. Commands follow these and not the checkout, because a
/// shorter retention deletes snapshots.
/// </summary>
internal sealed record SnapshotPlan(string Interval, int Days, string BackupBucket, string BackupInterval, int BackupDays)
{
    public const string Output = "snapshots";

    /// <summary>A stack with this plan has no such output.</summary>
    public static SnapshotPlan Default { get; } = Of(InfraConfig.Defaults);

    [JsonIgnore]
    public SnapshotSchedule Own => new(Interval, Days);

    /// <summary>Null without a second repository.</summary>
    [JsonIgnore]
    public BackupBucket? Bucket => Config.BackupBucket.Parse(BackupBucket);

    [JsonIgnore]
    public SnapshotSchedule Backup => new(BackupInterval, BackupDays);

    public static SnapshotPlan Of(InfraConfig config) =>
        new(config.SnapshotInterval, config.SnapshotDays, config.BackupBucket, config.BackupInterval, config.BackupDays);

    public Dictionary<string, object?> ToOutput() => new()
    {
        ["interval"] = Interval,
        ["days"] = Days,
        ["backupBucket"] = BackupBucket,
        ["backupInterval"] = BackupInterval,
        ["backupDays"] = BackupDays,
    };
}
