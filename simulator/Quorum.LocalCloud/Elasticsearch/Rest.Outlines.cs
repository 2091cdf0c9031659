using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The APIs that get, close and open an index, read and update its mappings, and list its shard stores.
internal sealed partial class Rest
{
    private const string WaitParameters = "wait_for_active_shards timeout";

    private Route[] OutlineRoutes =>
    [
        new("GET", "/{index}", "indices:admin/get", FromState(DescribeIndices), "flat_settings expand_wildcards")
        {
            SkipsClosed = true,
        },
        new("GET", "/{index}/_mapping", "indices:admin/mappings/get", FromState(MappingsOf), "expand_wildcards")
        {
            SkipsClosed = true,
        },
        new("PUT|POST", "/{index}/_mapping", "indices:admin/mapping/put", Change(PutMappings), "timeout"),
        new("POST", "/{index}/_close", "indices:admin/close", CloseAsync, WaitParameters),
        new("POST", "/{index}/_open", "indices:admin/open", OpenAsync, WaitParameters),
        new("GET", "/{index}/_shard_stores", "indices:monitor/shard_stores", FromState(ShardStores), "status"),
    ];

    private object DescribeIndices(RestCall call, ClusterState state) => Find(state, call).ToDictionary(
        index => index.Name,
        index => new
        {
            aliases = AliasesOf(index),
            mappings = PrintedMappings(index),
            settings = call.Nest(AllSettings(index)),
            data_stream = ParentStreamOf(index),
        });

    private static object MappingsOf(RestCall call, ClusterState state) => Find(state, call)
        .ToDictionary(index => index.Name, index => new { mappings = PrintedMappings(index) });

    /// <summary>Earlier versions of the simulator stored a mapping as it was sent.</summary>
    private static JsonObject PrintedMappings(IndexState index) => MappingForm.Normalize(Mappings.Parse(index.Outline.Mappings));

    private UpdateOutcome PutMappings(RestCall call, ClusterState state)
    {
        var change = call.Json();
        var changed = new Dictionary<string, IndexOutline>();
        foreach (var index in Find(state, call))
        {
            MappingCheck.Require(call, change, index.Settings.Keys);
            var mappings = MappingMerge.Update(Mappings.Parse(index.Outline.Mappings), change);
            changed[index.Name] = index.Outline with { Mappings = mappings.ToJsonString() };
        }

        if (changed.Count == 0) throw RestError.IndexNotFound(call["index"]!);

        return model.PutOutlines(call.Node, changed);
    }

    /// <summary>Returns the mappings and aliases of a new index. Values in the request override values in the template.</summary>
    /// <param name="indexOrStreamName">The name that the template must match: the index's, or its data stream's.</param>
    /// <param name="defaults">Values that the template overrides.</param>
    private static IndexOutline NewOutline(ClusterState state, string indexOrStreamName, JsonNode? request, JsonNode? defaults = null)
    {
        var template = Definitions.TemplateFor(state, indexOrStreamName).Value;
        var components = template is null ? [] : Definitions.Of(state, Definitions.Component);
        var parts = Definitions.AsStrings(template?["composed_of"]).Select(name => components.GetValueOrDefault(name))
            .Append(template).Select(part => part?["template"]).Prepend(defaults).Append(request);

        var mappings = MappingMerge.Compose(parts.Select(part => part?["mappings"]).OfType<JsonObject>());
        var aliases = new Dictionary<string, string>();
        foreach (var part in parts)
        {
            foreach (var (alias, options) in part?["aliases"] as JsonObject ?? [])
            {
                RequireFreeForAlias(state, alias);
                aliases[alias] = AliasJson(options);
            }
        }
        return new()
        {
            Mappings = mappings.ToJsonString(),
            Aliases = aliases,
            StreamLifecycle = ComposeLifecycle(parts),
            StreamOptions = ComposeStreamOptions(parts),
        };
    }

    private static void RequireOpen(IndexState index)
    {
        if (!index.Outline.IsClosed) return;

        throw new RestError(400, "index_closed_exception", "closed", ("index_uuid", index.Uuid), ("index", index.Name));
    }

    private async Task<RestReply> CloseAsync(RestCall call)
    {
        var closed = await SetClosedAsync(call, isClosed: true);
        return RestReply.Of(new
        {
            acknowledged = true,
            shards_acknowledged = closed.Count > 0 && await WaitForPrimariesAsync(call, closed),
            indices = closed.ToDictionary(index => index.Name, _ => new { closed = true }),
        });
    }

    private async Task<RestReply> OpenAsync(RestCall call)
    {
        var opened = await SetClosedAsync(call, isClosed: false);
        return RestReply.Of(new { acknowledged = true, shards_acknowledged = await WaitForPrimariesAsync(call, opened) });
    }

    /// <returns>The indices that this request actually opened or closed.</returns>
    private async Task<List<IndexState>> SetClosedAsync(RestCall call, bool isClosed)
    {
        RefuseWildcards(call);
        List<IndexState> changed = [];
        await UpdateAsync(call, state =>
        {
            changed = [.. Find(state, call).Where(index => index.Outline.IsClosed != isClosed)];
            var copies = changed.SelectMany(index => index.Shards).SelectMany(shard => shard.Copies);
            foreach (var copy in copies) copy.Stored?.Refresh();

            var outlines =
                changed.ToDictionary(index => index.Name, index => index.Outline with { IsClosed = isClosed });
            return model.PutOutlines(call.Node, outlines);
        });
        return changed;
    }

    /// <summary>
    /// Waits until all primary shards are active. For a red index, the wait lasts until the request times out, unless the request sets
    /// <c>wait_for_active_shards=0</c>.
    /// </summary>
    private async Task<bool> WaitForPrimariesAsync(RestCall call, List<IndexState> indices)
    {
        if (WaitFor(call) == 0) return true;

        var shards = indices.SelectMany(index => index.Shards);
        var limit = call.Time("timeout", DefaultTimeout);
        return await UntilAsync(
            call, () => shards.All(shard => shard.Primary.Active) ? "active" : null, limit) is not null;
    }

    private object ShardStores(RestCall call, ClusterState state)
    {
        var statuses = (call.Query("status") ?? "yellow,red").Split(',');
        var shards = Find(state, call).SelectMany(index => index.Shards)
            .Where(shard => statuses.Contains("all") || statuses.Contains(HealthOf(shard)));
        return new
        {
            indices = shards.GroupBy(shard => shard.Index.Name).ToDictionary(
                index => index.Key,
                index => new
                {
                    shards = index.ToDictionary(each => $"{each.Number}", each => new { stores = Stores(each) }),
                }),
        };

        static string HealthOf(ShardGroup shard)
        {
            if (!shard.Primary.Active) return "red";
            return shard.ActiveCopies < shard.Copies.Count ? "yellow" : "green";
        }

        IEnumerable<JsonObject> Stores(ShardGroup shard) =>
            from node in state.Nodes
            let stored = node.Volume.Find(shard.Index.Uuid, shard.Number)
            where stored is { AllocationId: not 0 }
            select new JsonObject
            {
                [node.Id] = new JsonObject { ["name"] = node.Name, ["transport_address"] = Transport(node) },
                ["allocation_id"] = Identifiers.Allocation(stored.AllocationId),
                ["allocation"] = shard.Copies.Find(copy => copy.Node == node) switch
                {
                    null => "unused",
                    { Primary: true } => "primary",
                    _ => "replica",
                },
            };
    }
}
