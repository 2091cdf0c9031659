using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations.Simulation;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>
/// Applies the <c>cluster/</c> folder to Elasticsearch: first definitions such as templates and policies, then users, then removals. Each
/// new definition is marked as managed by Quorum before it is created. If the run is killed, the next run therefore does not mistake the
/// definition for one that was created by hand.
/// </summary>
internal sealed class Applier(ElasticsearchClient deployClient, ElasticsearchClient superuser, DeclaredUsers users)
{
    private readonly List<string> _warnings = [];

    /// <summary>The removals that Elasticsearch refused. These definitions stay marked as managed, so the next run tries again.</summary>
    public List<Change> NotRemoved { get; } = [];

    /// <returns>The warnings, without duplicates. For example, Elasticsearch refused to remove a template, or the nodes are simulated and
    /// will ignore a policy.</returns>
    /// <exception cref="StageException">The cluster refused a change. The run's earlier changes were undone.</exception>
    public async Task<IEnumerable<string>> ApplyAsync(ChangeSet changeSet, CancellationToken cancellation)
    {
        var changes = changeSet.Changes.Where(change => change.ChangesCluster).ToList();
        var puts = changes.FindAll(change => change.Wanted is not null);
        await WriteAppliedRecordsAsync(puts, PendingRecord, cancellation);

        var steps = Steps.Of(changes).ToLookup(step => step[0].Wanted is null);
        await PutAllOrNoneAsync([.. steps[false]], changeSet, puts, cancellation);
        await RemoveAsync(steps[true], cancellation);

        var applied = await ClusterContent.ReadAsync(deployClient, [.. puts.Select(change => change.Wanted!)], cancellation);
        var done = changes.Except(NotRemoved).ToList();
        await WriteAppliedRecordsAsync(done, change => FinalRecord(change, applied), cancellation);
        return _warnings.Distinct();
    }

    /// <summary>
    /// Returns the record to store in the cluster settings just before Quorum changes a definition, such as a template. The record marks
    /// the change as pending, so that the next run repeats the change if this run is interrupted.
    /// </summary>
    private static AppliedRecord PendingRecord(Change change)
    {
        // Record every user in users.yml as created by Quorum, even if the user existed before. Deleting the user from the file then
        // disables the login.
        var isAccount = change.Id.Kind == Kind.User;
        var isCreated = change.Verb == Verb.Create || change.LastApplied is { IsCreatedByQuorum: true } || isAccount;
        return new(change.Id, isCreated, change.LastApplied?.DeclaredHash ?? AppliedRecord.PendingHash);
    }

    private static AppliedRecord? FinalRecord(Change change, ClusterContent? applied)
    {
        if (change.Wanted is null) return null;

        var stored = applied?.Stored.GetValueOrDefault(change.Id);
        return PendingRecord(change) with { DeclaredHash = change.Wanted.Hash, StoredHash = stored?.Hash ?? AppliedRecord.PendingHash };
    }

    private async Task PutAllOrNoneAsync(
        List<Change[]> steps, ChangeSet changeSet, List<Change> pending, CancellationToken cancellation)
    {
        var refused = await PutOrUndoAsync(steps, cancellation);
        if (refused is not null && Steps.IsComponentStep(refused.Step) && Steps.ViaTemporaryTemplate(steps, changeSet) is { } retrySteps)
            refused = await PutOrUndoAsync(retrySteps, cancellation);
        if (refused is null) return;

        await WriteAppliedRecordsAsync(pending, change => change.LastApplied, cancellation);
        throw new StageException(refused.Why, $"correct this, then {Advice.Rerun}; nothing in cluster/ was applied");
    }

    /// <returns>Null if all steps succeeded.</returns>
    private async Task<Refusal?> PutOrUndoAsync(List<Change[]> steps, CancellationToken cancellation)
    {
        var done = new Stack<Change[]>();
        foreach (var step in steps)
        {
            // A refused step can still leave changes to undo. Applying a user takes several requests, of which some may have succeeded. A
            // synonym set stays stored even if the indices then fail to load it.
            var why = await TryApplyAsync(step, cancellation);
            if (why is null || step[0].Id.Kind == Kind.User || step[0].Id.Kind == Kind.Synonyms) done.Push(step);
            if (why is null) continue;

            await UndoAsync(done, why, cancellation);
            return new(step, why);
        }

        return null;
    }

    private async Task UndoAsync(Stack<Change[]> done, string refusal, CancellationToken cancellation)
    {
        var failures = new List<string>();
        foreach (var step in done)
        {
            var failure = await TryApplyAsync([.. step.Select(InverseOf)], cancellation);
            if (failure is not null) failures.Add(failure);
        }

        if (failures.Count == 0) return;

        string[] lines = [refusal, "Quorum then tried to undo the definition changes of this run, but some remain:", .. failures];
        throw new StageException(string.Join(Environment.NewLine, lines), $"correct the first error above, then {Advice.Rerun}");
    }

    private static Change InverseOf(Change change) =>
        change.Id.Kind == Kind.User ? DeclaredUsers.InverseOf(change) : change with { Wanted = change.Stored };

    /// <summary>
    /// Removes the definitions that are no longer in <c>cluster/</c>. If Elasticsearch refuses to remove a user, the run fails. Any other
    /// refusal is only a warning, because everything that the folder declares has already been applied.
    /// </summary>
    private async Task RemoveAsync(IEnumerable<Change[]> steps, CancellationToken cancellation)
    {
        foreach (var step in steps)
        {
            var refusal = await TryApplyAsync(step, cancellation);
            if (refusal is null) continue;

            // Fail the run, because a login that should have been removed must not keep working unnoticed.
            if (step[0].Id.Kind == Kind.User)
                throw new StageException(
                    refusal, $"fix the cause, then {Advice.Rerun}; the new and changed definitions in cluster/ are already applied");

            NotRemoved.AddRange(step);
            _warnings.Add($"{refusal}; the definition stays in the cluster, and the next Deploy tries again");
        }
    }

    /// <returns>Why the cluster refuses the step, or null if the step succeeded.</returns>
    private async Task<string?> TryApplyAsync(Change[] step, CancellationToken cancellation)
    {
        try
        {
            if (step[0].Id.Kind == Kind.User) await users.ApplyAsync(step[0], cancellation);
            else await PutOrDeleteAsync(step, cancellation);
            return null;
        }
        catch (ElasticsearchException error)
            when (!error.IsTemporary || NodeErrors.IsParserCrash(error) || IsSynonymLoadFailure(step, error))
        {
            return DescribeRefusal(step, error);
        }
        catch (StageException refused) when (refused.InnerException is null)
        {
            // One of Quorum's own checks refused the change. A StageException that wraps another error, such as an AWS outage, is not
            // caught here: it stops the run, and the next run resumes at this step.
            return $"{refused.Message} → {refused.Remedy}";
        }
    }

    /// <summary>
    /// Returns whether some shards failed to load a synonym set. The set must then be reverted, or those shards could not restart.
    /// </summary>
    private static bool IsSynonymLoadFailure(Change[] step, ElasticsearchException error) =>
        step[0].Id.Kind == Kind.Synonyms && error.Type == ElasticsearchException.TypePartial;

    private async Task PutOrDeleteAsync(Change[] step, CancellationToken cancellation)
    {
        var id = step[0].Id;
        var client = id.Kind.NeedsSuperuser ? superuser : deployClient;
        var warnings = id.Kind == Kind.Setting
            ? await client.PutOrDeleteDefinitionAsync(id.Kind.Api, SettingsRequest(step), cancellation)
            : await client.PutOrDeleteDefinitionAsync(id.Path, step[0].Wanted?.Body.AsObject(), cancellation);
        _warnings.AddRange(warnings);
    }

    private static string DescribeRefusal(Change[] step, ElasticsearchException error)
    {
        var mentionedChange = Array.Find(step, change => error.Reason.Contains(change.Id.Name, StringComparison.Ordinal));
        var failedChange = mentionedChange ?? step[0];

        var location = string.IsNullOrEmpty(failedChange.Wanted?.Location) ? "" : $"{failedChange.Wanted.Location}: ";
        var action = failedChange.Wanted is null ? "to remove " : "";
        var cause = error.Cause is null ? "" : $": {error.Cause}";
        return $"{location}Elasticsearch refuses {action}{failedChange.Id}: {error.Reason}{cause}";
    }

    private static JsonObject SettingsRequest(Change[] changes)
    {
        var settings = changes.Select(change => KeyValuePair.Create(change.Id.Name, change.Wanted?.Body.DeepClone()));
        return new() { ["persistent"] = new JsonObject(settings) };
    }

    /// <summary>Updates the markers, stored as cluster settings, that show which definitions Quorum manages.</summary>
    /// <param name="appliedRecordOf">Returns the new marker for a changed definition, or null to delete the marker.</param>
    private Task WriteAppliedRecordsAsync(
        List<Change> changes, Func<Change, AppliedRecord?> appliedRecordOf, CancellationToken cancellation)
    {
        var settings = changes.Where(change => !change.Id.Kind.IsOfAStream)
            .ToDictionary(change => AppliedRecord.SettingOf(change.Id), change => appliedRecordOf(change)?.Text);
        return settings.Count == 0 ? Task.CompletedTask : deployClient.PutSettingsAsync(settings, cancellation);
    }

    private sealed record Refusal(Change[] Step, string Why);
}
