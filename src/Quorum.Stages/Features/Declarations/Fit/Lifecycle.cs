using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Fit;

/// <summary>Checks that an index can pass through every phase of its lifecycle policy, and that no data stream is lost.</summary>
internal sealed class Lifecycle(Definition policy)
{
    private const string AddRollover = "add \"rollover\": { \"max_age\": \"1d\" } to the actions of the policy's hot phase";

    /// <summary>The phases in their order, each with the tiers to which it moves an index.</summary>
    private static readonly (string Name, string? Tiers)[] Phases =
    [
        ("hot", null),
        ("warm", "data_warm,data_hot"),
        ("cold", "data_cold,data_warm,data_hot"),
        ("frozen", "data_frozen"),
    ];

    /// <summary>Such a policy suits dated indices. In a data stream, ILM deletes the only index together with the stream.</summary>
    public bool DeletesWithoutRollover => Deletes && !RollsOver;

    private bool RollsOver => Actions("hot")?["rollover"] is not null;

    private bool Deletes => Actions("delete")?["delete"] is not null;

    /// <summary>Returns the problem of the earliest phase that has one, because an index never gets past that phase.</summary>
    public Incompatibility? CheckPhases(NewIndex index, Placement placement)
    {
        foreach (var (phase, tiers) in Phases)
        {
            var actions = Actions(phase);
            if (actions is null) continue;

            var shrinkProblem = CheckShrink(index, actions["shrink"] as JsonObject, phase);
            if (shrinkProblem is not null) return shrinkProblem;

            index = index.With(SettingsOf(actions, tiers));
            var incompatibility = placement.Check(index);
            if (incompatibility is null) continue;

            var problem = $"in the phase {phase}, {incompatibility.What}, so an index would be stuck in that phase";
            return new(policy, problem, incompatibility.Remedy);
        }

        return null;
    }

    /// <summary>
    /// Warns if a lifecycle phase sets the replicas to 0. Phases in which the index is a searchable snapshot are exempt, because the
    /// snapshot repository then has a copy of the data.
    /// </summary>
    public Incompatibility? CheckReplicas()
    {
        var phasesBeforeMount = Phases.Select(phase => phase.Name)
            .TakeWhile(phase => Actions(phase)?["searchable_snapshot"] is null);
        var phase = phasesBeforeMount.FirstOrDefault(each => $"{AllocateAction(Actions(each))?["number_of_replicas"]}" == "0");
        if (phase is null) return null;

        var problem = $"the phase {phase} removes all replicas, so its indices would fail the smoke test "
            + "and halt every roll";
        return new(policy, problem, "keep at least one replica");
    }

    public Incompatibility? CheckDeletePhase() => Actions("delete") is null || Deletes
        ? null
        : new(policy, "the delete phase has no delete action, so it deletes nothing", "add \"delete\": {} to the phase's actions");

    /// <summary>Checks a data stream whose write index has this policy. An index never returns to a hot phase that it has passed.</summary>
    public Incompatibility? CheckStream(string stream) => DeletesWithoutRollover
        ? new(
            policy,
            WholeStreamIsDeleted($"the whole data stream {stream}"),
            $"{AddRollover}, and deploy it. Then start a new index: {Superuser.Curl("POST", $"/{stream}/_rollover")}",
            IsRefused: true)
        : null;

    /// <summary>Checks that the policy's rollover is compatible with an index template that uses the policy.</summary>
    public Incompatibility? CheckRollover(NewIndex index)
    {
        if (index.IsInDataStream && DeletesWithoutRollover)
            return new(index.Template, WholeStreamIsDeleted("each whole data stream of this template"), $"{AddRollover}", IsRefused: true);
        if (index.IsInDataStream || !RollsOver) return null;

        var alias = index[IlmSettings.RolloverAlias];
        if (alias is null)
        {
            return new(
                index.Template,
                $"{policy.Id} has a rollover action, but this template defines neither a data stream nor {IlmSettings.RolloverAlias}; "
                    + "the policy would stop with an error, and delete nothing",
                $"add \"data_stream\": {{}} or {IlmSettings.RolloverAlias} to the template, or delete the rollover from the policy");
        }

        var source = index.Parts.FirstOrDefault(part => SetsAlias(part, alias.Value));
        if (source is null) return null;

        return new(
            source,
            $"this template gives every new index the rollover alias {alias.Value}, so Elasticsearch "
                + "would reject every rollover",
            "delete the alias from the template, and add it only to the first index");
    }

    /// <summary>An alias has only one write index. A data stream's alias is exempt, because it points to streams.</summary>
    public static IEnumerable<Incompatibility> FindWriteAliases(Definition template) =>
        from alias in template.Body["template"]?["aliases"] as JsonObject ?? []
        where template.Body["data_stream"] is null && $"{(alias.Value as JsonObject)?["is_write_index"]}" == "true"
        select new Incompatibility(
            template,
            $"every new index would be the write index of the alias {alias.Key}, so Elasticsearch would reject the second index",
            "delete is_write_index from the template, and set it only on the first index");

    private static bool SetsAlias(Definition template, string alias) =>
        template.Body["template"]?["aliases"] is JsonObject aliases && aliases.ContainsKey(alias);

    private string WholeStreamIsDeleted(string streams) =>
        $"{policy.Id} deletes but has no rollover, so ILM would delete {streams}, with its newest documents";

    private Incompatibility? CheckShrink(NewIndex index, JsonObject? shrink, string phase)
    {
        var shards = NewIndex.ToNumber($"{shrink?["number_of_shards"]}");
        var isFromIndexTemplate = index.Template.Id.Kind == Kind.Template;
        if (shards is null or < 1 || !isFromIndexTemplate || index.Shards % shards == 0) return null;

        var shardCountText = Words.Count(index.Shards, "shard");
        var problem = $"the phase {phase} cannot shrink the {shardCountText} of {index.Template.Id} to {shards}";
        return new(policy, problem, $"choose a number of shards that is a factor of {index.Shards}");
    }

    /// <summary>Returns the index settings that the actions of one phase write.</summary>
    private IEnumerable<SourcedSetting> SettingsOf(JsonObject actions, string? tiers)
    {
        var migrates = $"{(actions["migrate"] as JsonObject)?["enabled"]}" != "false";
        if (tiers is not null && migrates) yield return new(Placement.TierPreference, tiers, policy);

        if (actions["shrink"] is JsonObject shrink)
            yield return new("index.number_of_shards", $"{shrink["number_of_shards"] ?? 1}", policy);

        foreach (var (path, value) in JsonTree.Leaves(AllocateAction(actions) ?? []))
        {
            if (value is JsonObject) continue;

            var name = path == "number_of_replicas" ? $"index.{path}" : Placement.AllocationPrefix + path;
            yield return new(name, $"{value}", policy);
        }
    }

    private static JsonObject? AllocateAction(JsonObject? actions) => actions?["allocate"] as JsonObject;

    private JsonObject? Actions(string phase) => policy.Body["policy"]?["phases"]?[phase]?["actions"] as JsonObject;
}
