namespace Quorum.LocalCloud.Elasticsearch;

// Every call that simulated nodes answer; any other is refused by its name. The first that fits is taken.
internal sealed partial class Rest
{
    private const string Cat = "help v h s bytes full_id local active_only expand_wildcards";
    private const string Writing = "refresh wait_for_active_shards timeout routing";
    private const string Versioned = "version version_type";
    private const string Searching = "q preference size from track_total_hits scroll allow_partial_search_results";

    /// <summary>A node asks the master for the disks' watermarks, with the caller's rights.</summary>
    private const string AllocationStats = "cluster:monitor/allocation/stats";
    private const string StatsWithDisks = $"cluster:monitor/nodes/stats {AllocationStats}";

    /// <summary>A node turns the write of one document into a bulk.</summary>
    private const string Bulk = "indices:data/write/bulk";

    internal Route[] Routes => field ??=
    [
        new("GET|HEAD", "/", "cluster:monitor/main", Here(Root)),
        new("GET", "/_license", "cluster:monitor/xpack/license/get", Here(License), "local"),
        new("GET", "/_xpack", "cluster:monitor/xpack/info", Here(Features)),

        new("GET", "/_cluster/health/{index?}", "cluster:monitor/health", HealthAsync, "local timeout wait_for_status wait_for_nodes "
            + "wait_for_events wait_for_no_initializing_shards wait_for_no_relocating_shards") { Wildcards = Wildcards.All },
        new("GET", "/_cluster/settings", "cluster:monitor/settings", FromState(Settings), "include_defaults flat_settings"),
        new("PUT", "/_cluster/settings", "cluster:admin/settings/update", PutSettingsAsync, "flat_settings timeout"),
        new("GET", "/_cluster/state/{metric?}/{index?}", "cluster:monitor/state", StateAsync, "local flat_settings expand_wildcards"),
        new("GET", "/_cluster/pending_tasks", "cluster:monitor/task",
            FromState((_, _) => new { tasks = Array.Empty<object>() }), "local"),
        new("GET|POST", "/_cluster/allocation/explain", "cluster:monitor/allocation/explain", FromState(Explain)),
        new("POST", "/_cluster/reroute", "cluster:admin/reroute", Change(Reroute), "retry_failed metric"),
        new("POST", "/_cluster/voting_config_exclusions", "cluster:admin/voting_config/add_exclusions", ExcludeAsync,
            "node_names node_ids timeout"),
        new("DELETE", "/_cluster/voting_config_exclusions", "cluster:admin/voting_config/clear_exclusions", ClearExclusionsAsync,
            "wait_for_removal"),
        new("GET", "/_tasks", "cluster:monitor/tasks/lists", Here(ListTasks), "actions detailed group_by"),
        new("GET", "/_tasks/{task}", "cluster:monitor/task/get", Here(GetTask)),
        new("POST", "/_tasks/{task}/_cancel", "cluster:admin/tasks/cancel", CancelTaskAsync, "wait_for_completion"),
        new("GET", "/_health_report/{indicator?}", "cluster:monitor/health_api", Here(HealthReport), "verbose"),

        new("GET", "/_nodes/shutdown", "cluster:admin/shutdown/get", FromState(Shutdowns)),
        new("GET", "/_nodes/{node}/shutdown", "cluster:admin/shutdown/get", FromState(Shutdowns)),
        new("PUT", "/_nodes/{node}/shutdown", "cluster:admin/shutdown/create", PutShutdownAsync, "timeout"),
        new("DELETE", "/_nodes/{node}/shutdown", "cluster:admin/shutdown/delete", Change(DeleteShutdown), "timeout"),
        new("GET", "/_nodes/stats/{metric?}", "cluster:monitor/nodes/stats", Here(NodeStats)),
        new("GET", "/_nodes/{node}/stats/{metric?}", "cluster:monitor/nodes/stats", Here(NodeStats)),
        new("GET", "/_nodes/{node?}/{metric?}", "cluster:monitor/nodes/info", Here(NodeInfo), "flat_settings"),

        new("GET", "/_cat/nodes", $"cluster:monitor/state cluster:monitor/nodes/info {StatsWithDisks}", FromState(CatNodes), Cat),
        new("GET", "/_cat/shards/{index?}", "indices:monitor/stats cluster:monitor/state", FromState(CatShards), Cat)
        {
            Wildcards = Wildcards.All,
        },
        new("GET", "/_cat/indices/{index?}", "indices:monitor/settings/get cluster:monitor/state indices:monitor/stats",
            FromState(CatIndices), Cat),
        new("GET", "/_cat/recovery/{index?}", "indices:monitor/recovery", FromState(CatRecovery), Cat),
        new("GET", "/_cat/health", "cluster:monitor/health", FromState(CatHealth), Cat),
        new("GET", "/_cat/master", "cluster:monitor/state", FromState(CatMaster), Cat),
        new("GET", "/_cat/allocation", $"cluster:monitor/state {StatsWithDisks}", FromState(CatAllocation), Cat),
        new("GET", "/_cat/pending_tasks", "cluster:monitor/task", FromState(CatPendingTasks), Cat),
        new("GET", "/_cat/nodeattrs", "cluster:monitor/state cluster:monitor/nodes/info", FromState(CatAttributes), Cat),

        new("GET", "/_migration/deprecations", "cluster:admin/xpack/deprecation/info", FromState(Deprecations)),
        // No feature of the simulated nodes keeps a system index.
        new("GET", "/_migration/system_features", "cluster:admin/migration/get_system_feature",
            FromState((_, _) => new { features = Array.Empty<string>(), migration_status = "NO_MIGRATION_NEEDED" })),

        new("GET", "/_ssl/certificates", "cluster:monitor/xpack/ssl/certificates/get", Here(Certificates)),
        new("GET", "/_security/_authenticate", "cluster:admin/xpack/security/user/authenticate", Here(Authenticated)),
        new("GET", "/_security/user/_privileges", "cluster:admin/xpack/security/user/list_privileges", Here(OwnPrivileges)),
        new("GET", "/_security/user/{name?}", "cluster:admin/xpack/security/user/get", FromState(User)),
        new("PUT|POST", "/_security/user/{name}", "cluster:admin/xpack/security/user/put", PutUserAsync, "refresh"),
        new("PUT|POST", "/_security/user/{name}/_password", "cluster:admin/xpack/security/user/change_password", PutPasswordAsync,
            "refresh"),
        new("PUT|POST", "/_security/user/{name}/_enable", "cluster:admin/xpack/security/user/set_enabled",
            call => SetEnabledAsync(call, isEnabled: true), "refresh"),
        new("PUT|POST", "/_security/user/{name}/_disable", "cluster:admin/xpack/security/user/set_enabled",
            call => SetEnabledAsync(call, isEnabled: false), "refresh"),
        new("DELETE", "/_security/user/{name}", "cluster:admin/xpack/security/user/delete", DeleteUserAsync, "refresh"),
        new("GET", "/_security/role/{name?}", "cluster:admin/xpack/security/role/get", FromState(Role)),
        new("PUT|POST", "/_security/role/{name}", "cluster:admin/xpack/security/role/put", PutRoleAsync, "refresh"),
        new("DELETE", "/_security/role/{name}", "cluster:admin/xpack/security/role/delete", DeleteRoleAsync, "refresh"),

        new("GET", "/_snapshot", "cluster:admin/repository/get", FromState(Repositories)),
        new("GET", "/_snapshot/_status", "cluster:admin/snapshot/status", FromState(SnapshotStatus)),
        new("GET", "/_snapshot/{repository}", "cluster:admin/repository/get", FromState(Repositories)),
        new("PUT|POST", "/_snapshot/{repository}", "cluster:admin/repository/put", PutRepositoryAsync, "verify timeout"),
        new("DELETE", "/_snapshot/{repository}", "cluster:admin/repository/delete", Change(DeleteRepository), "timeout"),
        new("POST", "/_snapshot/{repository}/_verify", "cluster:admin/repository/verify", FromState(VerifyRepository), "timeout"),
        new("GET", "/_snapshot/{repository}/{snapshot}", "cluster:admin/snapshot/get", FromState(Snapshots),
            "ignore_unavailable order index_details index_names sort size after from_sort_value verbose"),
        new("PUT|POST", "/_snapshot/{repository}/{snapshot}", "cluster:admin/snapshot/create", TakeSnapshotAsync, "wait_for_completion"),
        new("DELETE", "/_snapshot/{repository}/{snapshot}", "cluster:admin/snapshot/delete", Change(DeleteSnapshot)),
        new("GET", "/_snapshot/{repository}/{snapshot}/_status", "cluster:admin/snapshot/status", FromState(SnapshotStatus)),
        new("POST", "/_snapshot/{repository}/{snapshot}/_restore", "cluster:admin/snapshot/restore", RestoreAsync, "wait_for_completion"),
        new("POST", "/_snapshot/{repository}/{snapshot}/_mount", "cluster:admin/snapshot/mount", MountAsync, "wait_for_completion"),

        .. ApiKeyRoutes,
        .. ServiceTokenRoutes,
        .. DefinitionRoutes,
        .. SynonymRoutes,
        .. ScriptRoutes,
        .. DataStreamRoutes,
        .. AliasRoutes,
        .. OutlineRoutes,

        new("GET", "/{index}/_ilm/explain", "indices:admin/ilm/explain", FromState(ExplainLifecycle), "only_managed expand_wildcards"),
        new("POST", "/_ilm/move/{index}", "cluster:admin/ilm/_move/post", Change(MoveToStep)),
        new("POST", "/{index}/_ilm/remove", "indices:admin/ilm/remove_policy", RemovePolicyAsync),
        new("GET", "/_ilm/status", "cluster:admin/ilm/operation_mode/get", FromState((_, state) => new { operation_mode = state.IlmMode })),
        new("POST", "/_ilm/start", "cluster:admin/ilm/start", Change((call, _) => model.SetIlmMode(call.Node, "RUNNING"))),
        new("POST", "/_ilm/stop", "cluster:admin/ilm/stop", Change(StopIlm)),

        new("GET", "/_slm/status", "cluster:admin/slm/status", FromState((_, state) => new { operation_mode = state.SlmMode })),
        new("POST", "/_slm/start", "cluster:admin/slm/start", Change((call, _) => model.SetSlmMode(call.Node, "RUNNING"))),
        new("POST", "/_slm/stop", "cluster:admin/slm/stop", Change((call, _) => model.SetSlmMode(call.Node, "STOPPED"))),
        new("GET", "/_slm/policy/{id?}", "cluster:admin/slm/get", FromState(Policies)),
        new("PUT", "/_slm/policy/{id}", "cluster:admin/slm/put", PutPolicyAsync, "timeout"),
        new("DELETE", "/_slm/policy/{id}", "cluster:admin/slm/delete", Change(DeletePolicy), "timeout"),
        new("PUT|POST", "/_slm/policy/{id}/_execute", "cluster:admin/slm/execute", ExecutePolicyAsync),

        new("POST", "/_search/scroll", "indices:data/read/scroll", Here(Scroll)),
        new("DELETE", "/_search/scroll", "", Here(CloseScroll)),
        new("GET|POST", "/{index?}/_search", "indices:data/read/search", Here(Search), Searching) { NeedsOpen = true },
        new("GET|POST", "/{index?}/_count", "indices:data/read/search", Here(Count), Searching) { NeedsOpen = true },
        new("POST|PUT", "/{index?}/_bulk", Bulk, BulkAsync, $"{Writing} pipeline"),
        new("POST", "/_reindex", ReindexTask.Action, ReindexAsync, "refresh wait_for_completion slices"),
        new("GET|POST", "/{index}/_mget", "indices:data/read/mget", Here(MultiGet), "preference realtime _source"),
        new("GET", "/{index}/_doc/{id}", "indices:data/read/get", Here(Get), "preference realtime routing"),
        new("PUT|POST", "/{index}/_doc/{id?}", $"indices:data/write/index {Bulk}", WriteAsync,
            $"{Writing} {Versioned} op_type"),
        new("PUT|POST", "/{index}/_create/{id}", $"indices:data/write/index {Bulk}", WriteAsync, Writing),
        new("DELETE", "/{index}/_doc/{id}", $"indices:data/write/delete {Bulk}", WriteAsync, $"{Writing} {Versioned}"),
        new("GET|POST", "/{index?}/_refresh", "indices:admin/refresh",
            Here(call => OnCopies(call, copy => copy.Refresh())))
        {
            NeedsOpen = true,
        },
        new("GET|POST", "/{index?}/_flush", "indices:admin/flush", FlushAsync, "force wait_if_ongoing")
        {
            NeedsOpen = true,
        },

        new("GET", "/_resolve/index/{index}", "indices:admin/resolve/index", FromState(Resolve), "expand_wildcards"),
        new("GET", "/{index?}/_settings", "indices:monitor/settings/get", FromState(IndexSettings),
            "local flat_settings expand_wildcards")
        {
            SkipsClosed = true,
        },
        new("PUT", "/{index}/_settings", "indices:admin/settings/update", PutIndexSettingsAsync, "timeout"),
        new("PUT", "/{index}/_block/write", "indices:admin/block/add", BlockWritesAsync, "timeout"),
        new("HEAD", "/{index}", "indices:admin/get", FromState(Exists), "local"),
        new("PUT", "/{index}", "indices:admin/create", CreateIndexAsync, "wait_for_active_shards timeout"),
        new("DELETE", "/{index}", "indices:admin/delete", Change(DeleteIndex), "timeout ignore_unavailable"),
    ];
}
