using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Retentions;

namespace Quorum.Features.Declarations.Governing;

/// <param name="Set">The changes to make, including those to data streams.</param>
/// <param name="Withheld">The changes that wait for a consent.</param>
internal sealed record ReviewedChanges(ChangeSet Set, IReadOnlyList<Change> Withheld, ILookup<Ruling, GoverningChange> Governing);

/// <summary>
/// Applies <see cref="RetentionRule"/> to the changes of <c>cluster/</c>, against the live cluster. A plan, the start of a deployment, each
/// write and a restore all use it.
/// </summary>
internal sealed class RetentionReview(
    ElasticsearchClient client, IReadOnlyList<Definition> declared, Consent consent, CancellationToken cancellation)
{
    private readonly ExistingData _data = new(client, cancellation);

    /// <summary>Decides as a deployment does: only a name on the command line lets a governing change through.</summary>
    public Finding ByConsent(Finding finding) =>
        consent.AllowsThisRun(finding.Change.Name) ? finding with { Ruling = Ruling.Write } : finding;

    /// <summary>Returns the changes as they will be once each consent is given.</summary>
    public Task<ReviewedChanges> PreviewAsync(ChangeSet set) =>
        RunAsync(set, finding => finding.Change.IsHold ? ByConsent(finding) : finding with { Ruling = Ruling.Write });

    /// <param name="decide">Returns the finding with its final ruling.</param>
    public async Task<ReviewedChanges> RunAsync(ChangeSet set, Func<Finding, Finding> decide)
    {
        var skipped = new HashSet<Id>();
        var withheld = new List<Change>();
        var left = new List<Change>();
        var rulings = new List<(Ruling Ruling, GoverningChange Change)>();

        // Leaving a write out can make another one harmful, so the rest is judged again until all of it may be written.
        while (true)
        {
            var changes = set.Changes.Where(change => !skipped.Contains(change.Id)).ToList();
            var governing = new GoverningChanges(_data, set.Before, changes);
            var writes = (await governing.Streams.WritesAsync(declared)).FindAll(write => !skipped.Contains(write.Id));
            var findings = (await governing.FindAsync(writes)).Select(decide).ToLookup(finding => finding.Ruling);

            // Holds come first, because a change that only builds on a held value may be harmless beside it.
            var ruling = new[] { Ruling.Leave, Ruling.Withhold }.FirstOrDefault(findings.Contains, Ruling.Write);
            rulings.AddRange(findings[ruling].Select(finding => (ruling, finding.Change)));
            if (ruling == Ruling.Write)
            {
                var result = set with { Changes = [.. InSafeOrder(changes, writes), .. left] };
                return new(result, withheld, rulings.ToLookup(each => each.Ruling, each => each.Change));
            }

            var causes = findings[ruling].SelectMany(finding => finding.Causes).Select(cause => cause.Id).ToList();
            if (ruling == Ruling.Leave) left.AddRange(findings[ruling].Select(NoteOfHold));
            else withheld.AddRange(set.DeferredBy(causes).Except(withheld).Where(change => !skipped.Contains(change.Id)));
            skipped.UnionWith(causes.Concat(withheld.Select(change => change.Id)));
        }
    }

    /// <summary>A stream gets its own retention before the cluster's default falls, and loses it after the default has risen.</summary>
    private static IEnumerable<Change> InSafeOrder(List<Change> changes, List<Change> streamWrites)
    {
        var byOwnValue = streamWrites.ToLookup(write => JsonTree.Flatten(write.Wanted!.Body).Any(IsOwnValue));
        return byOwnValue[true].Concat(changes).Concat(byOwnValue[false]);

        static bool IsOwnValue(KeyValuePair<string, string> value) =>
            value.Key.EndsWith("data_retention", StringComparison.Ordinal)
            || value is { Key: "enabled" or "failure_store.lifecycle.enabled", Value: "false" };
    }

    private Change NoteOfHold(Finding finding)
    {
        var warning = finding.Change.HoldWarning(consent);
        return finding.Causes[0] with { Verb = Verb.Leave, Wanted = null, Note = null, Why = $"{warning} → {warning.Remedy}" };
    }
}
