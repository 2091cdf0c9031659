namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>
/// A sequence of requests that exercises Elasticsearch's rules for restores. The real and the simulated node must return the same content.
/// </summary>
/// <remarks>Data streams are not covered, because the test nodes cannot delete them.</remarks>
internal static class RestoreCases
{
    /// <summary>One request per line: method, path and body. An indented line continues the previous line.</summary>
    private const string Script = """
        PUT /_snapshot/saves {"type":"fs","settings":{"location":"saves"}}
        PUT /saved-000001 {"settings":{"number_of_shards":2,"number_of_replicas":0,"refresh_interval":"5s"},
            "mappings":{"_source":{"excludes":["secret"]}},"aliases":{"saved":{"is_write_index":true},"saved-all":{}}}
        PUT /saved/_doc/1?version=100&version_type=external&routing=k&filter_path=_index,_version
            {"secret":"word","title":"One","pages":3,"price":1.5,"from":"2020-01-02","by":{"known":true}}
        PUT /saved/_doc/1?version=100&version_type=external&routing=k {}
        PUT /saved/_doc/1?version=101&routing=k {}
        PUT /saved/_doc/2?version=7&version_type=external_gte&filter_path=_version {}
        PUT /saved/_doc/2?version=7&version_type=external_gte&filter_path=_version {}
        DELETE /saved/_doc/2?version=9&version_type=external&refresh=true&filter_path=_version
        PUT /saved/_doc/2?version=8&version_type=external {}
        POST /saved/_refresh?filter_path=_shards.failed
        GET /saved/_doc/1?routing=k&filter_path=_index,_version,_routing,_source
        POST /saved/_search?filter_path=hits.hits._version,hits.hits._routing,hits.hits._source
            {"version":true,"query":{"match":{"secret":"word"}}}
        GET /saved?filter_path=*.aliases,*.mappings
        PUT /saved/_mapping {"properties":{"pages":{"type":"text"}}}
        PUT /saved/_mapping {"_source":{"excludes":["title"]}}
        PUT /saved/_mapping {"properties":{"more":{"type":"long"}}}
        PUT /_snapshot/saves/one?wait_for_completion=true&filter_path=*.indices,*.metadata,*.include_global_state
            {"indices":"saved*","include_global_state":false,"metadata":{"why":"parity"}}
        PUT /_snapshot/saves/none?wait_for_completion=true&filter_path=*.indices,*.state
            {"indices":"-*","include_global_state":false}
        PUT /_snapshot/saves/none {"indices":"-*","include_global_state":false}
        PUT /_snapshot/saves/missing {"indices":"saved-absent"}
        POST /saved/_rollover?filter_path=old_index,new_index
        POST /saved-000001/_rollover
        GET /saved*/_alias
        GET /saved/_doc/1?routing=k
        PUT /saved
        PUT /saved-second {"aliases":{"saved":{"is_write_index":true}}}
        PUT /saved-second {"aliases":{"saved-000001":{}}}
        DELETE /saved
        POST /_aliases {"actions":[{"remove":{"index":"saved-000001","alias":"saved-absent"}}]}
        POST /_aliases {"actions":[{"add":{"index":"saved-000002","alias":"saved-all"}}]}
        PUT /saved-all/_doc/3 {}
        POST /_snapshot/saves/one/_restore {"indices":"saved-000001"}
        POST /_snapshot/saves/one/_restore {"rename_pattern":"000001","rename_replacement":"copy"}
        POST /_snapshot/saves/one/_restore
            {"rename_pattern":"000001","rename_replacement":"all","include_aliases":false}
        POST /_snapshot/saves/one/_restore?wait_for_completion=true
            {"rename_pattern":"000001","rename_replacement":"copy","include_aliases":false,
            "ignore_index_settings":["index.refresh*"],"index_settings":{"index.blocks.write":true}}
        GET /saved-copy?filter_path=*.aliases,*.*.*.blocks,*.*.*.refresh_interval,*.*.*.provided_name
        PUT /saved-copy/_doc/3 {}
        POST /saved-000001/_close
        POST /saved-000001/_close
        GET /saved-000001/_search
        GET /saved-000001/_doc/1
        PUT /saved-000001/_doc/3 {}
        GET /saved-0*/_mapping?filter_path=*.mappings._source
        GET /_resolve/index/saved-000001?filter_path=indices.name,indices.attributes
        POST /_snapshot/saves/one/_restore {"indices":"saved-000001"}
        POST /_snapshot/saves/one/_restore {"include_aliases":false,"index_settings":{"index.number_of_shards":3}}
        POST /_snapshot/saves/one/_restore?wait_for_completion=true {"include_aliases":false}
        GET /saved*/_alias
        GET /saved-000001/_doc/1?routing=k&filter_path=_version,_routing,_source
        POST /saved-000002/_close
        POST /_snapshot/saves/one/_restore
            {"rename_pattern":"000001","rename_replacement":"000002","include_aliases":false}
        POST /saved-000002/_open
        POST /saved-copy/_close
        POST /_snapshot/saves/one/_restore?wait_for_completion=true
            {"rename_pattern":"000001","rename_replacement":"copy","include_aliases":false}
        GET /saved-copy?filter_path=*.aliases,*.*.*.blocks,*.*.*.refresh_interval
        PUT /saved-red?wait_for_active_shards=0&filter_path=index
            {"settings":{"number_of_replicas":0,"routing.allocation.require._name":"nobody"}}
        PUT /saved-red/_settings {"index.blocks.write":true}
        PUT /_snapshot/saves/red?wait_for_completion=true&filter_path=*.indices,*.state
            {"indices":"saved-red","partial":true,"include_global_state":false}
        POST /_snapshot/saves/red/_restore {"rename_pattern":"red","rename_replacement":"rest"}
        POST /_snapshot/saves/red/_restore?wait_for_completion=true&filter_path=*.indices {"partial":true,
            "rename_pattern":"red","rename_replacement":"rest","ignore_index_settings":["index.routing.*"]}
        POST /saved-red/_close?wait_for_active_shards=0&filter_path=acknowledged,indices
        POST /_snapshot/saves/red/_restore {"partial":true}
        POST /saved-red/_open?wait_for_active_shards=0&filter_path=acknowledged
        GET /saved-red/_shard_stores
        POST /_cluster/reroute?metric=none {"commands":[{"allocate_stale_primary":
            {"index":"saved-red","shard":0,"node":"es-a1","accept_data_loss":true}}]}
        DELETE /_snapshot/saves/*
        """;

    private static readonly string[] CreatedPaths =
        ["/saved-000001", "/saved-000002", "/saved-copy", "/saved-red", "/saved-rest", "/_snapshot/saves"];

    public static async Task RunAsync(Comparison comparison)
    {
        try
        {
            var joined = Script.ReplaceLineEndings("\n").Replace("\n   ", "", StringComparison.Ordinal);
            foreach (var line in joined.Split('\n'))
            {
                var parts = line.Split(' ', 3);
                var request = new Request(parts[0], parts[1], parts.ElementAtOrDefault(2)) { ComparesContent = true };
                await comparison.CompareAsync(comparison.Superuser, request with { Note = request.Body });
            }
        }
        finally
        {
            foreach (var target in CreatedPaths) await comparison.RemoveAsync(target);
        }
    }
}
