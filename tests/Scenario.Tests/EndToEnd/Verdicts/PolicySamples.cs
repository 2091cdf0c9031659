using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Verdicts;

/// <summary>Generates lifecycle and snapshot policies, some with typical mistakes.</summary>
internal sealed class PolicySamples(RandomChoices random)
{
    public JsonObject Lifecycle()
    {
        var phases = random.Object(
            ("hot", 60, () =>
                Phase("rollover", "set_priority forcemerge shrink readonly downsample searchable_snapshot")),
            ("warm", 45, () => Phase("allocate", "set_priority forcemerge shrink migrate downsample unfollow")),
            ("cold", 30, () => Phase("set_priority", "allocate readonly freeze downsample searchable_snapshot")),
            ("frozen", 8, () => Phase("searchable_snapshot", "unfollow")),
            ("delete", 50, () => Phase("delete", "wait_for_snapshot")));
        return new() { ["policy"] = random.Object(("phases", 99, () => phases), ("deprecated", 5, random.Flag)) };
    }

    public JsonObject Snapshot(string repository) => random.Object(
        ("name", 99, Name),
        ("schedule", 99, Schedule),
        ("repository", 99, () => random.Value($"'{repository}'", $"'{repository}' | 'nowhere' | ''")),
        ("config", 40, () => random.Value(
            "{} | {'indices': ['a-*']} | {'include_global_state': false} | {'metadata': {'by': 'us'}}",
            "{'metadata': {'policy': 'a'}} | {'metadata': 'a'} | [] | null")),
        ("retention", 60, () =>
            random.Object(
                ("expire_after", 70, random.Time), ("min_count", 50, random.Number), ("max_count", 50, random.Number))));

    private JsonNode? Name() => random.Value(
        "'<noon-{now/d}>' | 'noon' | '<a-{now/M{yyyy.MM}}>' | '<a-{now-1d/d}>' | 'a:b' "
        + "| '<a-{now/d{yyyy.MM.dd|+02:00}}>'",
        "'noon-{now/d}' | '<Noon-{now/d}>' | '<a-{now/x}>' | '<a-{now/d>' | '<a-{now{yyyy/MM}}>' | '<a-{now{MMM}}>' "
        + "| 'a b' | '_a' | 'a#b' | '' | 5 | '<a-{today}>' | '<a-{now/d}'");

    // No schedule here is too frequent, because the test nodes do not enforce a minimum interval as Elastic's nodes do.
    private JsonNode? Schedule() => random.Value(
        "'0 30 1 * * ?' | '0 0 3 ? * SUN' | '0 0 3 ? * mon-fri' | '0 0 1 L * ?' | '0 0 1 ? * 6#3' "
        + "| '0 0/30 * * * ?' | '6h' | '1D'",
        "'30 1 * * *' | '0 30 1 * * *' | '0 0 24 * * ?' | '0 0 x * * ?' | '0 0 1 ? * FOO' | '0 0 1 ? * MON#6' | '1w' "
        + "| '0s' | '@daily' | '0 0 1 L,5 * ?' | '? 0 1 * * ?' | '0 0 1 ? * MONDAY' | '0 0 1 ? * 0'");

    private JsonObject Phase(string mainAction, string optionalActions)
    {
        var actions = new JsonObject();
        if (random.WithChance(80)) actions[mainAction] = Action(mainAction);
        foreach (var name in optionalActions.Split(' ').Where(_ => random.WithChance(15))) actions[name] = Action(name);
        if (random.WithChance(2)) actions[random.Pick(["rollover", "delete", "force_merge"])] = new JsonObject();

        return random.Object(("min_age", 60, random.Time), ("actions", 99, () => actions));
    }

    private JsonNode? Action(string name) => name switch
    {
        "rollover" => random.Object(
            ("max_age", 70, random.Time),
            ("max_primary_shard_size", 60, random.Size),
            ("max_docs", 20, random.Number),
            ("min_docs", 10, random.Number),
            ("max_sise", 2, random.Size)),
        "set_priority" => random.Object(("priority", 97, random.Number)),
        "forcemerge" => random.Object(
            ("max_num_segments", 95, random.Number),
            ("index_codec", 30, () => random.Value("'best_compression'", "'lz4'"))),
        "shrink" => random.Object(
            ("number_of_shards", 70, random.Number),
            ("max_primary_shard_size", 25, random.Size),
            ("allow_write_after_shrink", 10, random.Flag)),
        "allocate" => random.Object(
            ("number_of_replicas", 70, random.Number),
            ("total_shards_per_node", 20, random.Number),
            ("require", 40, () => random.Value("{'zone': 'a'} | {'rack': 1}", "{} | {'zone': ['a']} | 'a'"))),
        "downsample" => random.Object(
            ("fixed_interval", 97, () => random.Value("'1h' | '2h' | '90m' | '1d'", "'1w' | 5")),
            ("sampling_method", 10, () => random.Value("'last_value'", "'first'"))),
        "searchable_snapshot" => random.Object(
            ("snapshot_repository", 97, () => random.Value("'a'", "'b' | ''")), ("force_merge_index", 20, random.Flag)),
        "migrate" => random.Object(("enabled", 60, random.Flag)),
        "delete" => random.Object(("delete_searchable_snapshot", 20, random.Flag)),
        "wait_for_snapshot" => random.Value("{} | {'policy': ''}", "{'policy': 5}"),
        _ => random.Value("{}", "true | null | {'enabled': true}"),
    };
}
