using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>
/// Carries out changes: definitions, then users, then removals. It writes the receipts first, so that a killed run
/// leaves nothing that looks hand-made.
/// </summary>
internal sealed class Applier(ElasticsearchClient deploy, ElasticsearchClient superuser, DeclaredUsers users)
{
    private readonly List<string> _warnings = [];

    /// <returns>The distinct warnings of simulated nodes about features that they only store.</returns>
    /// <exception cref="StageException">The cluster refused a change.</exception>
    public async Task<IEnumerable<string>> ApplyAsync(ChangeSet set, CancellationToken cancellation)
    {
        var changes = set.Changes.Where(change => change.Acts).ToList();
        var puts = changes.FindAll(change => change.Wanted is not null);
        await WriteReceiptsAsync(puts, PendingReceipt, cancellation);

        var steps = StepsOf(changes);
        await ApplyAllOrNoneAsync(steps.Where(CanBeUndone), puts, cancellation);
        await ApplyOneByOneAsync(steps.Where(step => !CanBeUndone(step)), cancellation);

        var applied = await ClusterContent.ReadAsync(deploy, [.. puts.Select(change => change.Wanted!)], cancellation);
        await WriteReceiptsAsync(changes, change => FinalReceipt(change, applied), cancellation);
        return _warnings.Distinct();
    }

    /// <summary>
    /// Gives each change its own step. Settings share one step, because Elasticsearch checks them against each other.
    /// </summary>
    private static List<Change[]> StepsOf(List<Change> changes) => changes
        .Where(change => change.Verb != Verb.Release)
        .GroupBy(change => change.Id.Kind == Kind.Setting ? null : change.Id)
        .Select(step => step.ToArray())
        .ToList();

    private static bool CanBeUndone(Change[] step) => step[0].Wanted is not null && step[0].Id.Kind != Kind.User;

    private static Receipt PendingReceipt(Change change)
    {
        // Quorum made every account, whether a file or a command asked for it.
        var isAccount = change.Id.Kind == Kind.User;
        return new(change.Id, Made: change.Verb == Verb.Create || change.Receipt is { Made: true } || isAccount);
    }

    private static Receipt? FinalReceipt(Change change, ClusterContent? applied)
    {
        if (change.Wanted is null) return null;

        var stored = applied?.Stored.GetValueOrDefault(change.Id);
        return PendingReceipt(change) with { Declared = change.Wanted.Hash, Stored = stored?.Hash ?? Receipt.Pending };
    }

    private async Task ApplyAllOrNoneAsync(
        IEnumerable<Change[]> steps, List<Change> pending, CancellationToken cancellation)
    {
        var done = new Stack<Change[]>();
        foreach (var step in steps)
        {
            var refusal = await TryAsync(step, cancellation);
            if (refusal is not null)
            {
                await UndoAsync(done, refusal, cancellation);
                await WriteReceiptsAsync(pending, change => change.Receipt, cancellation);
                throw new StageException(
                    refusal, "correct cluster/ and run again; what this run had applied of it was undone");
            }

            done.Push(step);
        }
    }

    private async Task UndoAsync(Stack<Change[]> done, string refusal, CancellationToken cancellation)
    {
        foreach (var step in done)
        {
            Change[] reversed = [.. step.Select(change => change with { Wanted = change.Stored })];
            var undoRefusal = await TryAsync(reversed, cancellation);
            if (undoRefusal is null) continue;

            throw new StageException(
                $"{refusal}{Environment.NewLine}Not all earlier changes could be undone. {undoRefusal}",
                "correct cluster/ and run again");
        }
    }

    private async Task ApplyOneByOneAsync(IEnumerable<Change[]> steps, CancellationToken cancellation)
    {
        foreach (var step in steps)
        {
            var refusal = await TryAsync(step, cancellation);
            if (refusal is null) continue;

            throw new StageException(refusal, $"the changes before it were applied; correct this, then {Advice.Again}");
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
        catch (ElasticsearchException error) when (!error.IsTemporary)
        {
            return DescribeRefusal(step, error);
        }
    }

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

    /// <param name="receiptOf">Returns a change's receipt, or null to delete the receipt.</param>
    private Task WriteReceiptsAsync(
        List<Change> changes, Func<Change, Receipt?> receiptOf, CancellationToken cancellation)
    {
        if (changes.Count == 0) return Task.CompletedTask;

        var settings = changes.ToDictionary(change => Receipt.SettingOf(change.Id), change => receiptOf(change)?.Text);
        return deploy.PutSettingsAsync(settings, cancellation);
    }
}
