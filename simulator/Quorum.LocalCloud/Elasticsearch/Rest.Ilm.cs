using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The APIs that show and change the ILM step of each index. LifecycleRunner carries the steps out.
internal sealed partial class Rest
{
    private const string PolicySetting = "index.lifecycle.name";

    private static readonly string[] StepParts = ["phase", "action", "name"];

    private static readonly string[] PolicyRelatedSettings =
        [PolicySetting, LifecycleSteps.RolloverAlias, LifecycleSteps.IndexingComplete, LifecycleRunner.SkipSetting];

    private static readonly TimeSpan TimeToStopIlm = TimeSpan.FromMilliseconds(100);

    private LifecycleProgress ProgressOf(IndexState index)
    {
        var created = long.Parse(AllSettings(index)[CreationDate], CultureInfo.InvariantCulture);
        var saved = index.Outline.Lifecycle ?? new("new", "complete", "complete", created);
        return index.LifecycleStep is var (action, step) ? saved with { Action = action, Step = step } : saved;
    }

    private object? LifecycleInState(IndexState index)
    {
        if (index.Outline.Lifecycle is null && index.LifecycleStep is null) return null;

        var progress = ProgressOf(index);
        return new { phase = progress.Phase, action = progress.Action, step = progress.Step, creation_date = $"{progress.Date}" };
    }

    private UpdateOutcome StopIlm(RestCall call, ClusterState state)
    {
        if (state.IlmMode != "RUNNING") return UpdateOutcome.Done;

        world.Queue.After(TimeToStopIlm, Finish);
        return model.SetIlmMode(call.Node, "STOPPING");

        void Finish()
        {
            if (state.IlmMode != "STOPPING") return;

            var hasStopped = state.Master is { } master && model.SetIlmMode(master, "STOPPED") == UpdateOutcome.Done;
            if (!hasStopped) world.Queue.After(TimeToStopIlm, Finish);
        }
    }

    private Task<RestReply> RemovePolicyAsync(RestCall call)
    {
        var settingRemovals = PolicyRelatedSettings.ToDictionary(setting => setting, string? (_) => null);
        var response = new { has_failures = false, failed_indexes = Array.Empty<string>() };
        return UpdateAsync(call, state => UpdateEach(Find(state, call), Remove), _ => response);

        UpdateOutcome Remove(IndexState index)
        {
            model.PutLifecycle(call.Node, index, progress: null);
            return model.PutIndexSettings(call.Node, index, settingRemovals);
        }
    }

    private object ExplainLifecycle(RestCall call, ClusterState state)
    {
        var indices =
            from index in Find(state, call)
            let policy = index.Settings.GetValueOrDefault(PolicySetting)
            let progress = ProgressOf(index)
            where policy is { Length: > 0 } || !call.Flag("only_managed")
            select KeyValuePair.Create<string, object>(index.Name, policy is not { Length: > 0 }
                ? new { index = index.Name, managed = false }
                : new
                {
                    index = index.Name,
                    managed = true,
                    policy,
                    index_creation_date_millis = Millis(index.CreatedAt),
                    lifecycle_date_millis = LifecycleRunner.AgeOriginOf(index, progress),
                    age = TimeValue.Format(model.Now - index.CreatedAt),
                    phase = progress.Phase,
                    action = progress.Action,
                    step = progress.Step,
                    skip = index.Settings.GetValueOrDefault(LifecycleRunner.SkipSetting) == "true",
                });
        return new { indices = indices.ToDictionary() };
    }

    private UpdateOutcome MoveToStep(RestCall call, ClusterState state)
    {
        var json = call.Json("current_step", "next_step");
        var index = state.Index(call["index"]!) ?? throw RestError.Argument($"index [{call["index"]}] does not exist");
        if (!index.Settings.TryGetValue(PolicySetting, out var policy))
            throw RestError.Argument($"index [{index.Name}] is not associated with an Index Lifecycle Policy");
        var progress = ProgressOf(index);
        var current = new JsonObject { ["phase"] = progress.Phase, ["action"] = progress.Action, ["name"] = progress.Step };
        if (!JsonNode.DeepEquals(json["current_step"], current))
            throw RestError.Argument($"index [{index.Name}] is not on current step [{json["current_step"]?.ToJsonString()}]");
        if (json["next_step"] is not JsonObject next || !StepParts.All(next.ContainsKey))
            throw RestError.NotModelled(call, "a next_step without phase, action and name");
        var phase = Definitions.Of(state, Definitions.Ilm).GetValueOrDefault(policy)?["policy"]?["phases"]?[$"{next["phase"]}"];
        if (phase is null || (phase["actions"]?[$"{next["action"]}"] is null && $"{next["action"]}" != "complete"))
            throw RestError.Argument($"step [{next.ToJsonString()}] for index [{index.Name}] with policy [{policy}] does not exist");
        var moved = progress with { Phase = $"{next["phase"]}", Action = $"{next["action"]}", Step = $"{next["name"]}" };
        return model.PutLifecycle(call.Node, index, moved with { CachedPhase = phase.ToJsonString() });
    }
}
