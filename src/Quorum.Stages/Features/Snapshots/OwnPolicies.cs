using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Retentions;
using Quorum.Infra.Config;

namespace Quorum.Features.Snapshots;

/// <summary>
/// The snapshot policies that Quorum wants for one repository. Frequent snapshots are kept for two days, nightly snapshots for up to five
/// weeks, and monthly snapshots for longer.
/// </summary>
internal sealed record OwnPolicies(string Repository, SnapshotSchedule Schedule)
{
    private const int FrequentRetentionDays = 2, MaxNightlyDays = 35;

    /// <summary>
    /// A schedule that never fires. An obsolete policy gets it, so that the policy takes no more snapshots but still deletes its expired
    /// ones.
    /// </summary>
    private const string NeverSchedule = "0 0 0 1 1 ? 2099";

    private static readonly string[] Kinds = ["frequent", "nightly", "monthly"];

    /// <summary>The schedule before this deployment, or null if it is the same.</summary>
    public SnapshotSchedule? FormerSchedule { get; init; }

    private OwnPolicies Former => new(Repository, FormerSchedule ?? Schedule);

    private bool IsBackupRepository => Repository == RepositoryGoal.BackupName;

    public static IEnumerable<string> IdsOf(string repository) => Kinds.Select(kind => $"{repository}-{kind}");

    /// <summary>Returns the policies of each repository that a deployment keeps. A new backup bucket has no snapshots yet.</summary>
    public static IEnumerable<OwnPolicies> Between(SnapshotPlan former, SnapshotPlan wanted)
    {
        yield return new(RepositoryGoal.DefaultName, wanted.Primary) { FormerSchedule = former.Primary };
        if (wanted.Bucket is not null && wanted.Bucket == former.Bucket)
            yield return new(RepositoryGoal.BackupName, wanted.Backup) { FormerSchedule = former.Backup };
    }

    /// <summary>Returns the active policies, most frequent first. They start at different minutes, so that they seldom overlap.</summary>
    public IEnumerable<SlmPolicyInfo> Active()
    {
        var (minute, hour) = IsBackupRepository ? (10, 2) : (5, 1);
        var interval = Schedule.Period;
        var frequentCron = interval.TotalHours < 1 ? $"0 {minute}/{interval.Minutes} * * * ?" : $"0 {minute} 0/{interval.Hours} * * ?";
        if (!Schedule.IsNightly) yield return Policy("frequent", frequentCron, FrequentRetentionDays);

        yield return Policy("nightly", $"0 30 {hour} * * ?", Math.Min(Schedule.Days, MaxNightlyDays)) with
        {
            MaxCount = RepositoryGoal.Nightly.MaxCount,
        };
        if (Schedule.Days > MaxNightlyDays) yield return Policy("monthly", $"0 45 {hour} 1 * ?", Schedule.Days) with { MinCount = 0 };
    }

    /// <summary>Returns the retired form of each existing policy that is no longer active.</summary>
    public IEnumerable<SlmPolicyInfo> Retired(IEnumerable<SlmPolicyInfo> existing) => Kinds
        .Select(kind => Policy(kind, NeverSchedule, kind == "frequent" ? FrequentRetentionDays : Schedule.Days) with { MinCount = 0 })
        .IntersectBy(existing.Select(policy => policy.Id).Except(Active().Select(policy => policy.Id)), policy => policy.Id);

    /// <summary>Returns the changes that are not known to be harmless, by the name of their policy.</summary>
    /// <param name="existing">The cluster's policies. Null assumes those of the former schedule.</param>
    public Dictionary<string, GoverningChange> Governing(IReadOnlyList<SlmPolicyInfo>? existing = null)
    {
        var present = existing ?? [.. Former.Active()];
        var deployed = Former.Active().Concat(Former.Retired(present)).ToList();
        var changes =
            from wanted in Active().Concat(Retired(present))
            let stored = present.FirstOrDefault(policy => policy.Id == wanted.Id)
            where stored is not null || existing is not null
            let change = GoverningChange.Between($"slm-{wanted.Id}", $"snapshot policy {wanted.Id}", TermsOf(stored), TermsOf(wanted))
            where change is not null
            select (wanted.Id, change with { IsHold = stored is not null && change.IsOnlyLongerNow && deployed.Contains(wanted) });
        return changes.ToDictionary();
    }

    private static RetentionTerms TermsOf(SlmPolicyInfo? policy) => policy is null
        ? RetentionTerms.None
        : RetentionTerms.OfSnapshotPolicy(new Dictionary<string, string>
        {
            ["schedule"] = policy.Schedule,
            ["repository"] = policy.Repository,
            ["retention.expire_after"] = policy.ExpireAfter,
            ["retention.min_count"] = policy.MinCount > 0 ? $"{policy.MinCount}" : "",
            ["retention.max_count"] = policy.MaxCount > 0 ? $"{policy.MaxCount}" : "",
        });

    private string IdOf(string kind) => $"{(IsBackupRepository ? RepositoryGoal.BackupName : RepositoryGoal.DefaultName)}-{kind}";

    private SlmPolicyInfo Policy(string kind, string schedule, int days) => RepositoryGoal.Nightly with
    {
        Id = IdOf(kind),
        Name = $"<{IdOf(kind)}-{{now/d}}>",
        Schedule = schedule,
        Repository = Repository,
        ExpireAfter = $"{days}d",
        MaxCount = 0,
    };
}
