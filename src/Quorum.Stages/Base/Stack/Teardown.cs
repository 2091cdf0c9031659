using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Base.Stack.Pinning;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Base.Stack;

/// <summary>
/// Deletes the resources in a stack's state, whatever the profile currently declares. Resources that hold data are kept unless the user
/// lists them in <c>--delete-data</c>.
/// </summary>
/// <param name="dataToDelete">The logical names or URNs of the data resources to delete.</param>
internal sealed class Teardown(ClusterStack stack, IReadOnlyCollection<string> dataToDelete, IProgress<StageProgress> progress)
{
    private const string SnapshotBucket = "snapshot-bucket";

    private readonly DeniedDeletions _denied = new(stack);

    /// <summary>
    /// True if an earlier run has validated the names of the resources to delete. A name that is missing from the stack is then treated as
    /// already deleted, not as a typo.
    /// </summary>
    public bool AreNamesChecked { get; init; }

    /// <summary>
    /// The "nothing to delete" outcome for an AWS profile that has no stack, otherwise null. If the cluster existed in AWS without a stack,
    /// an earlier check would have stopped the run.
    /// </summary>
    public StageOutcome? NoStackOutcome => stack.State.Exists || Settings.Cloud != CloudKind.Aws
        ? null
        : StageOutcome.Unchanged(DestroyStage.Name, $"there is no stack {Settings.Profile}, so there is nothing to delete");

    private ResourceGraph Graph => stack.State.Graph;

    private QuorumSettings Settings => stack.Settings;

    /// <summary>Plans the deletion without changing anything.</summary>
    /// <exception cref="StageException">This run would be unable to apply the plan.</exception>
    public async Task<DestroyPlan> PlanAsync(CancellationToken cancellation)
    {
        var plan = DestroyPlan.Of(Graph, [.. dataToDelete.Where(name => !IsDeletedAlready(name))]);
        if (plan.Kept.Count > 0) stack.Engine.RequirePartialDestroySupport();
        RequirePermissions(Settings, Graph, plan);
        await new UntrackedResources(stack, cancellation).FindAdoptableAsync();
        return plan;
    }

    /// <summary>Returns the plan's deletions as steps, for the log.</summary>
    public static StackPlan StepsOf(ResourceGraph stack, DestroyPlan plan)
    {
        var deleted = stack.Resources.IntersectBy(plan.Deleted, resource => resource.Urn);
        return StackPlan.Between(stack with { Resources = [.. deleted] }, StackState.Missing.Graph);
    }

    public static void RequirePermissions(QuorumSettings settings, ResourceGraph stack, DestroyPlan plan)
    {
        var types = stack.Resources.IntersectBy(plan.Deleted, resource => resource.Urn).Select(resource => resource.Type);
        if (!settings.Provision.AsDeployRole || !types.Intersect(ProvisioningRights.ByHand).Any()) return;

        throw new StageException(
            "Nothing was deleted: the deploy role may not delete roles, keys or buckets.",
            $"log in as an administrator of the account, then {Advice.Rerun}");
    }

    /// <summary>Carries out a confirmed plan.</summary>
    /// <param name="stopCluster">Stops the nodes. It is called once nothing is known to block the deletion.</param>
    /// <param name="beforeDeletion">Is called when only the deletion of the resources is left.</param>
    public async Task<StageOutcome> RunAsync(
        DestroyPlan plan, Func<Task> stopCluster, Func<Task> beforeDeletion, CancellationToken cancellation)
    {
        await PrepareAsync(plan, cancellation);
        await stopCluster();
        await EmptyBucketsAsync(plan, cancellation);
        await beforeDeletion();
        return await DeleteAsync(plan, cancellation);
    }

    /// <summary>Detects a stack lock or a missing permission early, while the cluster is still running. Deletes nothing.</summary>
    private async Task PrepareAsync(DestroyPlan plan, CancellationToken cancellation)
    {
        foreach (var bucket in ResourcesWith(plan.Deleted).Where(IsBucket))
            await CallBucketAsync(bucket, "listed", "s3:ListBucketVersions", s3 => s3.FirstPageOfVersionsAsync(cancellation));

        // A fresh clone has no stack configuration, which Pulumi before 3.249 requires for a destroy.
        await stack.Engine.ConfigureAsync(AmiLock.Pinned(Settings), cancellation);
        if (Settings.Provision.Refresh && plan.Deleted.Count > 0) await new SavedRefresh(stack, cancellation).RefreshAllAsync();
    }

    /// <summary>
    /// Empties the buckets that will be deleted. Call this after all nodes have stopped writing. Without this step, Pulumi would delete a
    /// bucket's policy and public access block, and then fail to delete the non-empty bucket.
    /// </summary>
    private async Task EmptyBucketsAsync(DestroyPlan plan, CancellationToken cancellation)
    {
        foreach (var bucket in ResourcesWith(plan.Deleted).Where(IsBucket)) await EmptyAsync(bucket, cancellation);
    }

    private async Task<StageOutcome> DeleteAsync(DestroyPlan announcedPlan, CancellationToken cancellation)
    {
        // The refresh may have removed some planned resources from the state, and Pulumi rejects an unknown URN.
        var deleted = ResourcesWith(announcedPlan.Deleted);
        var kept = ResourcesWith(announcedPlan.Kept);
        var restoredProtection = await RestoreProtectionAsync(kept, cancellation);

        await stack.UnprotectAsync(deleted.Where(resource => resource.Protect).Select(resource => resource.Urn), cancellation);
        var plan = announcedPlan with { Kept = kept.ConvertAll(resource => resource.Urn) };
        if (deleted.Count > 0) await DestroyAsync(plan.Kept, cancellation);
        if (kept.Count == 0) await stack.ForgetStateLocationAsync();
        else await stack.RecordStateLocationAsync(cancellation);

        var deletedCount = deleted.Count - _denied.ForgottenCount;
        var forgotten = _denied.ForgottenCount == 0 ? "" : $", {_denied.ForgottenCount} left in AWS because their deletion is refused";
        var outcome = StageOutcome.Changed(
            DestroyStage.Name,
            $"{Words.Count(deletedCount, "resource")} deleted, {plan.KeptNames.Count} kept{forgotten}",
            ("deleted", $"{deletedCount}"),
            ("kept", Words.List(plan.KeptNames)));
        return deleted.Count > 0 || restoredProtection ? outcome : outcome with { Result = StageResult.Unchanged };
    }

    private async Task DestroyAsync(IReadOnlyList<string> kept, CancellationToken cancellation)
    {
        try
        {
            await stack.RunWriteCommandAsync(() => stack.Engine.DestroyAsync(kept, cancellation), cancellation);
        }
        catch (StackException failure) when (failure.FailedDeletes.Count > 0)
        {
            // Record the failed deletions for the next run. Ignore errors in recording them, so that the original failure is reported.
            var possiblyDeleted = failure.PossiblyDeletedIn(Graph);
            if (possiblyDeleted.Count > 0)
                await stack.SaveRepairNoteAsync([], possiblyDeleted, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (possiblyDeleted.Count > 0 || !await _denied.TryForgetAsync(failure, kept, cancellation)) throw;

            await DestroyAsync(kept, cancellation);
        }
    }

    /// <summary>
    /// Restores the deletion protection and public access block of kept resources, which an earlier, unfinished Destroy may have removed.
    /// </summary>
    private async Task<bool> RestoreProtectionAsync(List<GraphResource> kept, CancellationToken cancellation)
    {
        var lacksAccessBlock = Settings.Infra.ManagePublicAccessBlock && !kept.Exists(UnmanagedBlock.IsBlock);
        if (lacksAccessBlock && kept.Find(resource => resource.Name == SnapshotBucket) is { } bucket)
            await CallBucketAsync(bucket, "made private", S3Bucket.BlockPermissions, s3 => s3.BlockPublicAccessAsync(cancellation));

        var unprotectedUrns = kept
            .Where(resource => resource is { Type: AwsTypes.Volume or AwsTypes.Bucket or AwsTypes.Key, Custom: true, Protect: false })
            .Select(resource => resource.Urn)
            .ToList();
        if (unprotectedUrns.Count == 0) return false;

        await stack.RunWriteCommandAsync(
            () => stack.Engine.EditStateAsync(new() { ToProtect = unprotectedUrns }, cancellation), cancellation);
        return true;
    }

    private Task<int> EmptyAsync(GraphResource bucket, CancellationToken cancellation) => CallBucketAsync(
        bucket,
        "emptied",
        "s3:DeleteObjectVersion",
        s3 => s3.EmptyAsync(count => progress.Report(new(bucket.Name, "emptying", Detail: $"{count} versions deleted")), cancellation));

    private Task<T> CallBucketAsync<T>(GraphResource bucket, string pastVerb, string permission, Func<S3Bucket, Task<T>> call) =>
        AwsFailures.Explain(
        $"The bucket {bucket.Name} could not be {pastVerb}",
        permission,
        () => call(new(stack.Clients.S3(), bucket.Text("bucket") ?? bucket.Id!, Settings.AccountId)));

    /// <summary>
    /// Returns true if a name in <c>Destroy --delete-data</c>, such as <c>es-a1-data</c>, refers to something that is already deleted. Such
    /// a name is not refused as a typo, so the user can repeat the same Destroy command.
    /// </summary>
    private bool IsDeletedAlready(string name)
    {
        if (Graph.Resources.Any(resource => DestroyPlan.Means(name, resource))) return false;

        var saved = StackSlots.SavedOutputs(Graph);
        IEnumerable<SlotOutputs> previous = [.. saved?.Slots ?? [], .. saved?.KeptVolumes ?? []];
        var volumes = previous.Select(slot => slot.Name).Concat(Settings.Infra.Slots.Select(slot => slot.Name)).Select(DriftGuard.VolumeOf);
        return AreNamesChecked || name is SnapshotBucket or "key" or "github-provider" || volumes.Contains(name);
    }

    private static bool IsBucket(GraphResource resource) => resource.Type == AwsTypes.Bucket;

    private List<GraphResource> ResourcesWith(IEnumerable<string> urns) => [.. Graph.Resources.IntersectBy(urns, resource => resource.Urn)];
}
