using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Carries out the steps of an index's cached phase. Only the steps that wait, or that change an index, are modelled.</summary>
/// <param name="nowMillis">The time in Unix milliseconds.</param>
internal sealed class LifecycleSteps(ClusterModel model, Rest rest, ClusterState state, IndexState index, long nowMillis)
{
    public const string RolloverAlias = "index.lifecycle.rollover_alias", IndexingComplete = "index.lifecycle.indexing_complete";

    private const string WaitForLeases = "wait-for-shard-history-leases";

    private static readonly (string Action, string Step)[] StepOrder =
    [
        ("rollover", "check-rollover-ready"),
        ("allocate", "allocate"), ("allocate", "check-allocation"),
        ("migrate", "migrate"), ("migrate", "check-migration"),
        ("shrink", "branch-check-prerequisites"), ("shrink", WaitForLeases), ("shrink", "set-single-node-allocation"),
        ("shrink", "check-shrink-allocation"), ("shrink", "shrunk-shards-allocated"),
        ("forcemerge", "check-ts-end-time-passed"), ("forcemerge", "segment-count"),
        ("delete", WaitForLeases), ("delete", "delete"),
        ("complete", "complete"),
    ];

    private ElasticsearchNode Master => state.Master!;

    public static LifecycleProgress FirstStep(LifecycleProgress progress) => FirstApplicableStep(StepOrder, progress);

    /// <returns>The next step, or null if the index stays at this one.</returns>
    public LifecycleProgress? RunStep(LifecycleProgress progress, bool isPoll) => progress.Step switch
    {
        "check-rollover-ready" when isPoll => RollOver(progress),
        WaitForLeases or "check-ts-end-time-passed" or "segment-count" when isPoll => NextStep(progress),
        "allocate" =>
            PutSetting(progress, "index.number_of_replicas", $"{ActionsOf(progress)["allocate"]!["number_of_replicas"] ?? index.Replicas}"),
        "migrate" =>
            PutSetting(progress, IndexState.TierSetting, progress.Phase == "warm" ? "data_warm,data_hot" : "data_cold,data_warm,data_hot"),
        "check-allocation" or "check-migration" when AllCopiesActive(index) => NextStep(progress),
        "branch-check-prerequisites" =>
            ShrinksToOneShard(progress) ? NextStep(progress) : NextStep(progress with { Step = "shrunk-shards-allocated" }),
        "set-single-node-allocation" when index.Shards[0].Primary.Node is { } node => PinToShrinkNode(progress, node),
        "check-shrink-allocation" when index.Shards.All(HasCopyOnShrinkNode) => Shrink(progress),
        "shrunk-shards-allocated" when state.Index(progress.ShrinkTarget ?? "") is { } target && AllCopiesActive(target) =>
            ReplaceWithShrunken(progress, target),
        "delete" => Delete(),
        _ => null,
    };

    private static JsonNode ActionsOf(LifecycleProgress progress) =>
        JsonNode.Parse(progress.CachedPhase ?? "{}")!["actions"] ?? new JsonObject();

    private static LifecycleProgress NextStep(LifecycleProgress progress) =>
        FirstApplicableStep(StepOrder.SkipWhile(step => step != (progress.Action, progress.Step)).Skip(1), progress);

    private static LifecycleProgress FirstApplicableStep(IEnumerable<(string Action, string Step)> steps, LifecycleProgress progress)
    {
        var actions = ActionsOf(progress);
        var (action, step) = steps.First(each => each.Action switch
        {
            "complete" => true,
            "migrate" => progress.Phase is "warm" or "cold" && $"{actions["migrate"]?["enabled"]}" != "false",
            _ => actions[each.Action] is not null,
        });
        return progress with { Action = action, Step = step };
    }

    private static bool AllCopiesActive(IndexState candidate) => candidate.Shards.All(shard => shard.ActiveCopies == shard.Copies.Count);

    private bool ShrinksToOneShard(LifecycleProgress progress) =>
        index.Shards.Length > 1 && $"{ActionsOf(progress)["shrink"]!["number_of_shards"]}" == "1";

    private bool HasCopyOnShrinkNode(ShardGroup shard) =>
        shard.Copies.Exists(copy => copy.Active && copy.Node!.Id == index.Settings.GetValueOrDefault(LifecycleAction.Pin));

    private LifecycleProgress? RollOver(LifecycleProgress progress)
    {
        if ((Rest.StreamOf(index) ?? index.Settings.GetValueOrDefault(RolloverAlias)) is not { } rolloverTarget) return null;

        // Elasticsearch does not look up the time of the rollover if this setting is already on, so the age starts again.
        if (index.Settings.GetValueOrDefault(IndexingComplete) == "true") return NextStep(progress with { Date = nowMillis });

        try
        {
            var isMember = Rest.StreamOf(index) is not null || index.Outline.Aliases.ContainsKey(rolloverTarget);
            if (isMember && Rest.WriteIndexOf(state, rolloverTarget) == index && ShouldRollOver(ActionsOf(progress)["rollover"]!))
                rest.RollOver(new(Master, new DefaultHttpContext().Request, "", default), state, rolloverTarget, index);
        }
        catch (RestError)
        {
            // ILM tries a failed rollover again at its next poll.
        }

        return index.Outline.Rollovers?.TryGetValue(rolloverTarget, out var time) == true
            ? PutSetting(progress with { Date = time }, IndexingComplete, "true")
            : null;
    }

    private bool ShouldRollOver(JsonNode limits)
    {
        var documents = Documents().Count();
        var age = nowMillis - LifecycleRunner.NumericSetting(index, "index.creation_date");
        var isOld = age >= TimeValue.Parse((string?)limits["max_age"])?.TotalMilliseconds;
        var hasMaxDocs = long.TryParse($"{limits["max_docs"]}", out var max) && documents >= max;
        return documents > 0 && (isOld || hasMaxDocs);
    }

    private IEnumerable<Document> Documents() =>
        ClusterModel.SnapshotContent([index])[0].Documents.SelectMany(shard => shard).Where(document => !document.Deleted);

    private LifecycleProgress PinToShrinkNode(LifecycleProgress progress, ElasticsearchNode node)
    {
        model.PutIndexSettings(Master, index, new Dictionary<string, string?>
        {
            [IndexState.WriteBlockSetting] = "true",
            [IndexState.MostPerNodeSetting] = null,
            [LifecycleAction.Pin] = node.Id,
        });

        // Elasticsearch's random ID has four characters, of which any can be a hyphen.
        return NextStep(progress with { ShrinkTarget = $"shrink-{nowMillis / 1000 % 4096:x3}--{index.Name}" });
    }

    private LifecycleProgress Shrink(LifecycleProgress progress)
    {
        var settings = index.Settings.Where(setting => setting.Key != LifecycleAction.Pin).ToDictionary();
        settings["index.creation_date"] = $"{nowMillis}";
        var targetProgress = progress with { Step = "is-shrunken-index" };
        var outline = index.Outline with
        {
            Aliases = IndexOutline.None.Aliases,
            IsOutsideStream = true,
            Lifecycle = targetProgress,
            Rollovers = null,
        };
        model.CreateIndex(Master, progress.ShrinkTarget!, shards: 1, index.Replicas, settings, seed: [[.. Documents()]], outline: outline);
        return NextStep(progress);
    }

    private LifecycleProgress? ReplaceWithShrunken(LifecycleProgress progress, IndexState target)
    {
        var isInStream = Rest.StreamOf(index) is not null;
        var aliases = index.Outline.Aliases.ToDictionary();
        if (!isInStream) aliases[index.Name] = "{}";

        var outline = target.Outline with { Aliases = aliases, IsOutsideStream = !isInStream, Lifecycle = NextStep(progress) };
        model.PutOutlines(Master, new Dictionary<string, IndexOutline> { [target.Name] = outline });
        model.DeleteIndex(Master, index.Name);
        return null;
    }

    private LifecycleProgress? Delete()
    {
        // ILM cannot delete a write index beside other backing indices. If it is the only one, ILM deletes the entire data stream.
        var stream = Rest.StreamOf(index);
        var isWriteIndex = stream is not null && Rest.WriteIndexOf(state, stream) == index;
        if (!isWriteIndex || state.Indices.Count(each => Rest.StreamOf(each) == stream) == 1) model.DeleteIndex(Master, index.Name);
        return null;
    }

    private LifecycleProgress PutSetting(LifecycleProgress progress, string setting, string value)
    {
        model.PutIndexSettings(Master, index, new Dictionary<string, string?> { [setting] = value });
        return NextStep(progress);
    }
}
