using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Operations.Restore.Lifecycles;
using Quorum.Rollout;

namespace Quorum.Features.Snapshots.Lifecycles;

/// <summary>
/// Keeps ILM away from restored indices until <see cref="RestoredLifecycles"/> has judged them. Restoring them without their policy would
/// also do that, but nothing would then tell which policy they had.
/// </summary>
internal sealed class LifecycleHold(ElasticsearchClient client, CancellationToken cancellation)
{
    /// <summary>
    /// The persistent cluster setting that says why Quorum keeps ILM stopped. If it is <see cref="Running"/>, the next restore or move that
    /// finishes starts ILM again. No release starts ILM for any other value.
    /// </summary>
    public const string FormerModeSetting = "cluster.metadata.quorum.ilm-mode";

    public const string Running = "RUNNING";

    /// <summary>ILM was running, and waits until the policies of a restored global state have been checked.</summary>
    public const string RestoringState = "RESTORING_STATE";

    /// <summary>The restored policies would delete live indices sooner, so a person must start ILM. They follow this prefix.</summary>
    public const string KeptStoppedPrefix = "KEPT_STOPPED ";

    /// <summary>Returns what the printed plan says about the hold.</summary>
    public static string[] PlanLines(RestoreSite target) => target.Nodes.All(SupportsIlmSkip)
        ? []
        : [$"  note    ILM is stopped until the restore has finished, because Elasticsearch {target.Oldest} cannot pause it for one index"];

    /// <summary>Prepares a restore of indices that may have a policy.</summary>
    /// <returns>The index settings that the restore request must have.</returns>
    public async Task<JsonObject> BeginAsync(RestoreSite target, LifecycleMark mark)
    {
        var settings = MarkOnlySettings(mark);
        var mode = await client.IlmModeAsync(cancellation);
        if (mode is null) return settings;

        if (target.Nodes.All(SupportsIlmSkip))
        {
            settings[IlmSettings.SkipSetting] = "true";
        }
        else if (mode == Running)
        {
            // There is no need to wait for STOPPED, because ILM begins no new action while it is STOPPING.
            await SaveFormerModeAsync(mode);
            await client.StopIlmAsync(cancellation);
        }

        return settings;
    }

    /// <summary>Returns the settings for an index that has no policy. ILM ignores it, but its saved progress must still go.</summary>
    public static JsonObject MarkOnlySettings(LifecycleMark mark)
    {
        var settings = new JsonObject { [LifecycleMark.Setting] = $"{mark}" };
        if (mark.Policy is not null) settings[LifecycleMark.CopySetting] = $"{mark}";
        return settings;
    }

    /// <summary>Starts ILM again if this run or an earlier one has stopped it.</summary>
    public async Task EndAsync()
    {
        if (!await HasStoppedIlmAsync()) return;

        await client.StartIlmAsync(cancellation);
        await SaveFormerModeAsync(mode: null);
    }

    public async Task<bool> IsActiveAsync() =>
        await HasStoppedIlmAsync() || (await client.IndexSettingsAsync(cancellation)).Any(LifecycleMark.IsMarked);

    /// <returns>The value of <see cref="FormerModeSetting"/>, or an empty string if it is not set.</returns>
    public async Task<string> FormerModeAsync() =>
        $"{(await client.ExplicitSettingsAsync(cancellation))["persistent"]?[FormerModeSetting]}";

    public Task SaveFormerModeAsync(string? mode) =>
        client.PutSettingsAsync(new Dictionary<string, string?> { [FormerModeSetting] = mode }, cancellation);

    private async Task<bool> HasStoppedIlmAsync() => await FormerModeAsync() == Running;

    private static bool SupportsIlmSkip(NodeInfo node) =>
        ElasticsearchVersion.Parse(node.Version) is { Major: 8, Minor: >= 19 } or { Major: 9, Minor: >= 1 } or { Major: > 9 };
}
