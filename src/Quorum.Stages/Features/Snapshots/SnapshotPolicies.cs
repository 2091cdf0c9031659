using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Infra.Config;

namespace Quorum.Features.Snapshots;

/// <summary>
/// Manages the snapshot lifecycle policies of one repository. Frequent snapshots are kept for two days, nightly snapshots for up to five
/// weeks, and monthly snapshots for longer.
/// </summary>
internal sealed class SnapshotPolicies(ElasticsearchClient client, RepositoryGoal goal)
{
    private const int FrequentRetentionDays = 2, MaxNightlyDays = 35;

    /// <summary>
    /// A schedule that never fires. An obsolete policy gets it, so that the policy takes no more snapshots but still deletes its expired
    /// ones.
    /// </summary>
    private const string NeverSchedule = "0 0 0 1 1 ? 2099";

    private static readonly string[] Kinds = ["frequent", "nightly", "monthly"];

    private bool IsBackupRepository => goal.Name == RepositoryGoal.BackupName;

    private SnapshotSchedule Schedule => goal.Schedule;

    /// <summary>Returns true if Quorum manages the snapshot lifecycle policy with this name.</summary>
    public static bool IsManagedByQuorum(string policy) =>
        IdsOf(RepositoryGoal.DefaultName).Concat(IdsOf(RepositoryGoal.BackupName)).Contains(policy);

    /// <summary>Returns the active policies, most frequent first. They start at different minutes, so that they seldom overlap.</summary>
    public IEnumerable<SlmPolicyInfo> DesiredPolicies()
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

    /// <summary>
    /// Makes the snapshot lifecycle policies match the configured schedule. They can differ, for example, after a restore of another
    /// cluster's global state.
    /// </summary>
    /// <returns>A description of the policies, and whether any policy was changed.</returns>
    public async Task<(string Text, bool IsChanged)> EnsureAsync(IReadOnlyList<SlmPolicyInfo> existing, CancellationToken cancellation)
    {
        var wanted = DesiredPolicies().ToList();
        var isChanged = false;
        foreach (var policy in wanted) isChanged |= await PutIfChangedAsync(policy, existing, cancellation);

        foreach (var kind in Kinds.Where(kind => wanted.TrueForAll(policy => policy.Id != IdOf(kind))))
            isChanged |= await RetireAsync(kind, existing, cancellation);

        if (goal.IsTheOnlyOne) isChanged |= await TurnOffBackupsAsync(existing, cancellation);

        var failures = existing.IntersectBy(wanted.Select(policy => policy.Id), policy => policy.Id).Select(policy => policy.LastFailure);
        var failure = failures.OfType<string>().Take(isChanged ? 0 : 1).Select(message => $"last failure: {message}");
        return (string.Join("; ", wanted.Select(Describe).Concat(failure)), isChanged);
    }

    private static IEnumerable<string> IdsOf(string repository) => Kinds.Select(kind => $"{repository}-{kind}");

    private static string Describe(SlmPolicyInfo policy)
    {
        var counts = policy.MaxCount > 0 ? $" (but at least {policy.MinCount} and at most {policy.MaxCount} snapshots)" : "";
        return $"{policy.Id}, UTC cron schedule {policy.Schedule}, kept {policy.ExpireAfter}{counts}";
    }

    private string IdOf(string kind) => $"{(IsBackupRepository ? RepositoryGoal.BackupName : RepositoryGoal.DefaultName)}-{kind}";

    private SlmPolicyInfo Policy(string kind, string schedule, int days) => RepositoryGoal.Nightly with
    {
        Id = IdOf(kind),
        Name = $"<{IdOf(kind)}-{{now/d}}>",
        Schedule = schedule,
        Repository = goal.Name,
        ExpireAfter = $"{days}d",
        MaxCount = 0,
    };

    private async Task<bool> PutIfChangedAsync(SlmPolicyInfo wanted, IReadOnlyList<SlmPolicyInfo> existing, CancellationToken cancellation)
    {
        if (existing.Any(policy => policy with { LastFailure = null } == wanted)) return false;

        await client.PutSlmPolicyAsync(wanted, cancellation);
        return true;
    }

    /// <summary>
    /// Stops an obsolete policy from taking snapshots, and deletes the policy once its snapshots have expired. If the policy were deleted
    /// sooner, Elasticsearch would keep its snapshots forever.
    /// </summary>
    private async Task<bool> RetireAsync(string kind, IReadOnlyList<SlmPolicyInfo> existing, CancellationToken cancellation)
    {
        var disabledPolicy = Policy(kind, NeverSchedule, kind == "frequent" ? FrequentRetentionDays : Schedule.Days) with { MinCount = 0 };
        if (existing.All(policy => policy.Id != disabledPolicy.Id)) return false;

        if (await client.SnapshotHeadsAsync(goal.Name, $"{disabledPolicy.Id}-*", cancellation).AnyAsync(cancellation))
            return await PutIfChangedAsync(disabledPolicy, existing, cancellation);

        await client.PutOrDeleteDefinitionAsync($"/_slm/policy/{disabledPolicy.Id}", body: null, cancellation);
        return true;
    }

    /// <summary>
    /// Turns backups off: unregisters the backup repository, then deletes its SLM policies. The snapshots stay in the bucket. The order
    /// matters, because a retry does nothing once the policies are gone.
    /// </summary>
    private async Task<bool> TurnOffBackupsAsync(IReadOnlyList<SlmPolicyInfo> existing, CancellationToken cancellation)
    {
        var backupPolicyIds = IdsOf(RepositoryGoal.BackupName).Intersect(existing.Select(policy => policy.Id)).ToList();
        if (backupPolicyIds is []) return false;

        await client.DeleteRepositoryAsync(RepositoryGoal.BackupName, cancellation);
        foreach (var id in backupPolicyIds) await client.PutOrDeleteDefinitionAsync($"/_slm/policy/{id}", body: null, cancellation);
        return true;
    }
}
