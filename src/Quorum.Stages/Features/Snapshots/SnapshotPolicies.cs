using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Retentions;
using Quorum.Infra.Config;

namespace Quorum.Features.Snapshots;

/// <summary>Writes the <see cref="OwnPolicies"/> of one repository, as far as <see cref="RetentionRule"/> and the user allow.</summary>
internal sealed class SnapshotPolicies(ElasticsearchClient client, RepositoryGoal goal)
{
    private readonly OwnPolicies _own = new(goal.Name, goal.Schedule) { FormerSchedule = goal.FormerSchedule };

    /// <summary>Null if the run takes no consent, as in a restore.</summary>
    public Consent? Consent { get; init; }

    /// <summary>The governing changes that <see cref="EnsureAsync"/> has left out for lack of a consent, by their policies.</summary>
    public Dictionary<string, GoverningChange> Unwritten { get; private set; } = [];

    /// <summary>Returns true if Quorum manages the snapshot lifecycle policy with this name.</summary>
    public static bool IsManagedByQuorum(string policy) =>
        OwnPolicies.IdsOf(RepositoryGoal.DefaultName).Concat(OwnPolicies.IdsOf(RepositoryGoal.BackupName)).Contains(policy);

    /// <summary>Returns the governing changes that a deployment of the wanted options would make to the cluster's policies.</summary>
    public static async Task<List<GoverningChange>> ReviewAsync(
        ElasticsearchClient client, SnapshotPlan former, SnapshotPlan wanted, CancellationToken cancellation)
    {
        var existing = await client.SlmPoliciesAsync(cancellation);
        var found = OwnPolicies.Between(former, wanted).Select(own => FindGoverningAsync(client, own, existing, cancellation));
        return [.. (await Task.WhenAll(found)).SelectMany(changes => changes.Values)];
    }

    /// <summary>
    /// Makes the snapshot lifecycle policies match the configured schedule. They can differ, for example, after a restore of another
    /// cluster's global state.
    /// </summary>
    /// <returns>A description of the policies, and whether any policy was changed.</returns>
    public async Task<(string Text, bool IsChanged)> EnsureAsync(IReadOnlyList<SlmPolicyInfo> existing, CancellationToken cancellation)
    {
        var governing = await FindGoverningAsync(client, _own, existing, cancellation);
        Unwritten = governing.Where(change => Consent?.AllowsThisRun(change.Value.Name) != true).ToDictionary();

        var wanted = _own.Active().ExceptBy(Unwritten.Keys, policy => policy.Id).ToList();
        var isChanged = false;
        foreach (var policy in wanted) isChanged |= await PutIfChangedAsync(policy, existing, cancellation);

        foreach (var policy in _own.Retired(existing).ExceptBy(Unwritten.Keys, policy => policy.Id))
            isChanged |= await RetireAsync(policy, existing, cancellation);

        if (goal.IsTheOnlyOne) isChanged |= await TurnOffBackupsAsync(existing, cancellation);

        var failures = existing.IntersectBy(wanted.Select(policy => policy.Id), policy => policy.Id).Select(policy => policy.LastFailure);
        var failure = failures.OfType<string>().Take(isChanged ? 0 : 1).Select(message => $"last failure: {message}");
        var unwritten = Unwritten.Select(change => $"{change.Key} is not written without --allow {change.Value.Name}");
        return (string.Join("; ", wanted.Select(Describe).Concat(unwritten).Concat(failure)), isChanged);
    }

    /// <summary>Only a policy that has taken snapshots governs anything.</summary>
    private static async Task<Dictionary<string, GoverningChange>> FindGoverningAsync(
        ElasticsearchClient client, OwnPolicies own, IReadOnlyList<SlmPolicyInfo> existing, CancellationToken cancellation)
    {
        var changes = own.Governing(existing);
        if (changes.Count == 0) return changes;

        var snapshots = await client.SnapshotsByPolicyAsync(own.Repository, cancellation);
        return changes.Where(change => snapshots.Contains(change.Key))
            .ToDictionary(change => change.Key, change => change.Value with { Data = [.. snapshots[change.Key]] });
    }

    private static string Describe(SlmPolicyInfo policy)
    {
        var counts = policy.MaxCount > 0 ? $" (but at least {policy.MinCount} and at most {policy.MaxCount} snapshots)" : "";
        return $"{policy.Id}, UTC cron schedule {policy.Schedule}, kept {policy.ExpireAfter}{counts}";
    }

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
    private async Task<bool> RetireAsync(
        SlmPolicyInfo disabledPolicy, IReadOnlyList<SlmPolicyInfo> existing, CancellationToken cancellation)
    {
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
        var backupPolicyIds = OwnPolicies.IdsOf(RepositoryGoal.BackupName).Intersect(existing.Select(policy => policy.Id)).ToList();
        if (backupPolicyIds is []) return false;

        await client.DeleteRepositoryAsync(RepositoryGoal.BackupName, cancellation);
        foreach (var id in backupPolicyIds) await client.PutOrDeleteDefinitionAsync($"/_slm/policy/{id}", body: null, cancellation);
        return true;
    }
}
