using System.Globalization;
using System.Text.Json.Nodes;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>
/// An index that a scenario writes to, damages and reads back. The class uses plain requests, so that it does not depend on Quorum's own
/// comparison. It saves the documents that it reads in the lab's folder.
/// </summary>
internal sealed class WatchedIndex(Lab lab, string name)
{
    /// <summary>The names of the two recorded states of the index: at the time of the snapshot, and just before the loss.</summary>
    public const string AtSnapshot = "saved", BeforeLoss = "last";

    /// <summary>The documents' initial version. It is far above 1, so that a repair that resets versions to 1 is detected.</summary>
    public const int FirstVersion = 100;

    /// <param name="extraJson">Additional JSON members for the request body, each preceded by a comma.</param>
    public async Task CreateAsync(int shards, int replicas = 0, string extraJson = "")
    {
        var settings = $$"""{"number_of_shards":{{shards}},"number_of_replicas":{{replicas}}}""";
        await lab.SendAsync("PUT", $"/{name}", $$"""{"settings":{{settings}}{{extraJson}}}""");
        await lab.SendAsync("GET", $"/_cluster/health/{name}?wait_for_status=green&timeout=60s");
    }

    /// <summary>Writes documents with an external version and a vector. Every fifth document has custom routing.</summary>
    public async Task WriteAsync(int from, int to, int version = FirstVersion)
    {
        for (var id = from; id <= to; id++)
        {
            var routing = id % 5 == 0 ? "&routing=shelf" : "";
            var vector = string.Create(CultureInfo.InvariantCulture, $"[{id}.25,0.5,{version}.0]");
            var source = $$"""{"title":"note {{id}} of {{version}}","tag":"kept","vector":{{vector}}}""";
            await lab.SendAsync("PUT", $"/{name}/_doc/{id}?version={version}&version_type=external{routing}", source);
        }
    }

    /// <summary>Adds, updates and deletes documents in every shard. Assumes that documents 1 to 30 exist.</summary>
    public async Task ChangeDocumentsAsync()
    {
        await WriteAsync(31, 45);
        await WriteAsync(1, 10, FirstVersion + 1);
        foreach (var id in new[] { 11, 12, 13, 14, 16, 17 }) await lab.SendAsync("DELETE", $"/{name}/_doc/{id}");
    }

    public async Task RecordDocumentsAsync(string stateName) => WriteRecorded(stateName, await ReadAsync(name));

    /// <summary>Updates a recorded state with the current content of one document in shard 0.</summary>
    public async Task UpdateRecordedAsync(string stateName, string id)
    {
        var recorded = ReadRecorded(stateName);
        recorded["0"]![id] = (await ReadAsync(name))["0"]![id]!.DeepClone();
        WriteRecorded(stateName, recorded);
    }

    /// <summary>Records the aliases, settings and mappings, and which shards are on the same slot as shard 0.</summary>
    /// <returns>The name of the slot that holds shard 0.</returns>
    public async Task<string> RecordBeforeLossAsync()
    {
        var slot = await lab.PrimarySlotAsync(name);
        var copies = await lab.GetAsync($"/_cat/shards/{name}?format=json&h=shard,node");
        var lost = copies.AsArray().Where(copy => $"{copy!["node"]}" == slot);
        WriteRecorded("lost", new JsonArray([.. lost.Select(copy => copy!["shard"]!.DeepClone())]));
        WriteRecorded("definition", await DefinitionAsync());
        return slot;
    }

    public async Task RequireSameDefinitionAsync()
    {
        var current = await DefinitionAsync();
        Require(JsonNode.DeepEquals(current, ReadRecorded("definition")), $"{name} was {ReadRecorded("definition")}, and is {current}");
    }

    /// <param name="lostShardState">The recorded state that the lost shards must match, or null if they must be empty.</param>
    public async Task RequireDocumentsAsync(string? lostShardState = AtSnapshot)
    {
        var lost = ReadRecorded("lost").AsArray().Select(shard => $"{shard}").ToList();
        foreach (var (shard, found) in await ReadAsync(name))
        {
            var stateName = lost.Contains(shard) ? lostShardState : BeforeLoss;
            RequireSame($"{name}[{shard}]", stateName is null ? new JsonObject() : ReadRecorded(stateName)[shard]!, found!);
        }
    }

    public async Task RequireCopyAsync(string copy) => RequireSame(copy, ReadRecorded(AtSnapshot), await ReadAsync(copy));

    /// <summary>Returns the ids of the documents in shard 0 of a recorded state.</summary>
    public List<string> IdsOfFirstShard(string stateName) => [.. ReadRecorded(stateName)["0"]!.AsObject().Select(each => each.Key)];

    private static void RequireSame(string label, JsonNode expected, JsonNode found)
    {
        var areSame = JsonNode.DeepEquals(Rounded(expected), Rounded(found));
        Require(areSame, $"{label} should have {expected.ToJsonString()}, and has {found.ToJsonString()}");
    }

    /// <summary>
    /// Rounds vectors, because Elasticsearch 9.2 and later may change the last digit when a vector is read and written again.
    /// </summary>
    private static JsonNode? Rounded(JsonNode? node) => node switch
    {
        JsonObject members =>
            new JsonObject(members.Select(each => KeyValuePair.Create(each.Key, Rounded(each.Value)))),
        JsonArray numbers => new JsonArray([.. numbers.Select(number => (JsonNode)Math.Round((double)number!, 3))]),
        _ => node?.DeepClone(),
    };

    private async Task<JsonNode> DefinitionAsync()
    {
        var definition = (await lab.GetAsync($"/{name}?flat_settings=true"))[name]!;
        definition["settings"]!.AsObject().Remove("index.history.uuid");
        return definition;
    }

    /// <returns>Each document's version, routing and source, keyed by shard and id.</returns>
    private async Task<JsonObject> ReadAsync(string index)
    {
        var isVersion9 = $"{(await lab.GetAsync("/"))["version"]!["number"]}".StartsWith('9');
        var vectors = isVersion9 ? ""","_source":{"exclude_vectors":false}""" : "";
        var search = $$"""{"size":1000,"version":true{{vectors}}}""";
        var settings = (await lab.GetAsync($"/{index}?flat_settings=true"))[index]!["settings"]!;
        var shards = int.Parse($"{settings["index.number_of_shards"]}", CultureInfo.InvariantCulture);

        await lab.SendAsync("POST", $"/{index}/_refresh");
        var byShard = new JsonObject();
        for (var shard = 0; shard < shards; shard++)
        {
            var answer = await lab.SendAsync("POST", $"/{index}/_search?preference=_shards:{shard}", search);
            var hits = JsonNode.Parse(answer)!["hits"]!["hits"]!.AsArray();
            var byId = hits.Select(hit => KeyValuePair.Create($"{hit!["_id"]}", ComparableFields(hit)));
            byShard[$"{shard}"] = new JsonObject(byId);
        }

        return byShard;
    }

    private static JsonNode? ComparableFields(JsonNode hit) => new JsonObject
    {
        ["version"] = hit["_version"]?.DeepClone(),
        ["routing"] = hit["_routing"]?.DeepClone(),
        ["source"] = hit["_source"]?.DeepClone(),
    };

    private void WriteRecorded(string label, JsonNode value) => File.WriteAllText(FileOf(label), value.ToJsonString());

    private JsonNode ReadRecorded(string label) => JsonNode.Parse(File.ReadAllText(FileOf(label)))!;

    private string FileOf(string label) => lab.PathOf($".nuke/temp/{name}.{label}.json");
}
