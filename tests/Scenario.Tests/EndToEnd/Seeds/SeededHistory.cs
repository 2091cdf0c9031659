using System.Text;
using System.Text.Json.Nodes;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Seeds;

/// <summary>
/// Runs a seed's generated writes and snapshots, up to the loss of a volume. Records the indices' content at each snapshot and just before
/// the loss.
/// </summary>
/// <param name="lostSlot">The slot whose volume is lost.</param>
internal sealed class SeededHistory(Lab lab, PlainClient client, int seed, string lostSlot)
{
    private const int IdsPerRound = 24;

    private readonly Random _random = new(seed);
    private int _round;

    /// <summary>Text that appears in the name of every index of this seed.</summary>
    public string NameMarker => $"seed{seed}-";

    public List<SeededIndex> Indices { get; private set; } = [];

    /// <summary>The recoverable content of each concrete index, from its newest snapshot or from its stale replica.</summary>
    public Dictionary<string, IndexContents> RecoverableContents { get; } = [];

    /// <summary>The content of each concrete index just before the volume was lost.</summary>
    public Dictionary<string, IndexContents> ContentsBeforeLoss { get; } = [];

    public HashSet<string> ClosedIndices { get; } = [];

    public SeededIndex OwnerOf(string index) =>
        Indices.Single(each => index.Contains(each.Name, StringComparison.Ordinal));

    public async Task SimulateAsync()
    {
        Indices = SeededIndex.Of(seed, _random);
        var initialIndices = Indices.FindAll(index => !index.IsNewerThanSnapshot);
        await CreateAsync(initialIndices);
        await RecordAsync(RecoverableContents, initialIndices);
        await lab.MustAsync("Snapshot");

        await WriteAsync(initialIndices);
        foreach (var index in initialIndices) await RollOverOrMoveAliasAsync(index);
        await WriteAsync(initialIndices);
        await TakeHourlySnapshotsAsync(initialIndices.FindAll(index => index.HasHourlySnapshot));

        await CreateAsync(Indices.FindAll(index => index.IsNewerThanSnapshot));
        await WriteAsync(initialIndices);
        await ChangeDefinitionsAsync();
        await LoseVolumeAsync();
    }

    /// <summary>
    /// Deletes the seed's indices. The test nodes cannot delete data streams, so each stream is left empty and with a replica.
    /// </summary>
    public async Task ClearAsync()
    {
        var kept = new List<string>();
        foreach (var stream in Indices.Where(index => index.Naming == Naming.DataStream))
        {
            await PutTemplateAsync(stream, new() { ["settings"] = new JsonObject { ["number_of_replicas"] = 1 } });
            var (isRolledOver, text) = await client.TrySendAsync("POST", $"/{stream.Name}/_rollover", null);
            if (isRolledOver) kept.Add($"{JsonNode.Parse(text)!["new_index"]}");
        }

        foreach (var index in (await client.IndexStatesAsync(NameMarker)).Keys.Except(kept))
            await client.SendAsync("DELETE", $"/{index}");
    }

    private async Task CreateAsync(List<SeededIndex> indices)
    {
        foreach (var index in indices)
        {
            var definition = index.Definition(lostSlot);
            var alias = index.Naming == Naming.RolledOver ? new JsonObject { ["is_write_index"] = true } : [];
            if (index.Naming is Naming.MovedAlias or Naming.RolledOver)
                definition["aliases"] =
                    new JsonObject { [index.Name] = alias, [$"{index.Name}-all"] = new JsonObject() };

            if (index.Naming == Naming.DataStream) await PutTemplateAsync(index, definition);
            else await client.SendAsync("PUT", $"/{index.FirstIndexName}", definition);
        }

        await WriteAsync(indices);
        foreach (var index in indices)
        {
            var unpinSettings =
                new JsonObject { ["routing.allocation.require._name"] = null, ["number_of_replicas"] = index.Replicas };
            await client.SendAsync("PUT", $"/{index.Name}/_settings", unpinSettings);
        }

        await client.UntilGreenAsync();
    }

    private Task<JsonNode> PutTemplateAsync(SeededIndex stream, JsonObject definition) =>
        client.SendAsync("PUT", $"/_index_template/{stream.Name}", new JsonObject
        {
            ["index_patterns"] = new JsonArray(stream.Name),
            ["data_stream"] = new JsonObject(),
            ["template"] = definition,
        });

    /// <summary>Adds, updates and deletes documents. A data stream only gets new documents.</summary>
    private async Task WriteAsync(List<SeededIndex> indices)
    {
        _round++;
        var lines = new StringBuilder();
        foreach (var index in indices)
        {
            var isStream = index.Naming == Naming.DataStream;
            var firstNew = (_round - 1) * IdsPerRound;
            for (var id = isStream ? firstNew : 0; id < firstNew + IdsPerRound; id++)
            {
                var action = id < firstNew ? _random.GetItems(["index", "delete", "", "", ""], 1)[0] : "index";
                if (action.Length > 0) AddLine(lines, index, isStream ? "create" : action, id);
            }
        }

        if (lines.Length == 0) return;

        var answer = await client.SendAsync("POST", "/_bulk", lines.ToString());
        var refused = answer["items"]!.AsArray().Select(item => item![0]!["error"])
            .FirstOrDefault(error => error is not null);
        Require(refused is null, $"a write of the seed was refused: {refused?.ToJsonString()}");
    }

    private void AddLine(StringBuilder lines, SeededIndex index, string action, int id)
    {
        var metadata = new JsonObject { ["_index"] = index.Name, ["_id"] = $"{id}" };
        if (index.HasRouting) metadata["routing"] = $"customer {id % 7}";
        if (index.HasExternalVersions)
        {
            metadata["version"] = (_round * 10_000_000_000) + _random.Next(1000);
            metadata["version_type"] = "external";
        }

        lines.Append(new JsonObject { [action] = metadata }.ToJsonString()).Append('\n');
        if (action != "delete") lines.Append(index.Document(_random).ToJsonString()).Append('\n');
    }

    private async Task RollOverOrMoveAliasAsync(SeededIndex index)
    {
        if (index.Naming is Naming.RolledOver or Naming.DataStream)
            await client.SendAsync("POST", $"/{index.Name}/_rollover");
        if (index.Naming != Naming.MovedAlias) return;

        var next = $"{index.Name}-v2";
        await client.SendAsync("PUT", $"/{next}", (index with { Replicas = 1 }).Definition(lostSlot));
        await client.SendAsync("POST", "/_aliases", $$$"""
            {"actions":[
              {"remove":{"index":"{{{index.FirstIndexName}}}","alias":"{{{index.Name}}}"}},
              {"add":{"index":"{{{next}}}","alias":"{{{index.Name}}}"}}]}
            """);
    }

    /// <summary>Takes the snapshots that a team's own SLM policies would take, because the test nodes do not run policies.</summary>
    private async Task TakeHourlySnapshotsAsync(List<SeededIndex> indices)
    {
        await client.UntilGreenAsync();
        var names = await RecordAsync(RecoverableContents, indices);
        var streams = indices.Where(index => index.Naming == Naming.DataStream).Select(stream => stream.Name);
        await SnapshotAsync("hourly", [.. names.Where(name => name[0] != '.'), .. streams]);
        if (_random.Next(2) == 0) await SnapshotAsync("empty", []);

        Task SnapshotAsync(string policy, string[] snapshotIndices) =>
            client.SendAsync("PUT", $"/_snapshot/quorum/{policy}-{seed}?wait_for_completion=true", new JsonObject
            {
                ["indices"] = string.Join(',', snapshotIndices.DefaultIfEmpty("-*")),
                ["include_global_state"] = false,
                ["metadata"] = new JsonObject { ["policy"] = policy },
            });
    }

    /// <summary>Changes settings and mappings after the last snapshot, so that no snapshot contains the changes.</summary>
    private async Task ChangeDefinitionsAsync()
    {
        foreach (var name in (await client.IndexStatesAsync(NameMarker)).Keys.Order(StringComparer.Ordinal))
        {
            var settings =
                new JsonObject { ["refresh_interval"] = $"{_random.Next(2, 9)}s", ["max_result_window"] = null };
            if (OwnerOf(name).RefusesWrites) settings["blocks.write"] = true;

            var addsField = _random.Next(2) == 0 && name[0] != '.';
            if (addsField)
                await client.SendAsync("PUT", $"/{name}/_mapping", """{"properties":{"added":{"type":"long"}}}""");
            await client.SendAsync("PUT", $"/{name}/_settings", settings);
        }
    }

    private async Task LoseVolumeAsync()
    {
        await client.UntilGreenAsync();
        var outdated = Indices.FindAll(index => index.HasStaleReplica);
        await RecordAsync(ContentsBeforeLoss, Indices);
        foreach (var name in ContentsBeforeLoss.Keys.Where(name => OwnerOf(name).IsClosed))
        {
            await client.SendAsync("POST", $"/{name}/_close?wait_for_active_shards=1");
            ClosedIndices.Add(name);
        }

        await client.UntilGreenAsync();
        if (outdated is [var stale])
        {
            RecoverableContents[stale.Name] = ContentsBeforeLoss[stale.Name];
            await lab.LeaveOutdatedCopyAsync(stale.Name, () => WriteAsync(outdated));
            return;
        }

        await lab.LoseVolumesAsync(lostSlot);
        await lab.UntilShardsSettleAsync();
    }

    /// <returns>The concrete indices that were read.</returns>
    private async Task<List<string>> RecordAsync(Dictionary<string, IndexContents> contents, List<SeededIndex> indices)
    {
        var names = (await client.IndexStatesAsync(NameMarker)).Keys.Where(name => indices.Contains(OwnerOf(name))).ToList();
        foreach (var name in names) contents[name] = await IndexContents.ReadAsync(client, name);
        return names;
    }
}
