using System.Text.Json.Serialization;

namespace Quorum.Infra.Config;

/// <summary>
/// The deployed snapshot options, as stored in the stack's outputs. Commands use these instead of the checkout's options, because a
/// checkout with a shorter retention would delete snapshots.
/// </summary>
internal sealed record SnapshotPlan(string Interval, int Days, string BackupBucket, string BackupInterval, int BackupDays)
{
    public const string Output = "snapshots";

    /// <summary>The default snapshot options. A stack that uses them has no "snapshots" output.</summary>
    public static SnapshotPlan Default { get; } = Of(InfraConfig.Defaults);

    [JsonIgnore]
    public SnapshotSchedule Primary => new(Interval, Days);

    /// <summary>The backup bucket, or null if there is no second repository.</summary>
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
