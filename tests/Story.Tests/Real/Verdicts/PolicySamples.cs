using System.Text.Json.Nodes;

namespace Quorum.Stories.Real.Verdicts;

/// <summary>Generates lifecycle and snapshot policies, some with typical mistakes.</summary>
internal sealed class PolicySamples(RandomChoices dice)
{
    public JsonObject Lifecycle()
    {
        var phases = dice.Object(
            ("hot", 60, () =>
                Phase("rollover", "set_priority forcemerge shrink readonly downsample searchable_snapshot")),
            ("warm", 45, () => Phase("allocate", "set_priority forcemerge shrink migrate downsample unfollow")),
            ("cold", 30, () => Phase("set_priority", "allocate readonly freeze downsample searchable_snapshot")),
            ("frozen", 8, () => Phase("searchable_snapshot", "unfollow")),
            ("delete", 50, () => Phase("delete", "wait_for_snapshot")));
        return new() { ["policy"] = dice.Object(("phases", 99, () => phases), ("deprecated", 5, dice.Flag)) };
    }

    public JsonObject Snapshot(string repository) => dice.Object(
        ("name", 99, Name),
        ("schedule", 99, Schedule),
        ("repository", 99, () => dice.Value($"'{repository}'", $"'{repository}' | 'nowhere' | ''")),
        ("config", 40, () => dice.Value(
            "{} | {'indices': ['a-*']} | {'include_global_state': false} | {'metadata': {'by': 'us'}}",
            "{'metadata': {'policy': 'a'}} | {'metadata': 'a'} | [] | null")),
        ("retention", 60, () =>
            dice.Object(
                ("expire_after", 70, dice.Time), ("min_count", 50, dice.Number), ("max_count", 50, dice.Number))));

    private JsonNode? Name() => dice.Value(
        "'<noon-{now/d}>' | 'noon' | '<a-{now/M{yyyy.MM}}>' | '<a-{now-1d/d}>' | 'a:b' "
        + "| '<a-{now/d{yyyy.MM.dd|+02:00}}>'",
        "'noon-{now/d}' | '<Noon-{now/d}>' | '<a-{now/x}>' | '<a-{now/d>' | '<a-{now{yyyy/MM}}>' | '<a-{now{MMM}}>' "
        + "| 'a b' | '_a' | 'a#b' | '' | 5 | '<a-{today}>' | '<a-{now/d}'");

    // No schedule here is too frequent, because the test nodes do not enforce a minimum interval as Elastic's nodes do.
    private JsonNode? Schedule() => dice.Value(
        "'0 30 1 * * ?' | '0 0 3 ? * SUN' | '0 0 3 ? * mon-fri' | '0 0 1 L * ?' | '0 0 1 ? * 6#3' "
        + "| '0 0/30 * * * ?' | '6h' | '1D'",
        "'30 1 * * *' | '0 30 1 * * *' | '0 0 24 * * ?' | '0 0 x * * ?' | '0 0 1 ? * FOO' | '0 0 1 ? * MON#6' | '1w' "
        + "| '0s' | '@daily' | '0 0 1 L,5 * ?' | '? 0 1 * * ?' | '0 0 1 ? * MONDAY' | '0 0 1 ? * 0'");

    private JsonObject Phase(string usual, string others)
    {
        var actions = new JsonObject();
        if (dice.Percent(80)) actions[usual] = Action(usual);
        foreach (var name in others.Split(' ').Where(_ => dice.Percent(15))) actions[name] = Action(name);
        if (dice.Percent(2)) actions[dice.Pick(["rollover", "delete", "force_merge"])] = new JsonObject();

        return dice.Object(("min_age", 60, dice.Time), ("actions", 99, () => actions));
    }

    private JsonNode? Action(string name) => name switch
    {
        "rollover" => dice.Object(
            ("max_age", 70, dice.Time),
            ("max_primary_shard_size", 60, dice.Size),
            ("max_docs", 20, dice.Number),
            ("min_docs", 10, dice.Number),
            ("max_sise", 2, dice.Size)),
        "set_priority" => dice.Object(("priority", 97, dice.Number)),
        "forcemerge" => dice.Object(
            ("max_num_segments", 95, dice.Number),
            ("index_codec", 30, () => dice.Value("'best_compression'", "'lz4'"))),
        "shrink" => dice.Object(
            ("number_of_shards", 70, dice.Number),
            ("max_primary_shard_size", 25, dice.Size),
            ("allow_write_after_shrink", 10, dice.Flag)),
        "allocate" => dice.Object(
            ("number_of_replicas", 70, dice.Number),
            ("total_shards_per_node", 20, dice.Number),
            ("require", 40, () => dice.Value("{'zone': 'a'} | {'rack': 1}", "{} | {'zone': ['a']} | 'a'"))),
        "downsample" => dice.Object(
            ("fixed_interval", 97, () => dice.Value("'1h' | '2h' | '90m' | '1d'", "'1w' | 5")),
            ("sampling_method", 10, () => dice.Value("'last_value'", "'first'"))),
        "searchable_snapshot" => dice.Object(
            ("snapshot_repository", 97, () => dice.Value("'a'", "'b' | ''")), ("force_merge_index", 20, dice.Flag)),
        "migrate" => dice.Object(("enabled", 60, dice.Flag)),
        "delete" => dice.Object(("delete_searchable_snapshot", 20, dice.Flag)),
        "wait_for_snapshot" => dice.Value("{} | {'policy': ''}", "{'policy': 5}"),
        _ => dice.Value("{}", "true | null | {'enabled': true}"),
    };
}
