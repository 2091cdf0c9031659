using System.Globalization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Retentions;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots;

/// <summary>Manages the snapshots of one cluster: configures its repository and policy, takes snapshots and checks them.</summary>
internal sealed class ClusterSnapshots(ElasticsearchClient client, RepositoryGoal goal, IClock clock)
{
    internal RepositoryGoal Goal => goal;

    /// <inheritdoc cref="SnapshotPolicies.Consent"/>
    internal Consent? Consent { get; init; }

    /// <summary>The governing changes that <see cref="EnsureAsync"/> has left out for lack of a consent.</summary>
    internal IReadOnlyList<GoverningChange> Unwritten { get; private set; } = [];

    /// <summary>Registers and verifies the repository and sets the policy where they differ. A second call changes nothing.</summary>
    /// <exception cref="StageException">The repository cannot be registered, or not every node reaches it.</exception>
    public async Task<RepositoryState> EnsureAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        try
        {
            // All at once: through the bastion each turn takes a second or two.
            var (members, mode) = (client.NodesAsync(cancellation), client.SlmStatusAsync(cancellation));
            var planned = client.SlmPoliciesAsync(cancellation);
            var changed = !(await client.RepositoriesAsync(cancellation)).Any(goal.Matches);
            if (changed)
            {
                progress.Report(new($"repository {goal.Name}", "registering", Detail: goal.Type));
                await client.PutRepositoryAsync(goal.Name, goal.Type, goal.Settings, cancellation);
            }

            var nodes = await VerifyAsync(await members, cancellation);
            progress.Report(new($"repository {goal.Name}", "verified", Detail: $"{nodes.Count} nodes"));
            var (policy, put) = await EnsurePolicyAsync(await mode, planned, cancellation);
            return new(goal.Name, goal.Type, nodes, policy, changed || put);
        }
        catch (ElasticsearchException e) when (e.Reason.Contains("repository type [s3] does not exist", StringComparison.Ordinal))
        {
            throw new StageException(
                $"The snapshot repository {goal.Name} cannot be used: the nodes lack the plugin that Elasticsearch 7 needs for S3.",
                $"add the line repository-s3 to images/elasticsearch/plugins.txt, "
                    + $"then deploy it with the Elasticsearch version that the nodes run now: {Advice.Deploy}",
                e);
        }
        catch (ElasticsearchException e)
        {
            var remedy = await DisabledRepository.RemedyAsync(client, goal.Name, e, cancellation) ?? WayToUseIt();
            throw new StageException($"The snapshot repository {goal.Name} ({goal.Type}) cannot be used: {e.Message}", remedy, e);
        }
    }

    private Remedy WayToUseIt()
    {
        if (goal.Type != "s3") return $"mount the shared snapshot folder on all slots with {Advice.Deploy}, then {Advice.Snapshot}";
        if (goal.Name == RepositoryGoal.BackupName)
            return $"generate the policies for the backup bucket and its KMS key with {Advice.Verify}; "
                + $"it writes the missing statements to a file. Add them to the bucket policy and the key policy, then {Advice.Snapshot}";
        return $"look for drift in the task role's S3 permissions with {Advice.Plan}; "
            + $"check that the slots can reach S3, then {Advice.Snapshot}";
    }

    // On a node without rights to the bucket, every future snapshot of its shards would fail.
    private async Task<IReadOnlyList<string>> VerifyAsync(IReadOnlyList<NodeInfo> members, CancellationToken cancellation)
    {
        var verified = await client.VerifyRepositoryAsync(goal.Name, cancellation);
        var able = members
            .Where(node => node.HoldsData || (node.MasterEligible && !node.Roles.Contains("voting_only"))).Select(node => node.Name);
        var blind = able.Except(verified).ToArray();
        return blind.Length == 0
            ? verified
            : throw new StageException(
                $"Not all nodes can use the snapshot repository {goal.Name}: it was verified by {string.Join(", ", verified)}, but not by "
                    + $"{string.Join(", ", blind)}.",
                $"search the failing nodes' logs for repository_verification_exception, then {Advice.Snapshot}");
    }

    // Distributions without x-pack have no snapshot lifecycle management.
    private async Task<(string Policy, bool Put)> EnsurePolicyAsync(
        string? mode, Task<IReadOnlyList<SlmPolicyInfo>> present, CancellationToken cancellation)
    {
        if (mode is null)
            return ($"skipped: this Elasticsearch has no snapshot lifecycle management; schedule {Advice.Snapshot} instead", false);

        var policies = new SnapshotPolicies(client, goal) { Consent = Consent };
        var (text, isChanged) = await policies.EnsureAsync(await present, cancellation);
        Unwritten = [.. policies.Unwritten.Values];
        return (mode == "RUNNING" ? text : $"{text}; SLM is {mode}: no scheduled snapshot is taken until POST /_slm/start", isChanged);
    }

    /// <summary>Newest complete snapshot of the whole cluster; null when there is none, or no repository.</summary>
    public async Task<SnapshotInfo?> NewestAsync(CancellationToken cancellation) => await NewestHeadAsync(cancellation) is { } newest
        ? (await client.SnapshotsAsync(goal.Name, newest.Snapshot, cancellation)).SingleOrDefault()
        : null;

    /// <summary>Works like <see cref="NewestAsync"/>, but may leave the snapshot's indices out.</summary>
    internal async Task<SnapshotInfo?> NewestHeadAsync(CancellationToken cancellation)
    {
        var listing = FullSnapshots.ReadRecentAsync(client, goal.Name, cancellation);
        if ((await client.RepositoriesAsync(cancellation)).All(each => each.Name != goal.Name)) return null;

        var recent = await listing;
        var newest = recent.Where(FullSnapshots.MayBeFull).MaxBy(each => each.Ended);
        if (newest is null || FullSnapshots.IsOwn(newest)) return newest;

        var shards = await client.ShardsAsync(cancellation);
        return FullSnapshots.Newest(recent, shards.Select(copy => copy.Index));
    }

    /// <summary>Returns the newest complete snapshot that was taken for this reason, or null.</summary>
    internal ValueTask<SnapshotInfo?> NewestForAsync(string why, CancellationToken cancellation) =>
        client.SnapshotHeadsAsync(goal.Name, $"quorum-{why}-*", cancellation).FirstOrDefaultAsync(FullSnapshots.MayBeFull, cancellation);

    /// <summary>Returns the name of the newest snapshot if it lacks shards, or is going to.</summary>
    internal async Task<string?> NewestIfPartialAsync(CancellationToken cancellation)
    {
        var heads = await FullSnapshots.NewestSummariesAsync(client, goal.Name, cancellation);
        var newest = await heads.FirstOrDefaultAsync(each => !FullSnapshots.IsScratch(each.Snapshot), cancellation);
        if (newest is not { IsRunning: true }) return newest is { State: SnapshotStates.Partial } ? newest.Snapshot : null;

        var running = await client.RunningSnapshotsAsync(cancellation);
        return running.Any(each => each.Name == newest.Snapshot && each.HasFailures) ? newest.Snapshot : null;
    }

    /// <summary>Takes a snapshot and waits for its success: state SUCCESS and no failed shard.</summary>
    /// <param name="why">Part of the name, e.g. <c>manual</c>, <c>before-8.18.0</c>.</param>
    /// <param name="indices">Null: everything.</param>
    /// <exception cref="StageException">The snapshot failed, or stood still for too long.</exception>
    public async Task<SnapshotInfo> TakeAsync(
        string why, string? indices, IProgress<StageProgress> progress, CancellationToken cancellation,
        Dictionary<string, string?>? notes = null) =>
        await FollowAsync(await BeginAsync(why, indices, notes, cancellation), progress, cancellation);

    /// <returns>The snapshot's name.</returns>
    internal async Task<string> BeginAsync(string why, string? indices, Dictionary<string, string?>? notes, CancellationToken cancellation)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"quorum-{why}-{clock.Now.UtcDateTime:yyyyMMdd-HHmmss-fff}");
        try
        {
            await client.CreateSnapshotAsync(goal.Name, name, indices, cancellation, notes);
        }
        catch (ElasticsearchException e)
        {
            throw await NotTakenAsync(name, e, cancellation);
        }

        return name;
    }

    /// <summary>Takes a snapshot of everything. If an interrupted run has begun one for the same reason, it follows that instead.</summary>
    internal async Task<SnapshotInfo> TakeOrAdoptAsync(string why, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var running = await client.RunningSnapshotsAsync(cancellation);
        var begun = running.FirstOrDefault(each => each.Repository == goal.Name && IsFor(why, each.Name) && !each.HasFailures);
        return begun is null ? await TakeAsync(why, null, progress, cancellation) : await FollowAsync(begun.Name, progress, cancellation);
    }

    internal static bool IsFor(string why, string snapshot) => snapshot.StartsWith($"quorum-{why}-", StringComparison.Ordinal);

    private async Task<SnapshotInfo> FollowAsync(string name, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        try
        {
            return Judge(await new SnapshotWatch(client, clock, progress).WaitForEndAsync(goal.Name, name, cancellation));
        }
        catch (ElasticsearchException e)
        {
            throw await NotTakenAsync(name, e, cancellation);
        }
    }

    private async Task<StageException> NotTakenAsync(string name, ElasticsearchException cause, CancellationToken cancellation)
    {
        Remedy checkStatus = $"check the cluster's state with {Advice.Status}; then {Advice.Snapshot}";
        var remedy = await DisabledRepository.RemedyAsync(client, goal.Name, cause, cancellation) ?? checkStatus;
        return new($"Snapshot {goal.Name}/{name} could not be taken: {cause.Message}", remedy, cause);
    }

    private SnapshotInfo Judge(SnapshotInfo taken) => taken.Complete
        ? taken
        : throw new StageException(
            $"Snapshot {goal.Name}/{taken.Snapshot} finished as {taken.State}: {taken.FailedShards} of {taken.Shards} shards failed."
                + (taken.State == SnapshotStates.Partial
                    ? $" Shards of {Words.ShortList(taken.Incomplete)} are missing from it; all other indices are saved."
                    : "")
                + (taken.FirstFailure is { } reason ? $" The first shard failed with: {Redaction.Shared.Apply(reason)}" : ""),
            $"find out why a shard is missing with {Advice.Status}\n"
                + $"list the failures with {Advice.To("Curl", $"/_snapshot/{goal.Name}/{taken.Snapshot}")}; then {Advice.Snapshot}");
}

/// <param name="Nodes">Names of the nodes that verified it.</param>
/// <param name="Policy">The lifecycle policy in words, or why there is none.</param>
internal sealed record RepositoryState(string Name, string Type, IReadOnlyList<string> Nodes, string Policy, bool Changed);
