using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Moving;

/// <summary>
/// Updates the copied indices with the settings and mappings that changed on the old cluster after the snapshot. Indices that need the same
/// setting are updated in one request.
/// </summary>
internal sealed class DefinitionSync(ElasticsearchClient client, RestoreWatch watch, Action<string> warn, CancellationToken cancellation)
{
    /// <param name="unknownSettings">The settings that the nodes do not know.</param>
    /// <returns>The copied indices whose settings were out of date.</returns>
    public async Task<List<string>> SyncSettingsAsync(IReadOnlyList<DefinitionDiff> diffs, IReadOnlySet<string> unknownSettings)
    {
        var changes = diffs.SelectMany(diff => diff.Settings, (diff, setting) => new Change(diff.Copy.Name, setting.Key, setting.Value))
            .Where(change => !unknownSettings.Contains(change.Setting))
            .ToList();

        var staticChanges = new List<Change>();
        foreach (var batch in changes.GroupBy(change => (change.Setting, change.Value?.ToJsonString())))
        {
            var refusal = await RefusalOfAsync(PutAsync([.. batch]));
            if (refusal?.Contains("non dynamic", StringComparison.Ordinal) == true) staticChanges.AddRange(batch);
            else WarnIfRefused(refusal, [.. batch]);
        }

        var byIndex = staticChanges.GroupBy(change => change.Index, (_, ofOneIndex) => ofOneIndex.ToList()).ToList();
        var staticRefusals = await Concurrently.SelectAsync(byIndex, PutWhileClosedAsync, cancellation);
        foreach (var (refusal, indexChanges) in staticRefusals.Zip(byIndex)) WarnIfRefused(refusal, indexChanges);

        if (staticChanges.Count > 0) await watch.PrimariesAsync(IndicesOf(staticChanges), cancellation);
        return [.. IndicesOf(changes)];
    }

    /// <returns>A problem for each copied index whose mappings could not be updated to match the old cluster.</returns>
    public async Task<List<Obstacle>> SyncMappingsAsync(IEnumerable<DefinitionDiff> diffs)
    {
        var refused = await Concurrently.SelectAsync(diffs.Where(diff => diff.MappingsDiffer), PutMappingsAsync, cancellation);
        return [.. refused.OfType<Obstacle>()];
    }

    private async Task<Obstacle?> PutMappingsAsync(DefinitionDiff diff)
    {
        if (await RefusalOfAsync(client.PutMappingsAsync(diff.Copy.Name, diff.MappingsUpdate(), cancellation)) is not { } refusal)
            return null;

        return new(
            diff.Copy.Name,
            $"its mappings have changed on the old cluster since the snapshot, "
                + $"and this cluster cannot apply the change without a newer snapshot: {refusal}",
            MoveVerification.NewSnapshotRemedy);
    }

    /// <returns>Null unless Elasticsearch has refused the changes, which all belong to one index.</returns>
    private async Task<string?> PutWhileClosedAsync(List<Change> changes)
    {
        await client.CloseIndexAsync(changes[0].Index, cancellation);
        var refusal = await RefusalOfAsync(PutAsync(changes));
        await client.OpenIndexAsync(changes[0].Index, cancellation);
        return refusal;
    }

    private Task PutAsync(List<Change> changes)
    {
        var settings = new JsonObject();
        foreach (var change in changes) settings[change.Setting] = change.Value?.DeepClone();
        return client.ChangeSettingsOfAsync(IndicesOf(changes), settings, cancellation);
    }

    private void WarnIfRefused(string? refusal, List<Change> changes)
    {
        if (refusal is null) return;

        var settings = Words.ShortList(changes.Select(change => change.Setting));
        warn($"the old cluster's value of {settings} could not be applied to {Words.ShortList(IndicesOf(changes))}: {refusal}");
    }

    private static IEnumerable<string> IndicesOf(List<Change> changes) => changes.Select(change => change.Index).Distinct();

    /// <returns>Null when the request has succeeded.</returns>
    private static async Task<string?> RefusalOfAsync(Task request)
    {
        try
        {
            await request;
            return null;
        }
        catch (ElasticsearchException e) when (e.Status == HttpStatusCode.BadRequest)
        {
            return e.Cause ?? e.Reason;
        }
    }

    private sealed record Change(string Index, string Setting, JsonNode? Value);
}
