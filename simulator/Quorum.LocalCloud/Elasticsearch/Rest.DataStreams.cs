using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The data stream APIs. A stream is stored only as its backing indices, whose names contain the stream name and generation.
internal sealed partial class Rest
{
    private const string Timestamp = "@timestamp";
    private const string TimestampMapping =
        """{"mappings":{"_data_stream_timestamp":{"enabled":true},"properties":{"@timestamp":{"type":"date"}}}}""";

    private Route[] DataStreamRoutes =>
    [
        new("GET", "/_data_stream/{index?}", "indices:admin/data_stream/get", FromState(DataStreams), "expand_wildcards"),
        new("PUT", "/_data_stream/{index}", "indices:admin/data_stream/create", Change(CreateStream), "timeout"),
        new("DELETE", "/_data_stream/{index}", "indices:admin/data_stream/delete", Change(DeleteStreams)),
        new("POST", "/{index}/_rollover", "indices:admin/rollover", RollOverAsync, "timeout"),
        .. StreamLifecycleRoutes,
    ];

    /// <summary>Returns the name of the index's data stream, or null if the index is not a backing index.</summary>
    internal static string? StreamOf(IndexState index) => index.Outline.IsOutsideStream ? null : StreamOf(index.Name);

    /// <remarks>If a stream is restored with a prefix, a shrunken backing index gets that prefix in front of its whole name.</remarks>
    internal static string? StreamOf(string index) =>
        index.Contains(BackingPrefix, StringComparison.Ordinal) && BackingIndexPattern().Match(index) is { Success: true } found
            ? found.Groups["prefix"].Value + found.Groups["stream"].Value
            : null;

    private static int Generation(IndexState backingIndex) =>
        int.Parse(BackingIndexPattern().Match(backingIndex.Name).Groups["generation"].Value, CultureInfo.InvariantCulture);

    /// <summary>Returns the index with this name. For the name of a data stream, returns the newest backing index.</summary>
    private static IndexState? WriteIndex(ClusterState? state, string name) =>
        state?.Index(name) ?? state?.Indices.Where(index => StreamOf(index) == name).MaxBy(Generation);

    private static bool IsStream(ClusterState state, string name) =>
        state.Index(name) is null && Definitions.TemplateFor(state, name).Value?["data_stream"] is not null;

    private static IEnumerable<IGrouping<string, IndexState>> Streams(ClusterState state, RestCall call) =>
        from index in Find(state, call)
        where StreamOf(index) is { } stream && Matches(call["index"]?.Split(',') ?? ["*"], stream)
        orderby Generation(index)
        group index by StreamOf(index)!;

    private static object DataStreams(RestCall call, ClusterState state) => new
    {
        data_streams = Streams(state, call).Select(stream => new
        {
            name = stream.Key,
            timestamp_field = new { name = Timestamp },
            indices = stream.Select(index => new { index_name = index.Name, index_uuid = index.Uuid }),
            generation = stream.Max(Generation),
            status = stream.SelectMany(index => index.Shards).ToList() is var shards && shards.Any(shard => shard.ActiveCopies == 0) ? "RED"
                : shards.Any(shard => shard.ActiveCopies < shard.Copies.Count) ? "YELLOW"
                : "GREEN",
            template = Definitions.TemplateFor(state, stream.Key).Key,
            ilm_policy = stream.Last().Settings.GetValueOrDefault("index.lifecycle.name"),
            next_generation_managed_by = "Unmanaged",
            prefer_ilm = true,
            hidden = false,
            rollover_on_write = false,
            settings = new { },
        }),
    };

    private static Dictionary<string, JsonObject> StreamsInState(ClusterState state, IEnumerable<IndexState> indices)
    {
        var streams = new Dictionary<string, JsonObject>();
        foreach (var index in indices)
        {
            if (StreamOf(index) is not { } name || streams.ContainsKey(name)) continue;

            streams[name] = new() { ["name"] = name };
            if (index.Outline.StreamLifecycle is { } lifecycle) streams[name]["lifecycle"] = JsonNode.Parse(lifecycle);
            if (index.Outline.StreamOptions is { } options) streams[name]["options"] = JsonNode.Parse(options);
            if (FailureIndicesOf(state, name) is [_, ..] failureIndices)
                streams[name]["failure_indices"] =
                    new JsonArray([.. failureIndices.Select(each => new JsonObject { ["index_name"] = each.Name })]);
        }

        return streams;
    }

    private UpdateOutcome CreateStream(RestCall call, ClusterState state)
    {
        var name = call["index"]!;
        CheckName(name);
        if (WriteIndex(state, name) is not null)
            throw new RestError(400, "resource_already_exists_exception", $"data_stream [{name}] already exists");
        return AddBackingIndex(call, state, name);
    }

    private UpdateOutcome AddBackingIndex(RestCall call, ClusterState state, string stream)
    {
        if (!IsStream(state, stream)) throw RestError.Argument($"no matching index template found for data stream [{stream}]");

        var newest = WriteIndex(state, stream);
        var generation = newest is null ? 1 : Generation(newest) + 1;
        var settings = Definitions.SettingsFor(state, stream);
        settings["index.hidden"] = "true";
        settings.TryAdd(IndexState.TierSetting, "data_hot");
        var outline =
            NewOutline(state, stream, request: null, JsonNode.Parse(TimestampMapping)) with { Aliases = IndexOutline.None.Aliases };

        // A data stream keeps the lifecycle that it was created with, even if its template changes later.
        if (newest is not null)
            outline = outline with { StreamLifecycle = newest.Outline.StreamLifecycle, StreamOptions = newest.Outline.StreamOptions };
        return CreateIndex(
            call, $".ds-{stream}-{world.UtcNow.UtcDateTime:yyyy'.'MM'.'dd}-{generation:D6}", settings, outline);
    }

    private UpdateOutcome DeleteStreams(RestCall call, ClusterState state)
    {
        var members = Streams(state, call).SelectMany(stream => stream.Concat(FailureIndicesOf(state, stream.Key)));
        return UpdateEach(members, index => model.DeleteIndex(call.Node, index.Name));
    }

    private Task<RestReply> RollOverAsync(RestCall call)
    {
        var (name, old) = (call["index"]!, "");
        if (call.Json().Count > 0) throw RestError.NotModelled(call, "a body");
        if (name.EndsWith(FailuresSelector, StringComparison.Ordinal))
            return RollFailureStoreOverAsync(call, name[..^FailuresSelector.Length]);

        return UpdateAsync(
            call,
            state =>
            {
                if (!IsNameInUse(state, name)) throw RestError.Missing($"rollover target [{name}] does not exist");

                old = Target(state).Name;
                if (old == name)
                    throw RestError.Argument(
                        "rollover target is a [concrete index] but one of [alias,data_stream] was expected");
                return RollOver(call, state, name, Target(state));
            },
            state => RolloverReply(old, Target(state).Name));

        IndexState Target(ClusterState state) => WriteIndexOf(state, name);
    }

    private static object RolloverReply(string oldIndex, string newIndex) => new
    {
        acknowledged = true,
        shards_acknowledged = true,
        old_index = oldIndex,
        new_index = newIndex,
        rolled_over = true,
        dry_run = false,
        conditions = new { },
    };

    /// <summary>Creates the next write index of an alias or a data stream, and records the rollover in the old one.</summary>
    internal UpdateOutcome RollOver(RestCall call, ClusterState state, string name, IndexState old)
    {
        var outcome = IndicesWithAlias(state, name) is [] ? AddBackingIndex(call, state, name) : RollAliasOver(call, state, name);
        if (outcome != UpdateOutcome.Done) return outcome;

        var rolledOverOutline = old.Outline with { Rollovers = new Dictionary<string, long> { [name] = Millis(model.Now) } };
        return model.PutOutlines(call.Node, new Dictionary<string, IndexOutline> { [old.Name] = rolledOverOutline });
    }

    /// <exception cref="RestError">The alias has no write index.</exception>
    internal static IndexState WriteIndexOf(ClusterState state, string name) => WriteIndex(state, name) ?? WriteIndexOfAlias(state, name);

    /// <summary>Redirects a data stream write to the newest backing index. Writes to regular indices are returned unchanged.</summary>
    private static Write RouteToBackingIndex(ClusterState? state, Write write)
    {
        if (WriteIndex(state, write.Index) is not { } index) return write;
        if (index.Name == write.Index)
            return StreamOf(index) is { } stream && write.Operation != WriteOperation.Delete
                ? throw RestError.Argument(
                    $"index request targeting backing indices is disallowed, target data stream [{stream}] instead")
                : write;
        if (write.Operation != WriteOperation.Create)
            throw RestError.Argument("only write ops with an op_type of create are allowed in data streams");
        // Do not require @timestamp if an ingest pipeline could add it, because the simulator does not run pipelines.
        var hasPipeline = index.Settings.Keys.Any(setting => setting.EndsWith("_pipeline", StringComparison.Ordinal))
            || index.Settings.GetValueOrDefault("index.lifecycle.name") == "logs";
        return hasPipeline || JsonNode.Parse(write.Source)![Timestamp] is not null
            ? write with { Index = index.Name }
            : throw new RestError(400, "document_parsing_exception", $"data stream timestamp field [{Timestamp}] is missing");
    }

    [GeneratedRegex(@"\A((?<prefix>.*)shrink-.{4}-)?\.ds-(?<stream>.+)-\d{4}\.\d\d\.\d\d-(?<generation>[0-9]{6})\z")]
    private static partial Regex BackingIndexPattern();
}
