using System.Globalization;
using System.Text.Json.Nodes;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.BadDays;

/// <summary>
/// An index that a day writes to, spoils, and reads back. It reads with plain requests, past the product's own
/// comparison, and keeps what it saw in the lab's folder.
/// </summary>
internal sealed class WatchedIndex(Lab lab, string name)
{
    /// <summary>The readings that a day takes: at the snapshot, and just before the loss.</summary>
    public const string Saved = "saved", Last = "last";

    /// <summary>Far above the 1 that a document gets when its version is dropped.</summary>
    public const int FirstVersion = 100;

    /// <param name="more">Further members of the request, each with a comma before it.</param>
    public async Task CreateAsync(int shards, int replicas = 0, string more = "")
    {
        var settings = $$"""{"number_of_shards":{{shards}},"number_of_replicas":{{replicas}}}""";
        await lab.SendAsync("PUT", $"/{name}", $$"""{"settings":{{settings}}{{more}}}""");
        await lab.SendAsync("GET", $"/_cluster/health/{name}?wait_for_status=green&timeout=60s");
    }

    /// <summary>Writes documents with an external version and a vector. Every fifth has a routing of its own.</summary>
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

    /// <summary>Adds, changes and deletes documents in every shard of the first 30.</summary>
    public async Task ChangeAsync()
    {
        await WriteAsync(31, 45);
        await WriteAsync(1, 10, FirstVersion + 1);
        foreach (var id in new[] { 11, 12, 13, 14, 16, 17 }) await lab.SendAsync("DELETE", $"/{name}/_doc/{id}");
    }

    public async Task NoteDocumentsAsync(string reading) => Keep(reading, await ReadAsync(name));

    /// <summary>Puts a document of shard 0 into a reading, as it is now.</summary>
    public async Task AmendAsync(string reading, string id)
    {
        var kept = Kept(reading);
        kept["0"]![id] = (await ReadAsync(name))["0"]![id]!.DeepClone();
        Keep(reading, kept);
    }

    /// <summary>Notes aliases, settings and mappings, and which shards go with the slot of shard 0.</summary>
    /// <returns>That slot.</returns>
    public async Task<string> NoteBeforeLossAsync()
    {
        var slot = await lab.SlotOfAsync(name);
        var copies = await lab.GetAsync($"/_cat/shards/{name}?format=json&h=shard,node");
        var lost = copies.AsArray().Where(copy => $"{copy!["node"]}" == slot);
        Keep("lost", new JsonArray([.. lost.Select(copy => copy!["shard"]!.DeepClone())]));
        Keep("definition", await DefinitionAsync());
        return slot;
    }

    public async Task RequireSameDefinitionAsync()
    {
        var today = await DefinitionAsync();
        Require(JsonNode.DeepEquals(today, Kept("definition")), $"{name} was {Kept("definition")}, and is {today}");
    }

    /// <param name="lostAs">The reading that the lost shards must have again; null when they must be empty.</param>
    public async Task RequireDocumentsAsync(string? lostAs = Saved)
    {
        var lost = Kept("lost").AsArray().Select(shard => $"{shard}").ToList();
        foreach (var (shard, found) in await ReadAsync(name))
        {
            var reading = lost.Contains(shard) ? lostAs : Last;
            RequireSame($"{name}[{shard}]", reading is null ? new JsonObject() : Kept(reading)[shard]!, found!);
        }
    }

    public async Task RequireCopyAsync(string copy) => RequireSame(copy, Kept(Saved), await ReadAsync(copy));

    /// <summary>Returns the ids that a reading has in shard 0.</summary>
    public List<string> IdsOfFirstShard(string reading) => [.. Kept(reading)["0"]!.AsObject().Select(each => each.Key)];

    private static void RequireSame(string what, JsonNode expected, JsonNode found)
    {
        var areSame = JsonNode.DeepEquals(Rounded(expected), Rounded(found));
        Require(areSame, $"{what} should have {expected.ToJsonString()}, and has {found.ToJsonString()}");
    }

    /// <summary>From 9.2 on, the last digit of a vector may change whenever it is read and written again.</summary>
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

    /// <returns>By shard and id: each document's version, routing and source.</returns>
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
            var byId = hits.Select(hit => KeyValuePair.Create($"{hit!["_id"]}", Essence(hit)));
            byShard[$"{shard}"] = new JsonObject(byId);
        }

        return byShard;
    }

    private static JsonNode? Essence(JsonNode hit) => new JsonObject
    {
        ["version"] = hit["_version"]?.DeepClone(),
        ["routing"] = hit["_routing"]?.DeepClone(),
        ["source"] = hit["_source"]?.DeepClone(),
    };

    private void Keep(string what, JsonNode value) => File.WriteAllText(FileOf(what), value.ToJsonString());

    private JsonNode Kept(string what) => JsonNode.Parse(File.ReadAllText(FileOf(what)))!;

    private string FileOf(string what) => lab.At($".nuke/temp/{name}.{what}.json");
}
