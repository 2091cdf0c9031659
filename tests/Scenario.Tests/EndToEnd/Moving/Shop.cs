using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Scenarios.EndToEnd.Seeds;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Moving;

/// <summary>An application that adds, changes and deletes products, and remembers every acknowledged write.</summary>
internal sealed class Shop(PlainClient oldCluster)
{
    public const string Index = "shop-v1", Alias = "shop";

    private const int BatchSize = 5000, WordsPerTitle = 3, WordsPerText = 60, DeletedVersion = 0;
    private const int ChangesPerTick = 10;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);

    private static readonly string[] Vocabulary =
        [.. Enumerable.Range(0, 20_000).Select(seed => new Random(seed).GetString("abcdefghijklmnopqrstuvwxyz", 4 + (seed % 7)))];

    /// <summary>The version of each product, by its id.</summary>
    private readonly List<int> _versions = [];
    private readonly Random _random = new(59);

    public int WritesSinceFill { get; private set; }

    public async Task FillAsync(int documents)
    {
        await oldCluster.SendAsync("PUT", $"/{Index}", """
            {
              "settings": { "number_of_shards": 3 },
              "aliases": { "shop": { "is_write_index": true } },
              "mappings": { "properties": { "title": { "type": "text" }, "text": { "type": "text", "index": false } } }
            }
            """);
        foreach (var batch in Enumerable.Range(0, documents).Chunk(BatchSize)) await SendAsync(batch.Select(_ => Add()));
    }

    public async Task WriteUntilAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var writes = Enumerable.Range(0, ChangesPerTick).SelectMany(_ => new[] { Add(), Put(RandomProductId()), Delete() }).ToList();
            await SendAsync(writes);
            WritesSinceFill += writes.Count;
            await Task.Delay(TickInterval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Updates one product without changing the document count.</summary>
    public Task ChangeOneAsync() => SendAsync([Put(RandomProductId())]);

    /// <summary>Reads every document through the alias, and compares its id, version and source with what was written.</summary>
    /// <returns>The number of documents.</returns>
    public async Task<int> CompareAsync(PlainClient cluster)
    {
        var seen = new HashSet<int>();
        var firstQuery = $$"""{"size":{{BatchSize}},"sort":["_doc"],"version":true}""";
        var page = await cluster.SendAsync("POST", $"/{Alias}/_search?scroll=5m", firstQuery);
        while (page["hits"]!["hits"]!.AsArray() is { Count: > 0 } hits)
        {
            foreach (var hit in hits)
            {
                var id = int.Parse($"{hit!["_id"]}", CultureInfo.InvariantCulture);
                var isSame = (int)hit["_version"]! == _versions[id] && hit["_source"]!.ToJsonString() == SourceOf(id);
                Require(isSame && seen.Add(id), $"product {id} is not as it was written");
            }

            var scrollRequest = new JsonObject { ["scroll"] = "5m", ["scroll_id"] = $"{page["_scroll_id"]}" };
            page = await cluster.SendAsync("POST", "/_search/scroll", scrollRequest);
        }

        var expected = _versions.Count(version => version != DeletedVersion);
        Require(seen.Count == expected, $"{seen.Count} of {expected} products are there");
        return seen.Count;
    }

    private string Add()
    {
        _versions.Add(0);
        return Put(_versions.Count - 1);
    }

    private string Put(int id)
    {
        _versions[id]++;
        return $$$"""{"index":{"_id":"{{{id}}}"}}""" + $"\n{SourceOf(id)}\n";
    }

    private string Delete()
    {
        var id = RandomProductId();
        _versions[id] = DeletedVersion;
        return $$$"""{"delete":{"_id":"{{{id}}}"}}""" + "\n";
    }

    private int RandomProductId()
    {
        while (true)
        {
            var id = _random.Next(_versions.Count);
            if (_versions[id] != DeletedVersion) return id;
        }
    }

    private string SourceOf(int id)
    {
        var random = new Random((id * 101) + _versions[id]);
        var text = string.Join(' ', random.GetItems(Vocabulary, WordsPerText));
        var title = string.Join(' ', random.GetItems(Vocabulary, WordsPerTitle));
        return $$"""{"price":{{random.Next(100_000)}},"title":"{{title}}","text":"{{text}}"}""";
    }

    private async Task SendAsync(IEnumerable<string> writes)
    {
        var answer = await oldCluster.SendAsync("POST", $"/{Alias}/_bulk?filter_path=errors", string.Concat(writes));
        Require(!(bool)answer["errors"]!, "the old cluster refused a write");
    }
}
