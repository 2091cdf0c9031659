using System.Text.Json.Nodes;
using Quorum.Base.Input.Values;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Checks the options of one action of a lifecycle policy.</summary>
internal sealed class LifecycleActionReview(SourceFile file, FieldCheck fields)
{
    private static readonly string[] Filters = ["include", "exclude", "require"];

    private static readonly Dictionary<string, string> FieldSpecByAction = new()
    {
        ["allocate"] = "number_of_replicas:natural total_shards_per_node:limit include{} exclude{} require{}",
        ["delete"] = "delete_searchable_snapshot:flag",
        ["downsample"] = "fixed_interval:text! wait_timeout:time force_merge_index:flag@9 sampling_method:text@9",
        ["forcemerge"] = "max_num_segments:count! index_codec:text",
        ["freeze"] = "",
        ["migrate"] = "enabled:flag",
        ["readonly"] = "",
        ["rollover"] = "max_age:time max_size:size max_primary_shard_size:size max_docs:whole "
            + "max_primary_shard_docs:whole@8 min_age:time@8 min_size:size@8 min_primary_shard_size:size@8 "
            + "min_docs:whole@8 min_primary_shard_docs:whole@8",
        ["searchable_snapshot"] = "snapshot_repository:text! force_merge_index:flag total_shards_per_node:count@8 "
            + "replicate_for:time@8 force_merge_on_clone:flag@9",
        ["set_priority"] = "priority:natural!",
        ["shrink"] = "number_of_shards:count max_primary_shard_size:size allow_write_after_shrink:flag@8",
        ["unfollow"] = "",
        ["wait_for_snapshot"] = "policy:text!",
    };

    public static bool HasFilters(JsonNode? allocate) =>
        Array.Exists(Filters, filter => allocate?[filter] is JsonObject { Count: > 0 });

    public void Check(string action, JsonObject options)
    {
        // A priority of null is valid: it removes the index's priority.
        var removesPriority = action == "set_priority" && options.Count == 1 && options.ContainsKey("priority")
            && options["priority"] is null;
        if (removesPriority || !FieldSpecByAction.TryGetValue(action, out var fieldSpec)) return;
        if (!fields.Check(options, $"the action {action}", fieldSpec)) return;

        var problem = action switch
        {
            "allocate" => CheckAllocate(options),
            "downsample" => CheckChoice(options, "sampling_method", "aggregate", "last_value"),
            "forcemerge" => CheckChoice(options, "index_codec", "best_compression"),
            "rollover" => CheckRollover(options),
            "searchable_snapshot" => CheckSearchableSnapshot(options),
            "shrink" => CheckShrink(options),
            _ => null,
        };
        if (problem is not null) file.Refuse(options, problem.What, problem.Remedy);
    }

    private static Problem? CheckAllocate(JsonObject options)
    {
        var attributes = Filters.SelectMany(filter => options[filter] as JsonObject ?? []);
        var invalid = attributes.FirstOrDefault(attribute => attribute.Value is not JsonValue).Key;
        if (invalid is not null) return new($"the attribute {invalid} is not a string", "write its values as \"a,b\"");

        var hasNumber = options.ContainsKey("number_of_replicas") || options.ContainsKey("total_shards_per_node");
        if (hasNumber || HasFilters(options)) return null;

        return new("the action allocate has no settings", "delete the action, or set number_of_replicas, include, exclude or require");
    }

    private static Problem? CheckChoice(JsonObject options, string name, params string[] choices)
    {
        if (options[name] is null || choices.Contains($"{options[name]}")) return null;

        return new($"{options[name]} is not a valid {name}", $"write {string.Join(" or ", choices)}, or delete it");
    }

    private static Problem? CheckRollover(JsonObject options)
    {
        if (options.Any(option => option.Key.StartsWith("max_", StringComparison.Ordinal))) return null;

        return new("the action rollover has no upper limit", "add a condition such as max_age or max_primary_shard_size");
    }

    private static Problem? CheckSearchableSnapshot(JsonObject options)
    {
        if (EsValue.Milliseconds($"{options["replicate_for"]}") <= 0)
            return new("replicate_for must be greater than 0", "delete it, or write a time span such as 7d");
        if ($"{options["force_merge_index"]}" == "false" && options.ContainsKey("force_merge_on_clone"))
            return new("force_merge_on_clone cannot be combined with force_merge_index: false", "delete one of them");

        return null;
    }

    private static Problem? CheckShrink(JsonObject options)
    {
        var size = options["max_primary_shard_size"];
        if (options.ContainsKey("number_of_shards") == size is not null)
            return new("the action shrink needs either number_of_shards or max_primary_shard_size", "set exactly one of them");
        if (EsValue.Bytes($"{size}") <= 0)
            return new("max_primary_shard_size must be greater than 0", "write a size such as 50gb");

        return null;
    }
}
