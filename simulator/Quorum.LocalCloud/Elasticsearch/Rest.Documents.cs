using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Documents by id, one or many at a time.
internal sealed partial class Rest
{
    private static readonly TimeSpan DefaultWriteTimeout = TimeSpan.FromMinutes(1);

    private sealed record Write(WriteOperation Operation, string Index, string Id, string Source)
    {
        public WriteOptions Options { get; init; }

        public string Action => Operation switch
        {
            WriteOperation.Delete => "indices:data/write/delete",
            WriteOperation.Create => "indices:data/write/index:op_type/create",
            _ => "indices:data/write/index:op_type/index",
        };
    }

    private string NewDocumentId() => world.Do(() => Identifiers.Base64Url(world.Random.NextUInt64(), world.Random.NextUInt64())[..20]);

    private static int? WaitFor(RestCall call) => call.Query("wait_for_active_shards") is { } text ? ParseWait(text) : null;

    private static int ParseWait(string text) =>
        text == "all" ? IndexState.AllShards
        : int.TryParse(text, out var count) && count >= 0 ? count
        : throw RestError.Argument($"cannot parse ActiveShardCount[{text}]");

    private async Task<RestReply> WriteAsync(RestCall call)
    {
        var operation =
            call.Method == "DELETE" ? WriteOperation.Delete
            : call["id"] is null || call["_create"] is not null || call.Query("op_type") == "create" ? WriteOperation.Create
            : WriteOperation.Index;
        var options = OptionsOf(operation, call.Query);
        var write =
            new Write(operation, call["index"]!, call["id"] ?? NewDocumentId(), call.Body) { Options = options };
        var (status, line) = await WriteAsync(call, write);
        return RestReply.Of(line, status);
    }

    /// <param name="given">Reads a parameter of the call, or a field of the bulk's line.</param>
    private static WriteOptions OptionsOf(WriteOperation operation, Func<string, string?> given)
    {
        var type = given("version_type") ?? "internal";
        var version = long.TryParse(given("version"), out var number) ? number : (long?)null;
        if (type is not ("internal" or "external" or "external_gt" or "external_gte"))
            throw RestError.Argument($"No version type match [{type}]");
        if (type == "internal" && version is not null)
            throw RestError.Invalid("internal versioning can not be used for optimistic concurrency control");
        if (type != "internal" && operation == WriteOperation.Create)
            throw RestError.Invalid("create operations only support internal versioning. use index instead");
        if (type != "internal" && version is null or < 0)
            throw RestError.Invalid($"illegal version value [{version}] for version type [{type}]");

        return new(given("routing"), version, TakesSameVersion: type == "external_gte");
    }

    private async Task<RestReply> BulkAsync(RestCall call)
    {
        if (!call.Body.EndsWith('\n')) throw RestError.Argument("The bulk request must be terminated by a newline [\\n]");
        if (call.Query("pipeline") is not (null or "_none")) throw RestError.NotModelled(call, "running a pipeline");
        var items = BulkItems(call);
        if (await UntilAsync(call, () => model.HasMaster(call.Node) ? "yes" : null, call.Time("timeout", DefaultWriteTimeout)) is null)
            throw RestError.NoMasterBlock();
        var started = DateTime.UtcNow;
        var failed = false;
        var lines = await Task.WhenAll(items.Select(async item =>
        {
            try
            {
                var (status, line) = await WriteAsync(call, item.Write);
                line["status"] = status;
                return new JsonObject { [item.Action] = line };
            }
            catch (RestError e)
            {
                failed = true;
                var (index, id, error) = (item.Write.Index, item.Write.Id, e.Inner(false));
                return new JsonObject
                {
                    [item.Action] = new JsonObject { ["_index"] = index, ["_id"] = id, ["status"] = e.Status, ["error"] = error },
                };
            }
        }));
        return RestReply.Of(new { errors = failed, took = (long)(DateTime.UtcNow - started).TotalMilliseconds, items = lines });
    }

    private List<(string Action, Write Write)> BulkItems(RestCall call)
    {
        var items = new List<(string, Write)>();
        var lines = new Queue<string>(call.Body.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        while (lines.TryDequeue(out var head))
        {
            var (action, about) =
                ParseObject(head) is [var only] ? only : throw RestError.Argument($"Malformed action/metadata line: {head}");
            var operation = Named<WriteOperation>(action) ?? throw RestError.NotModelled(call, $"bulk {action}");
            var index = about?["_index"]?.ToString() ?? call["index"] ?? throw RestError.Invalid("index is missing");
            var source = "";
            if (operation != WriteOperation.Delete && !lines.TryDequeue(out source))
                throw RestError.Argument("The bulk request ends without the last document");
            var options = OptionsOf(operation, name => about?[name]?.ToString() ?? call.Query(name));
            var id = about?["_id"]?.ToString() ?? NewDocumentId();
            items.Add((action, new(operation, index, id, source!) { Options = options }));
        }
        return items.Count > 0 ? items : throw RestError.Invalid("no requests added");
    }

    // Null for anything that is no object.
    private static List<KeyValuePair<string, JsonNode?>>? ParseObject(string text)
    {
        try { return JsonNode.Parse(text) is JsonObject map ? [.. map] : null; }
        catch (JsonException) { return null; }
    }

    /// <summary>Tries until acknowledged, refused, or out of time, as a coordinating node does.</summary>
    private async Task<(int Status, JsonObject Line)> WriteAsync(RestCall call, Write write)
    {
        if (write.Operation != WriteOperation.Delete) CheckSource(write.Source);
        var timeout = call.Time("timeout", DefaultWriteTimeout);
        var wait = WaitFor(call);
        await EnsureIndexAsync(call, write, timeout);
        write = world.Do(() => Admit(call, write));
        WriteResult result = default;
        var writing = UntilAsync(
            call,
            () =>
            {
                // A node that was stopped meanwhile no longer coordinates: its client sees the connection end, not an acknowledgement.
                if (!call.Node.HttpOpen) throw new OperationCanceledException();
                if (!TryWrite(call, write, wait, ref result)) return null;

                if (call.Query("refresh") is "" or "true" or "wait_for") foreach (var copy in result.Group.Copies) copy.Stored?.Refresh();
                return "done";
            },
            timeout);
        var done = await TrackWriteTaskAsync(call, () => result.Group, writing);
        if (done is null) throw TimedOut(result, write, wait, timeout);
        var (document, created) = (result.Document!, result.Created);
        var (status, outcome) = (document.Deleted, created) switch
        {
            (true, true) => (404, "not_found"),
            (true, false) => (200, "deleted"),
            (false, true) => (201, "created"),
            _ => (200, "updated"),
        };
        return (status, new JsonObject
        {
            ["_index"] = write.Index,
            ["_id"] = write.Id,
            ["_version"] = document.Version,
            ["result"] = outcome,
            ["_shards"] = new JsonObject { ["total"] = result.Group.Copies.Count, ["successful"] = result.Successful, ["failed"] = 0 },
            ["_seq_no"] = document.SequenceNumber,
            ["_primary_term"] = document.PrimaryTerm,
        });
    }

    /// <summary>Authorizes a write, and returns it with the concrete index that it goes to.</summary>
    private Write Admit(RestCall call, Write write)
    {
        Authorization.Require(call.Caller, $"{Bulk}[s]", write.Index);
        Authorization.Require(call.Caller, write.Action, write.Index);
        var routed = RouteToBackingIndex(call.Node.Cluster, IntoAlias(call, write));
        RequireRightToAddFields(call, routed);
        return routed;
    }

    /// <summary>Makes one attempt, under the world's lock.</summary>
    /// <param name="result">Changes only if the attempt reaches the index.</param>
    /// <returns>True if the write is acknowledged, and false if it has to wait.</returns>
    private bool TryWrite(RestCall call, Write write, int? wait, ref WriteResult result)
    {
        if (call.Node.Cluster?.Index(write.Index) is not { } index)
            return model.HasMaster(call.Node) ? throw RestError.IndexNotFound(write.Index) : false;

        RequireOpen(index);
        RequireRouting(index, write.Id, write.Options.Routing);
        // A block rejects the write before any shard has read the document.
        var isParsed = write.Operation != WriteOperation.Delete && !index.Blocks(write.Operation);
        var newMappings = isParsed ? new DocumentParser(index, write.Id, call.Node.Version).Parse(write.Source) : null;
        result = model.Write(call.Node, index, write.Id, write.Source, write.Operation, wait, write.Options);
        if (Refusal(write, result) is { } refusal) throw refusal;
        if (result.Outcome != WriteOutcome.Acknowledged) return false;
        if (newMappings is null) return true;

        var outline = index.Outline with { Mappings = newMappings };
        model.PutOutlines(call.Node, new Dictionary<string, IndexOutline> { [index.Name] = outline });
        return true;
    }

    private static Write IntoAlias(RestCall call, Write write)
    {
        if (call.Node.Cluster is not { } state || IndicesWithAlias(state, write.Index) is []) return write;

        RequirePlainAlias(call, state, write.Index);
        return write with { Index = WriteIndexOfAlias(state, write.Index).Name };
    }

    private static void RequireRouting(IndexState index, string id, string? routing)
    {
        if (routing is null && $"{Mappings.Parse(index.Outline.Mappings)["_routing"]?["required"]}" == "true")
            throw new RestError(400, "routing_missing_exception", $"routing is required for [{index.Name}]/[{id}]");
    }

    private static void CheckSource(string source)
    {
        if (source.Length == 0) throw new RestError(400, "parse_exception", "request body is required");
        if (ParseObject(source) is null)
            throw new RestError(400, "document_parsing_exception", "[1:1] failed to parse: not a JSON object");
    }

    /// <summary>
    /// Simulated mappings are too rough to tell. But an empty document adds nothing to an index that is in use.
    /// </summary>
    private void RequireRightToAddFields(RestCall call, Write write)
    {
        if (write.Operation == WriteOperation.Delete || call.Caller?.MayAddFields(write.Index) != false) return;

        var isInUse = world.Do(() =>
            call.Node.Cluster?.Index(write.Index)?.Shards.Any(shard => shard.Primary.Stored?.Documents.Count > 0) ?? false);
        if (!isInUse || ParseObject(write.Source) is not [])
            throw RestError.NotModelled(call, $"whether the document has a new field; the user lacks {Privileges.AddFields}");
    }

    // action.auto_create_index is on by default.
    private async Task EnsureIndexAsync(RestCall call, Write write, TimeSpan timeout)
    {
        var there = await UntilAsync(
            call,
            () => IsNameInUse(call.Node.Cluster, write.Index) ? "yes" : model.HasMaster(call.Node) ? "no" : null,
            timeout);
        if (there == "yes") return;
        if (there is null) throw RestError.NoMasterBlock();
        if (write.Operation == WriteOperation.Delete) throw RestError.IndexNotFound(write.Index);

        RequireAutoCreateAllowed(call, write.Index);
        await UpdateAsync(
            call,
            state => IsNameInUse(state, write.Index) ? UpdateOutcome.Done : CreateIndex(call, state, write.Index, []));
    }

    private static void RequireAutoCreateAllowed(RestCall call, string name)
    {
        Authorization.RequireOnSingleIndex(call.Caller, "indices:admin/auto_create", name);
        if (call.Node.Start.Settings.GetValueOrDefault("action.auto_create_index") == "false")
            throw new RestError(404, "index_not_found_exception", $"no such index [{name}] and [action.auto_create_index] is [false]");

        CheckName(name);
    }

    /// <summary>The error of a write that no waiting helps; null otherwise.</summary>
    private static RestError? Refusal(Write write, WriteResult result)
    {
        if (result.Outcome == WriteOutcome.Blocked)
            return result.Group.Index.ReadOnlyAllowDelete
                ? new RestError(
                    429,
                    "cluster_block_exception",
                    $"index [{write.Index}] blocked by: [TOO_MANY_REQUESTS/12/disk usage exceeded flood-stage watermark, index has "
                        + "read-only-allow-delete block; for more information, see the watermark documentation];")
                : new RestError(
                    403, "cluster_block_exception", $"index [{write.Index}] blocked by: [FORBIDDEN/8/index write (api)];");
        if (result.Outcome != WriteOutcome.Conflict) return null;
        var why = write.Options.Version is { } given
            ? $"current version [{result.Document!.Version}] is higher or equal to the one provided [{given}]"
            : $"document already exists (current version [{result.Document!.Version}])";
        return new RestError(
            409,
            "version_conflict_engine_exception",
            $"[{write.Id}]: version conflict, {why}",
            ("index_uuid", result.Group.Index.Uuid),
            ("shard", $"{result.Group.Number}"),
            ("index", write.Index));
    }

    private static RestError TimedOut(WriteResult last, Write write, int? wait, TimeSpan timeout)
    {
        if (last.Group is not { } group || last.Outcome == WriteOutcome.NoMaster) return RestError.NoMasterBlock();
        var (all, wanted) = (group.Copies.Count, wait ?? group.Index.WaitForActiveShards);
        var (name, needed) = wanted == IndexState.AllShards ? ("ALL", all) : ($"{wanted}", wanted);
        var why = last.Outcome == WriteOutcome.TooFewActive
            ? $"Not enough active copies to meet shard count of [{name}] (have {group.ActiveCopies}, needed {needed})."
            : "primary shard is not active";
        return new RestError(
            503,
            "unavailable_shards_exception",
            $"{group} {why} Timeout: [{TimeValue.Format(timeout)}], request: [{group} [{write.Id}]]");
    }

    private object Get(RestCall call)
    {
        var document = GetOne(call, call["id"]!);
        return RestReply.Of(document, (bool)document["found"]! ? 200 : 404);
    }

    private JsonObject GetOne(RestCall call, string id)
    {
        var index = SingleIndex(call);
        var name = index.Name;
        if (call["_mget"] is not null)
            Authorization.Require(call.Caller, "indices:data/read/mget[shard]", call["index"]!);
        RequireOpen(index);
        RequireRouting(index, id, call.Query("routing"));
        var shard = Models.Elasticsearch.Routing.Shard(call.Query("routing") ?? id, index.Shards.Length);
        var copy = Choose(call, index.Shards[shard], call.Query("preference"))
            ?? throw new RestError(
                503, "no_shard_available_action_exception", $"No shard available for [get [{name}][{id}]: routing [null]]");
        var document = call.Flag("realtime", true) ? copy.Find(id) : copy.Visible().FirstOrDefault(d => d.Id == id);
        if (document is null or { Deleted: true }) return new JsonObject { ["_index"] = name, ["_id"] = id, ["found"] = false };
        var found = new JsonObject
        {
            ["_index"] = name,
            ["_id"] = id,
            ["_version"] = document.Version,
            ["_seq_no"] = document.SequenceNumber,
            ["_primary_term"] = document.PrimaryTerm,
            ["found"] = true,
        };
        if (document.Routing is not null) found["_routing"] = document.Routing;
        var source = Mappings.VisibleSource(Mappings.Parse(index.Outline.Mappings), document.Source, ShowsVectors(call));
        if (call.Query("_source") != "false" && source is not null) found["_source"] = source;
        return found;
    }

    private static IndexState SingleIndex(RestCall call)
    {
        var state = View(call.Node);
        var name = call["index"]!;
        RequirePlainAlias(call, state, name);
        return state.Index(name) ?? IndicesWithAlias(state, name) switch
        {
            [] => throw RestError.IndexNotFound(name),
            [var only] => only,
            _ => throw RestError.Argument(
                $"alias [{name}] has more than one index associated with it, can't execute a single index op"),
        };
    }

    /// <summary>The copy that <c>preference</c> names; without one, any, the node's own first.</summary>
    private StoredCopy? Choose(RestCall call, ShardGroup group, string? preference)
    {
        const string only = "_only_nodes:";
        var copies = group.Copies.Where(copy => model.CanRead(call.Node, copy)).OrderBy(copy => copy.Node == call.Node ? 0 : 1);
        // Any other text picks the same copy each time.
        if (preference is null or "_local" || preference[0] != '_') return copies.FirstOrDefault()?.Stored;
        if (!preference.StartsWith(only, StringComparison.Ordinal)) throw RestError.NotModelled(call, $"preference {preference}");
        return copies.FirstOrDefault(copy => Selected(call, copy.Node!, preference[only.Length..]))?.Stored
            ?? throw RestError.Argument($"no data nodes with criteria [{preference[only.Length..]}] found for shard: {group}");
    }

    private object MultiGet(RestCall call)
    {
        var ids = call.Json("ids")["ids"] as JsonArray ?? throw RestError.Argument("no documents to get");
        return new
        {
            docs = ids.Select(id =>
            {
                try { return GetOne(call, $"{id}"); }
                catch (RestError e) { return new JsonObject { ["_index"] = call["index"], ["_id"] = $"{id}", ["error"] = e.Inner(true) }; }
            }),
        };
    }
}
