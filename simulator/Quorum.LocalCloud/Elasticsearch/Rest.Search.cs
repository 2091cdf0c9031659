using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// _search, _count, and a search read page by page: it shows what was there at its beginning, whatever is written meanwhile.
internal sealed partial class Rest
{
    private const int DefaultHits = 10;

    /// <summary>Open at a time on all nodes, as Elasticsearch limits them by <c>search.max_open_scroll_context</c>.</summary>
    private const int MostScrolls = 500;

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Found> _scrolls = new(StringComparer.Ordinal);
    private long _lastScroll;

    private sealed record Found(
        Queue<(IndexState? Index, Document Document)> Hits, int Total, int PageSize, object Shards)
    {
        public TimeSpan Until { get; set; }

        public string? Owner { get; init; }

        /// <summary>The request, which says what each hit shows.</summary>
        public JsonObject Asked { get; init; } = [];

        public bool WithVectors { get; init; }
    }

    private object Count(RestCall call)
    {
        var found = Find(call, call.Json("query"));
        return new { count = found.Total, _shards = found.Shards };
    }

    private object Search(RestCall call)
    {
        var json = call.Json(
            "query", "size", "from", "track_total_hits", "sort", "version", "seq_no_primary_term", "_source");
        if (json["sort"]?.ToJsonString() is { } sort and not "[\"_doc\"]") throw RestError.NotModelled(call, $"sort {sort}");
        var found = IsSecuritySearch(call) ? FindInSecurityIndex(call, json) : Find(call, json);
        found = found with { Asked = json, WithVectors = ShowsVectors(call, json["_source"]) };
        if (call.Query("scroll") is { } keep) return OpenScroll(found with { Owner = ScrollOwner(call) }, RestCall.Time("scroll", keep));
        for (var skip = Number(call, json, "from", 0); skip > 0 && found.Hits.Count > 0; skip--) found.Hits.Dequeue();
        return Page(found, null);
    }

    /// <summary>From 9.2 on, a source comes without its vectors unless they are asked for.</summary>
    private static bool ShowsVectors(RestCall call, JsonNode? source = null)
    {
        var version = call.Node.Version;
        if (source is null || $"{source}" is "true" or "false") return version < new ElasticsearchVersion(9, 2, 0);
        if (source is not JsonObject { Count: 1 } || source["exclude_vectors"] is not { } excludes)
            throw RestError.NotModelled(call, "choosing fields of the source");

        return version < new ElasticsearchVersion(8, 19, 0) || version is { Major: 9, Minor: 0 }
            ? throw new RestError(400, "parsing_exception", "Unknown key for a VALUE_BOOLEAN in [exclude_vectors].")
            : $"{excludes}" == "false";
    }

    private static int Number(RestCall call, JsonObject json, string name, int otherwise) =>
        int.TryParse(call.Query(name), out var given) ? given : (int?)json[name] ?? otherwise;

    private Found Find(RestCall call, JsonObject json)
    {
        if (call.Query("q") is not null) throw RestError.NotModelled(call, "q");
        var match = Query(call, json["query"]);
        foreach (var name in new IndexExpression(call, call.Route!).ExplicitNames) RequirePlainAlias(call, View(call.Node), name);
        var groups = Find(View(call.Node), call).SelectMany(index => index.Shards).ToArray();
        var preference = call.Query("preference");
        if (preference?.Split(':') is ["_shards", var numbers])
            (groups, preference) = ([.. groups.Where(group => numbers.Split(',').Contains($"{group.Number}"))], null);
        var copies = groups.Select(group => Choose(call, group, preference)).ToArray();
        var failed = copies.Count(copy => copy is null);
        if (failed > 0 && failed == groups.Length) throw new RestError(503, "search_phase_execution_exception", "all shards failed");
        if (failed > 0 && !call.Flag("allow_partial_search_results", true))
            throw new RestError(503, "search_phase_execution_exception", "Search rejected due to missing shards");
        var hits = new Queue<(IndexState?, Document)>();
        foreach (var (group, copy) in groups.Zip(copies))
        {
            if (copy is null) continue;
            foreach (var document in Searchable(group.Index, copy).Where(match)) hits.Enqueue((group.Index, document));
        }
        var shards = new { total = groups.Length, successful = groups.Length - failed, skipped = 0, failed };
        return new Found(hits, hits.Count, Number(call, json, "size", DefaultHits), shards);
    }

    /// <summary>Returns the documents that a search sees now. The periodic refresh happens here, when somebody looks.</summary>
    private IEnumerable<Document> Searchable(IndexState index, StoredCopy copy)
    {
        if (copy.UnrefreshedSince is { } since && model.Now - since >= Interval(index)) copy.Refresh();
        return copy.Visible();
    }

    private static bool IsSecuritySearch(RestCall call) => call is { Caller: not null, Path: "/.security/_search" };

    /// <summary>Lists the ids and sequence numbers of the security index, whose documents are kept in the cluster state.</summary>
    private static Found FindInSecurityIndex(RestCall call, JsonObject json)
    {
        if (json["query"] is not null || call.Query("q") is not null || $"{json["_source"]}" != "false")
            throw RestError.NotModelled(call, "a query or the sources of the index .security");

        var state = View(call.Node);
        if (SecurityDocuments.AreUnavailable(state)) throw new RestError(503, "search_phase_execution_exception", "all shards failed");

        var hits = new Queue<(IndexState?, Document)>();
        foreach (var document in SecurityVersions.Documents(state))
        {
            var isBuiltIn = ReservedUsers.Select(SecurityDocuments.UserId).Contains(document.Id);
            hits.Enqueue((null, isBuiltIn ? document with { Id = $"reserved-{document.Id}" } : document));
        }

        return new(hits, hits.Count, Number(call, json, "size", DefaultHits), new { total = 1, successful = 1, skipped = 0, failed = 0 });
    }

    private static TimeSpan Interval(IndexState index) =>
        TimeValue.Parse(index.Settings.GetValueOrDefault("index.refresh_interval")) is not { } set ? RefreshInterval
        : set < TimeSpan.Zero ? TimeSpan.MaxValue
        : set;

    /// <summary>All documents, or those with one of the words in a field. Others are refused: none may be answered wrongly.</summary>
    private static Func<Document, bool> Query(RestCall call, JsonNode? query)
    {
        if (query is null or JsonObject { Count: 0 }) return _ => true;
        if (query is not JsonObject { Count: 1 } map) throw RestError.Parse("malformed query, expected one field");
        var (kind, body) = map.First();
        if (kind == "match_all") return _ => true;
        if (kind != "match" || body is not JsonObject { Count: 1 } match) throw RestError.NotModelled(call, $"query {kind}");
        var (field, value) = match.First();
        var wanted = Words(call, value);
        return document => JsonNode.Parse(document.Source)![field] is { } text && Words(call, text).Overlaps(wanted);
    }

    /// <summary>
    /// What the standard analyzer makes of plain text. Only the real one knows the words of other languages and of "3.5" or "don't", and a
    /// text that begins with a digit may be a date.
    /// </summary>
    private static HashSet<string> Words(RestCall call, JsonNode? value) =>
        value?.GetValueKind() == JsonValueKind.String
        && value.ToString() is var text
        && text.Length > 0
        && char.IsAsciiLetter(text[0])
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is ' ' or '-')
            ? [.. text.ToLowerInvariant().Split([' ', '-'], StringSplitOptions.RemoveEmptyEntries)]
            : throw RestError.NotModelled(call, $"match on {value?.ToJsonString() ?? "null"}: only letters, digits, blanks and hyphens");

    private RestReply OpenScroll(Found found, TimeSpan keep)
    {
        if (found.PageSize < 1) throw RestError.Argument("[size] cannot be [0] in a scroll context");
        foreach (var over in _scrolls.Where(open => open.Value.Until < model.Now).ToArray()) _scrolls.Remove(over.Key);
        if (_scrolls.Count >= MostScrolls)
            throw new RestError(
                429,
                "search_phase_execution_exception",
                $"Trying to create too many scroll contexts. Must be less than or equal to: [{MostScrolls}].");
        found.Until = model.Now + keep;
        var id = $"quorum-scroll-{++_lastScroll}";
        _scrolls[id] = found;
        return Page(found, id);
    }

    private object Scroll(RestCall call)
    {
        var json = call.Json("scroll", "scroll_id");
        var id = $"{json["scroll_id"] ?? throw RestError.Argument("scrollId is missing")}";
        if (!_scrolls.TryGetValue(id, out var found) || found.Until < model.Now || found.Owner != ScrollOwner(call))
            throw new RestError(404, "search_context_missing_exception", $"No search context found for id [{id}]");
        if (json["scroll"] is { } keep) found.Until = model.Now + RestCall.Time("scroll", $"{keep}");
        return Page(found, id);
    }

    private object CloseScroll(RestCall call)
    {
        var ids = call.Json("scroll_id")["scroll_id"] is JsonArray list ? list.Select(id => $"{id}") : [];
        var freed = ids.Count(_scrolls.Remove);
        return RestReply.Of(new { succeeded = true, num_freed = freed }, freed > 0 ? 200 : 404);
    }

    private static object Hit(Found found, IndexState? index, Document document)
    {
        var withNumbers = $"{found.Asked["seq_no_primary_term"]}" == "true";
        var source = index is null
            ? null
            : Mappings.VisibleSource(Mappings.Parse(index.Outline.Mappings), document.Source, found.WithVectors);
        return new
        {
            _index = index?.Name ?? SecurityDocuments.Index,
            _id = document.Id,
            _version = $"{found.Asked["version"]}" == "true" ? document.Version : (long?)null,
            _seq_no = withNumbers ? document.SequenceNumber : (long?)null,
            _primary_term = withNumbers ? document.PrimaryTerm : (long?)null,
            _score = 1.0,
            _routing = document.Routing,
            _source = $"{found.Asked["_source"]}" == "false" ? null : source,
        };
    }

    private static RestReply Page(Found found, string? scroll)
    {
        var hits = new List<object>();
        while (hits.Count < found.PageSize && found.Hits.TryDequeue(out var hit))
            hits.Add(Hit(found, hit.Index, hit.Document));
        return RestReply.Of(new
        {
            _scroll_id = scroll,
            took = 1,
            timed_out = false,
            _shards = found.Shards,
            hits = new { total = new { value = found.Total, relation = "eq" }, hits },
        });
    }
}
