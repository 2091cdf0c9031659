using System.Text.Json.Nodes;
using Quorum.Declarations.Simulation;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Declarations;

/// <summary>
/// Applies the changes from <c>cluster/</c> in this order: definitions, users, removals. Before creating a definition, it records that
/// Quorum manages the definition. Otherwise, if the run were killed, the next run would assume that somebody created the definition by
/// hand.
/// </summary>
internal sealed class Applier(ElasticsearchClient deploy, ElasticsearchClient superuser, DeclaredUsers users)
{
    private readonly List<string> _warnings = [];

    /// <summary>The removals that Elasticsearch refused. These definitions stay marked as managed, so the next run tries again.</summary>
    public List<Change> NotRemoved { get; } = [];

    /// <returns>Distinct warnings about refused removals, and about definitions that simulated nodes store but do not use.</returns>
    /// <exception cref="StageException">The cluster refused a change. The run's earlier changes were undone.</exception>
    public async Task<IEnumerable<string>> ApplyAsync(ChangeSet set, CancellationToken cancellation)
    {
        var changes = set.Changes.Where(change => change.Acts).ToList();
        var puts = changes.FindAll(change => change.Wanted is not null);
        await WriteReceiptsAsync(puts, PendingReceipt, cancellation);

        var steps = Steps.Of(changes).ToLookup(step => step[0].Wanted is null);
        await PutAllOrNoneAsync([.. steps[false]], set, puts, cancellation);
        await RemoveAsync(steps[true], cancellation);

        var applied = await ClusterContent.ReadAsync(deploy, [.. puts.Select(change => change.Wanted!)], cancellation);
        var done = changes.Except(NotRemoved).ToList();
        await WriteReceiptsAsync(done, change => FinalReceipt(change, applied), cancellation);
        return _warnings.Distinct();
    }

    /// <summary>
    /// Returns the record (receipt) that marks a definition as being changed. It keeps the hash of the last applied file, which shows that
    /// an earlier run applied the definition completely.
    /// </summary>
    private static Receipt PendingReceipt(Change change)
    {
        // An account always counts as created by Quorum, whether it came from a file or from a command.
        var isAccount = change.Id.Kind == Kind.User;
        var isCreated = change.Verb == Verb.Create || change.Receipt is { Made: true } || isAccount;
        return new(change.Id, isCreated, change.Receipt?.Declared ?? Receipt.Pending);
    }

    private static Receipt? FinalReceipt(Change change, ClusterContent? applied)
    {
        if (change.Wanted is null) return null;

        var stored = applied?.Stored.GetValueOrDefault(change.Id);
        return PendingReceipt(change) with { Declared = change.Wanted.Hash, Stored = stored?.Hash ?? Receipt.Pending };
    }

    private async Task PutAllOrNoneAsync(
        List<Change[]> steps, ChangeSet set, List<Change> pending, CancellationToken cancellation)
    {
        var refused = await PutOrUndoAsync(steps, cancellation);
        if (refused is not null && Steps.IsOfComponent(refused.Step) && Steps.Bridged(steps, set) is { } bridged)
            refused = await PutOrUndoAsync(bridged, cancellation);
        if (refused is null) return;

        await WriteReceiptsAsync(pending, change => change.Receipt, cancellation);
        throw new StageException(refused.Why, $"correct this, then {Advice.Again}; nothing in cluster/ was applied");
    }

    /// <returns>Null if all steps succeeded.</returns>
    private async Task<Refusal?> PutOrUndoAsync(List<Change[]> steps, CancellationToken cancellation)
    {
        var done = new Stack<Change[]>();
        foreach (var step in steps)
        {
            // A refused step can still leave changes to undo. Applying a user takes several requests, of which some may have succeeded. A
            // synonym set stays stored even if the indices then fail to load it.
            var why = await TryAsync(step, cancellation);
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
            var failure = await TryAsync([.. step.Select(Reversed)], cancellation);
            if (failure is not null) failures.Add(failure);
        }

        if (failures.Count == 0) return;

        string[] lines = [refusal, "Not all earlier changes could be undone.", .. failures];
        throw new StageException(string.Join(Environment.NewLine, lines), $"correct this, then {Advice.Again}");
    }

    private static Change Reversed(Change change) =>
        change.Id.Kind == Kind.User ? DeclaredUsers.Reversed(change) : change with { Wanted = change.Stored };

    /// <summary>
    /// Removes definitions that are no longer declared. All files are already applied, so a refused removal is only a warning, unless it is
    /// the removal of a user.
    /// </summary>
    private async Task RemoveAsync(IEnumerable<Change[]> steps, CancellationToken cancellation)
    {
        foreach (var step in steps)
        {
            var refusal = await TryAsync(step, cancellation);
            if (refusal is null) continue;

            // Fail the run, because a login that should have been removed must not keep working unnoticed.
            if (step[0].Id.Kind == Kind.User)
                throw new StageException(refusal, $"the files were applied; correct this, then {Advice.Again}");

            NotRemoved.AddRange(step);
            _warnings.Add($"{refusal}; the definition stays in the cluster, and the next Deploy tries again");
        }
    }

    /// <returns>Why the cluster refuses the step, or null if the step succeeded.</returns>
    private async Task<string?> TryAsync(Change[] step, CancellationToken cancellation)
    {
        try
        {
            if (step[0].Id.Kind == Kind.User) await users.ApplyAsync(step[0], cancellation);
            else await DefineAsync(step, cancellation);
            return null;
        }
        catch (ElasticsearchException error) when (!error.IsTemporary || NodeVerdict.IsParserCrash(error) || IsNotLoaded(step, error))
        {
            return DescribeRefusal(step, error);
        }
        catch (StageException refused) when (refused.InnerException is null)
        {
            // Only refusals are caught here. If AWS is unreachable, the exception has an inner exception and stops the run, and the next
            // run resumes at this step.
            return $"{refused.Message} → {refused.WayOut}";
        }
    }

    /// <summary>
    /// Returns whether some shards failed to load a synonym set. The set must then be reverted, or those shards could not restart.
    /// </summary>
    private static bool IsNotLoaded(Change[] step, ElasticsearchException error) =>
        step[0].Id.Kind == Kind.Synonyms && error.Type == ElasticsearchException.TypePartial;

    private async Task DefineAsync(Change[] step, CancellationToken cancellation)
    {
        var id = step[0].Id;
        var client = id.Kind.NeedsSuperuser ? superuser : deploy;
        var warnings = id.Kind == Kind.Setting
            ? await client.DefineAsync(id.Kind.Api, SettingsRequest(step), cancellation)
            : await client.DefineAsync(id.Path, step[0].Wanted?.Body.AsObject(), cancellation);
        _warnings.AddRange(warnings);
    }

    private static string DescribeRefusal(Change[] step, ElasticsearchException error)
    {
        var named = Array.Find(step, change => error.Reason.Contains(change.Id.Name, StringComparison.Ordinal));
        var blamed = named ?? step[0];

        var place = string.IsNullOrEmpty(blamed.Wanted?.Place) ? "" : $"{blamed.Wanted.Place}: ";
        var action = blamed.Wanted is null ? "to remove " : "";
        var cause = error.Cause is null ? "" : $": {error.Cause}";
        return $"{place}Elasticsearch refuses {action}{blamed.Id}: {error.Reason}{cause}";
    }

    private static JsonObject SettingsRequest(Change[] changes)
    {
        var settings = changes.Select(change => KeyValuePair.Create(change.Id.Name, change.Wanted?.Body.DeepClone()));
        return new() { ["persistent"] = new JsonObject(settings) };
    }

    /// <param name="receiptOf">Returns the record (receipt) that marks a definition as managed by Quorum, or null to delete it.</param>
    private Task WriteReceiptsAsync(
        List<Change> changes, Func<Change, Receipt?> receiptOf, CancellationToken cancellation)
    {
        if (changes.Count == 0) return Task.CompletedTask;

        var settings = changes.ToDictionary(change => Receipt.SettingOf(change.Id), change => receiptOf(change)?.Text);
        return deploy.PutSettingsAsync(settings, cancellation);
    }

    private sealed record Refusal(Change[] Step, string Why);
}
