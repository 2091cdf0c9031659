using System.Text.Json.Nodes;
using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Scenarios.Features.Logins.Shippers;

/// <summary>Log indices without replicas, which shippers address by an index name, an alias or a data stream.</summary>
internal sealed class LogSeries(Lab lab, string name, Naming naming = Naming.DataStream)
{
    public const int LinesInAnIndex = 30;

    public string RestoreCommand => $"RestoreData --restore-indices {name}* --confirm {Lab.ClusterName}";

    /// <param name="shards">The number of shards. With a single shard, losing one volume loses the entire index.</param>
    /// <param name="templateJson">Further parts of the template.</param>
    /// <returns>The write index.</returns>
    public async Task<string> BeginAsync(int shards, string templateJson = "{}")
    {
        var parts = JsonNode.Parse(templateJson)!;
        var settings = parts["settings"] ??= new JsonObject();
        settings["number_of_shards"] = shards;
        settings["number_of_replicas"] = 0;
        var template = new JsonObject { ["index_patterns"] = $"{name}*", ["template"] = parts };
        if (naming == Naming.DataStream) template["data_stream"] = new JsonObject();
        await lab.SendAsync("PUT", $"/_index_template/{name}", template.ToJsonString());

        var alias = naming == Naming.RolledOver ? """{"is_write_index":true}""" : "{}";
        if (naming is Naming.MovedAlias or Naming.RolledOver)
            await lab.SendAsync("PUT", $"/{name}-000001", $$"""{"aliases":{"{{name}}":{{alias}} } }""");
        return await WriteAsync();
    }

    /// <returns>The new write index.</returns>
    public async Task<string> RollOverAsync()
    {
        await lab.SendAsync("POST", $"/{name}/_rollover");
        return await WriteAsync();
    }

    public async Task LoseAShardOfAsync(string index)
    {
        await lab.LoseVolumesAsync(await lab.PrimarySlotAsync(index));
        await lab.UntilShardsSettleAsync();
    }

    private async Task<string> WriteAsync()
    {
        var lines = Enumerable.Repeat("{\"create\":{}}\n{\"@timestamp\":\"2027-01-31\"}\n", LinesInAnIndex);
        var answer = await lab.SendAsync("POST", $"/{name}/_bulk?refresh=true", string.Concat(lines));
        return $"{JsonNode.Parse(answer)!["items"]![0]!["create"]!["_index"]}";
    }
}
