using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The ILM step of each index. Simulated nodes do not run policies, so an index stays at its first step unless _ilm/move moves it.
public sealed partial class Rest
{
    private const string PolicySetting = "index.lifecycle.name";

    private static readonly string[] StepParts = ["phase", "action", "name"];

    private static string StepKey(IndexState index) => $"/_ilm/move/{index.Uuid}";

    private static JsonNode StepOf(ClusterState state, IndexState index) => state.Definitions.TryGetValue(StepKey(index), out var moved)
        ? JsonNode.Parse(moved)!
        : new JsonObject { ["phase"] = "new", ["action"] = "complete", ["name"] = "complete" };

    private object ExplainLifecycle(RestCall call, ClusterState state)
    {
        var indices =
            from index in Find(state, call)
            let policy = index.Settings.GetValueOrDefault(PolicySetting)
            let step = StepOf(state, index)
            where policy is { Length: > 0 } || !call.Flag("only_managed")
            select KeyValuePair.Create<string, object>(index.Name, policy is not { Length: > 0 }
                ? new { index = index.Name, managed = false }
                : new
                {
                    index = index.Name,
                    managed = true,
                    policy,
                    index_creation_date_millis = Millis(index.CreatedAt),
                    lifecycle_date_millis = Millis(index.CreatedAt),
                    age = TimeValue.Format(model.Now - index.CreatedAt),
                    phase = step["phase"],
                    action = index.LifecycleStep?.Action ?? step["action"],
                    step = index.LifecycleStep?.Name ?? step["name"],
                    skip = false,
                });
        return new { indices = indices.ToDictionary() };
    }

    private UpdateOutcome MoveToStep(RestCall call, ClusterState state)
    {
        var json = call.Json("current_step", "next_step");
        var index = state.Index(call["index"]!) ?? throw RestError.Argument($"index [{call["index"]}] does not exist");
        if (!index.Settings.TryGetValue(PolicySetting, out var policy))
            throw RestError.Argument($"index [{index.Name}] is not associated with an Index Lifecycle Policy");
        if (!JsonNode.DeepEquals(json["current_step"], StepOf(state, index)))
            throw RestError.Argument($"index [{index.Name}] is not on current step [{json["current_step"]?.ToJsonString()}]");
        if (json["next_step"] is not JsonObject next || !StepParts.All(next.ContainsKey))
            throw RestError.NotModelled(call, "a next_step without phase, action and name");
        var phase = Definitions.Of(state, Definitions.Ilm).GetValueOrDefault(policy)?["policy"]?["phases"]?[$"{next["phase"]}"];
        if (phase is null || (phase["actions"]?[$"{next["action"]}"] is null && $"{next["action"]}" != "complete"))
            throw RestError.Argument($"step [{next.ToJsonString()}] for index [{index.Name}] with policy [{policy}] does not exist");
        return model.PutDefinition(call.Node, StepKey(index), next.ToJsonString());
    }
}
