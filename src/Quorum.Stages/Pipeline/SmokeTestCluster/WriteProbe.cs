using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Operations.Roll.Proof;

namespace Quorum.Pipeline.SmokeTestCluster;

/// <summary>
/// Writes to an index of its own with a replica in another zone, deletes, reads every copy, searches, and finally removes the index.
/// </summary>
internal sealed class WriteProbe(ElasticsearchClient client, IClock clock)
{
    public const string IndexPrefix = "quorum-smoke-";
    private const int Documents = 20;

    /// <summary>One more document is deleted before the copies are read, so that one read checks the writes and the deletion.</summary>
    private const string DeletedId = "deleted";

    /// <summary>An older index belongs to a killed probe. A younger one may belong to a probe that still runs elsewhere.</summary>
    private static readonly TimeSpan Abandoned = TimeSpan.FromHours(1);

    private static readonly TimeSpan GreenWithin = TimeSpan.FromSeconds(30);

    internal const string Remedy =
        "check GET /_cluster/health/quorum-smoke-* and /_cluster/allocation/explain; if a copy lacks a document, check its node's disk";

    /// <summary>The cluster's nodes, so that the index can be placed among different versions.</summary>
    internal IReadOnlyList<NodeInfo> Nodes { get; init; } = [];

    /// <param name="zones">Zone by node name.</param>
    public async Task<Finding> RunAsync(IReadOnlyDictionary<string, string> zones, CancellationToken cancellation)
    {
        var index = string.Create(
            CultureInfo.InvariantCulture, $"{IndexPrefix}{clock.Now:yyyyMMddHHmmss}-{Guid.NewGuid().ToString("N")[..8]}");
        try
        {
            await Task.WhenAll(RemoveAbandonedAsync(cancellation), TestIndex.CreateAsync(client, index, Nodes, cancellation));
            return await ProbeAsync(index, zones, cancellation);
        }
        catch (ElasticsearchException e)
        {
            return Finding.Fail(e.Message);
        }
        finally
        {
            await RemoveAsync(index);
        }
    }

    private async Task<Finding> ProbeAsync(string index, IReadOnlyDictionary<string, string> zones, CancellationToken cancellation)
    {
        if (!await EveryCopy.GreenAsync(client, index, GreenWithin, clock, cancellation))
            return Finding.Fail($"{index} was not green within {GreenWithin.TotalSeconds:0} s");
        var written = Enumerable.Range(1, Documents)
            .ToDictionary(n => $"doc-{n}", n => new JsonObject { ["probe"] = index, ["n"] = n }.ToJsonString(), StringComparer.Ordinal);
        // What does not depend on an answer goes at once: through the bastion each turn takes a second or two.
        var placing = EveryCopy.CopiesAsync(client, index, cancellation);
        var (items, placed) = (await WriteAsync(index, new(written) { [DeletedId] = "{}" }, cancellation), await placing);
        foreach (var (id, refusal) in items)
            if (refusal is not null)
                return Finding.Fail($"write of {id} refused: {refusal}");
        if (items.Count != Documents + 1) return Finding.Fail($"Elasticsearch returned {items.Count} results for {Documents + 1} writes");

        await client.DeleteDocumentAsync(index, DeletedId, refresh: true, cancellation);
        var search = Task.WhenAll(placed.Select(copy => client.SearchAsync(index, "probe", index, Documents, copy.NodeId!, cancellation)));
        var (copies, found) = (await EveryCopy.ReadAsync(client, placed, [.. written.Keys, DeletedId], cancellation), await search);
        if (copies.Count < 2) return Finding.Fail($"only {copies.Count} of the test index's 2 shard copies started");
        var probedZones = copies.Select(copy => zones.GetValueOrDefault(copy.NodeName, "")).Distinct().ToList();
        if (probedZones.Count < 2) return Finding.Fail($"both copies are in zone {probedZones[0]}");
        foreach (var (copy, hits) in copies.Zip(found))
        {
            var wrong = written.Count(pair =>
                copy.Content.GetValueOrDefault(pair.Key) is not { } text
                || !JsonNode.DeepEquals(JsonNode.Parse(text), JsonNode.Parse(pair.Value)));
            if (wrong > 0) return Finding.Fail($"{wrong} of {Documents} documents are missing or different in the copy on {copy.NodeName}");
            if (copy.Content.ContainsKey(DeletedId)) return Finding.Fail($"a deleted document can still be read on {copy.NodeName}");
            if (hits != Documents) return Finding.Fail($"a search on {copy.NodeName} finds {hits} of {Documents} documents");
        }
        return Finding.Pass(
            $"{Documents} documents written, read and searched on {copies.Count} copies "
                + $"({string.Join(", ", copies.Select(copy => copy.NodeName))}); deleting a document also worked");
    }

    private async Task<IReadOnlyList<(string Id, string? Refusal)>> WriteAsync(
        string index, Dictionary<string, string> documents, CancellationToken cancellation)
    {
        try
        {
            return await client.BulkCreateAsync(index, documents, cancellation, refresh: true);
        }
        catch (ElasticsearchException lost) when (lost.Type == ElasticsearchException.TypeNoAnswer)
        {
            // Only this probe writes to the index, so a conflict means that the first request created the document.
            var items = await client.BulkCreateAsync(index, documents, cancellation);
            await client.RefreshAsync(index, cancellation);
            return [.. items.Select(item => IsConflict(item.Refusal) ? item with { Refusal = null } : item)];
        }

        static bool IsConflict(string? refusal) => refusal?.StartsWith("409 ", StringComparison.Ordinal) == true;
    }

    private async Task RemoveAbandonedAsync(CancellationToken cancellation)
    {
        foreach (var index in await client.IndexSettingsAsync(IndexPrefix, cancellation))
            if (long.TryParse(index["index.creation_date"], CultureInfo.InvariantCulture, out var made)
                && clock.Now - DateTimeOffset.FromUnixTimeMilliseconds(made) > Abandoned)
                await client.DeleteIndexAsync(index.Name, cancellation);
    }

    // Also runs after Ctrl+C, so that the probe leaves nothing behind.
    private async Task RemoveAsync(string index)
    {
        try
        {
            await client.DeleteIndexAsync(index, CancellationToken.None);
        }
        catch (ElasticsearchException)
        {
            // The verdict matters more than a failed clean-up. The next probe removes the index.
        }
    }
}
