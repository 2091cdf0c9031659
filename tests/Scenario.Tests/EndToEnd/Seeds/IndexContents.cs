using System.Globalization;
using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Seeds;

/// <summary>Everything that a client can read from one open index.</summary>
/// <param name="Definition">The index's aliases, mappings, settings and data stream.</param>
/// <param name="Shards">
/// The documents of each shard by id, with their version, routing and the searches that find them.
/// </param>
internal sealed record IndexContents(JsonObject Definition, IReadOnlyList<Dictionary<string, JsonObject>> Shards)
{
    /// <summary>
    /// The tolerance for vectors. Since Elasticsearch 9.2, reading and rewriting a vector can change the last digit of its 32-bit floats.
    /// </summary>
    private const double RoundingTolerance = 1e-6;

    /// <summary>Settings that Elasticsearch itself changes when it closes an index, or restores over a closed index.</summary>
    private static readonly string[] VolatileSettings = ["index.history.uuid", "index.verified_before_close"];

    public static async Task<JsonObject> DefinitionAsync(PlainClient client, string index)
    {
        var definition = (await client.GetAsync($"/{index}?flat_settings=true"))[index]!.AsObject();
        foreach (var setting in VolatileSettings) definition["settings"]!.AsObject().Remove(setting);
        return definition;
    }

    public static async Task<IndexContents> ReadAsync(PlainClient client, string index)
    {
        await client.SendAsync("POST", $"/{index}/_refresh");
        var definition = await DefinitionAsync(client, index);
        var count = int.Parse($"{definition["settings"]!["index.number_of_shards"]}", CultureInfo.InvariantCulture);

        var idsByField = new Dictionary<string, HashSet<string>>
        {
            [SeededIndex.ExcludedField] = await FindAsync(client, index, """{"match":{"secret":"kept"}}"""),
        };
        if (client.IsReal)
            idsByField[SeededIndex.VectorField] = await FindAsync(client, index, """{"exists":{"field":"vector"}}""");

        var shards = new List<Dictionary<string, JsonObject>>();
        for (var shard = 0; shard < count; shard++)
        {
            const string allDocumentsQuery = """{"size":2000,"version":true,"_source":{"exclude_vectors":false}}""";
            var found = await client.SendAsync("POST", $"/{index}/_search?preference=_shards:{shard}", allDocumentsQuery);
            shards.Add(Hits(found).ToDictionary(IdOf, hit => new JsonObject
            {
                ["version"] = hit["_version"]!.DeepClone(),
                ["routing"] = hit["_routing"]?.DeepClone(),
                ["source"] = hit["_source"]!.DeepClone(),
                ["found by"] = string.Join(' ', idsByField.Keys.Where(field => idsByField[field].Contains(IdOf(hit)))),
            }));
        }
        return new(definition, shards);
    }

    /// <returns>The path of the first difference with both values, or null if there is no difference.</returns>
    public static string? Difference(JsonNode? wanted, JsonNode? found, bool allowsRounding = false, string path = "")
    {
        if (wanted is JsonObject before && found is JsonObject after)
        {
            return before.Select(part => part.Key).Union(after.Select(part => part.Key))
                .Select(key => Difference(before[key], after[key], allowsRounding, $"{path}/{key}"))
                .FirstOrDefault(difference => difference is not null);
        }

        var isVector = path.EndsWith($"/source/{SeededIndex.VectorField}", StringComparison.Ordinal);
        if (JsonNode.DeepEquals(wanted, found) || (allowsRounding && isVector && AreNear(wanted, found))) return null;

        return $"{path} is {found?.ToJsonString() ?? "missing"}, and should be {wanted?.ToJsonString() ?? "absent"}";
    }

    /// <summary>Returns a shard's documents as one JSON object, excluding documents that were written during the restore.</summary>
    public JsonObject Content(int shard) => new(Shards[shard]
        .Where(document => !BusyClient.IsOwnId(document.Key))
        .Select(document => KeyValuePair.Create(document.Key, (JsonNode?)document.Value.DeepClone())));

    private static bool AreNear(JsonNode? wanted, JsonNode? found) =>
        wanted is JsonArray before
        && found is JsonArray after
        && before.Count == after.Count
        && before.Zip(after).All(pair => Math.Abs((double)pair.First! - (double)pair.Second!) <= RoundingTolerance);

    private static async Task<HashSet<string>> FindAsync(PlainClient client, string index, string query)
    {
        var found = await client.SendAsync(
            "POST", $"/{index}/_search", $$"""{"size":2000,"_source":false,"query":{{query}}}""");
        return [.. Hits(found).Select(IdOf)];
    }

    private static IEnumerable<JsonNode> Hits(JsonNode found)
    {
        var failed = (int)found["_shards"]!["failed"]!;
        GuaranteeViolatedException.Require(failed == 0, $"a search lacks shards: {found["_shards"]!.ToJsonString()}");
        return found["hits"]!["hits"]!.AsArray()!;
    }

    private static string IdOf(JsonNode hit) => $"{hit["_id"]}";
}
