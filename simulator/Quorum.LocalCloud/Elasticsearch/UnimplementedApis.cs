namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// The Elasticsearch APIs and parameters that the simulator does not implement and could mistake for something else. The simulator rejects
/// them explicitly as not modelled.
/// </summary>
internal static class UnimplementedApis
{
    /// <summary>Unimplemented APIs whose paths also match a simulator route, because that route has a placeholder segment.</summary>
    private static readonly Route[] OverlappingRoutes =
    [
        UnimplementedRoute("GET", "/_nodes/{node?}/hot_threads"),
        UnimplementedRoute("GET", "/_nodes/{node?}/usage/{metric?}"),
        UnimplementedRoute("GET", "/_nodes/{node}/_repositories_metering"),
        .. "os plugins thread_pool transport ingest indices aggregations".Split(' ')
            .Select(metric => UnimplementedRoute("GET", $"/_nodes/{metric}")),
        UnimplementedRoute("GET|POST", "/_security/user/_has_privileges"),
        UnimplementedRoute("PUT|POST", "/_security/user/_password"),
        UnimplementedRoute("PUT", "/_security/api_key/clone"),
        UnimplementedRoute("GET", "/_snapshot/{repository}/_status"),
        UnimplementedRoute("POST", "/_snapshot/{repository}/_analyze"),
        UnimplementedRoute("POST", "/_snapshot/{repository}/_cleanup"),
        UnimplementedRoute("POST", "/_snapshot/{repository}/_verify_integrity"),
    ];

    /// <summary>The query parameters that Elasticsearch accepts on at least one of the simulator's routes.</summary>
    private static readonly HashSet<string> Parameters =
    [
        .. """
            _source _source_exclude_vectors _source_excludes _source_includes accept_enterprise active_only after allow_no_indices
            allow_partial_search_results analyze_wildcard analyzer batched_reduce_size categories cause ccs_minimize_roundtrips
            completion_fields create current_node default_operator detailed df docvalue_fields dry_run expand_wildcards explain
            features fielddata_fields fields flat_settings force force_synthetic_source from from_sort_value full_id groups h health human
            if_primary_term if_seq_no if_version ignore_throttled ignore_unavailable include_defaults include_disk_info
            include_implicit include_named_queries_score include_repository include_segment_file_sizes include_source_on_error
            include_unloaded_segments include_yes_decisions index index_details index_names lazy lenient level
            list_executed_pipelines local master_timeout max_concurrent_shard_requests metric min_compatible_shard_node min_score
            mode node_ids node_names offset only_errors only_managed op_type order pipeline pre_filter_shard_size preference
            preserve_existing pri primary q realm_name realtime refresh reopen request_cache require_alias require_data_stream
            rest_total_hits_as_int retry_failed routing s scroll scroll_id search_type seq_no_primary_term settings_filter shard
            size slm_policy_filter sort state stats storage stored_fields suggest_field suggest_mode suggest_size suggest_text
            summary terminate_after timeout track_scores track_total_hits ts typed_keys types verbose verify version version_type
            wait_for_active_shards wait_for_completion wait_for_events wait_for_metadata_version wait_for_no_initializing_shards
            wait_for_no_relocating_shards wait_for_nodes wait_for_removal wait_for_status wait_for_timeout wait_if_ongoing
            with_limited_by with_profile_uid write_index_only append context search_after nodes parent_task_id fielddata query resource
            max_docs requests_per_second slices actions follow_relocations
            """.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries),
    ];

    /// <summary>Returns true if the request matches the route but is meant for a different, unimplemented API.</summary>
    public static bool IsUnimplementedApi(RestCall call, Route route) =>
        Array.Exists(OverlappingRoutes, other => other.Path != route.Path && other.Fits(call));

    public static bool IsKnownParameter(string name) => Parameters.Contains(name);

    private static Route UnimplementedRoute(string methods, string path) =>
        new(methods, path, "", call => throw RestError.NotModelled(call));
}
