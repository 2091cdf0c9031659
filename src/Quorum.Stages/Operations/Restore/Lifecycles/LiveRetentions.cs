using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations;
using Quorum.Features.Retentions;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Lifecycles;

/// <summary>
/// Protects the live indices from the older lifecycle policies of a restored global state. ILM is stopped before the restore, and may start
/// again only if the final policies delete no live index sooner than the former ones.
/// </summary>
internal sealed class LiveRetentions(RestoreSession session)
{
    private ElasticsearchClient Client => session.Client;

    private CancellationToken Cancellation => session.Run.Cancellation;

    private LifecycleHold Hold => new(Client, Cancellation);

    public static IEnumerable<string> PlanLines(RestoreSite target)
    {
        yield return "  note    ILM is stopped until cluster/ is applied, and stays stopped if a live index would be deleted sooner";
        yield return "  note    transforms return to their saved state, so check which of them run afterwards";
        if (target.Oldest is { Major: < 8 } or { Major: 8, Minor: < 7 })
            yield return $"  warning Elasticsearch {target.Oldest} also restores whether ILM runs. Until Quorum has stopped it again, "
                + "an older retention can delete live indices; first check that no retention was raised since the snapshot";
    }

    /// <summary>Returns false if no unfinished restore of the global state can still be keeping ILM stopped.</summary>
    public async Task<bool> MayBeHeldAsync() =>
        await Client.IlmModeAsync(Cancellation) != LifecycleHold.Running
        && !(await Hold.FormerModeAsync()).StartsWith(LifecycleHold.KeptStoppedPrefix, StringComparison.Ordinal);

    /// <summary>Adds the live retentions to a new record, and notes whether ILM must be started afterwards.</summary>
    /// <param name="earlier">An unfinished restore of the global state. The live policies may already come from its snapshot.</param>
    public async Task<RestoreRecord> AddToAsync(RestoreRecord record, RestoreRecord? earlier)
    {
        if (await Client.IlmModeAsync(Cancellation) is not { } mode) return record;

        var wasRunning = mode == LifecycleHold.Running
            || FormerModeOf(record) is LifecycleHold.Running or LifecycleHold.RestoringState
            || FormerModeOf(earlier) == LifecycleHold.RestoringState;

        var placement = record.Placement.ToDictionary();
        if (wasRunning) placement[LifecycleHold.FormerModeSetting] = LifecycleHold.RestoringState;
        return record with { Placement = placement, Retentions = earlier?.Retentions ?? await ReadRetentionsAsync() };
    }

    /// <summary>Keeps ILM stopped across the request that restores the global state.</summary>
    public async Task RunStoppedAsync(RestoreRecord record, Func<Task> restore)
    {
        if (FormerModeOf(record) == LifecycleHold.RestoringState) await Hold.SaveFormerModeAsync(LifecycleHold.RestoringState);
        if (record.Retentions is not null) await StopAsync();
        await restore();

        // Before 8.7, the global state includes ILM's mode.
        if (record.Retentions is not null) await StopAsync();
    }

    /// <summary>
    /// Compares the final policies with the recorded retentions. If nothing is in danger, it lets <see cref="RestoredLifecycles"/> start
    /// ILM.
    /// </summary>
    /// <param name="restored">The indices that this restore has brought.</param>
    /// <returns>An error if an index that existed before the restore would be deleted sooner.</returns>
    public async Task<List<Problem>> CheckAsync(RestoreRecord? record, IEnumerable<string> restored)
    {
        if (record?.Retentions is null) return [];

        var former = new FormerPolicies(record.Retentions);
        var restoredNames = restored.Select(IndexNameVariants.OriginalName).ToHashSet();
        var shortened = (await ReadLiveIndicesAsync()).FindAll(index => ExistedBefore(index) && IsShortened(index));
        if (shortened is [])
        {
            if (await Hold.FormerModeAsync() == LifecycleHold.RestoringState) await Hold.SaveFormerModeAsync(LifecycleHold.Running);
            return [];
        }

        foreach (var policy in shortened.GroupBy(Describe, index => index.Name))
            session.Run.Output.Say($"The ILM policy {policy.Key} has changed, and manages {Words.ShortList(policy)}");

        var policies = Words.ShortList(shortened.Select(Describe));
        await Hold.SaveFormerModeAsync(LifecycleHold.KeptStoppedPrefix + policies);
        await StopAsync();
        return [LifecycleWarnings.KeptStopped(policies)];

        bool ExistedBefore(HeldIndex index) =>
            record.ExistedBefore(index.Index) && !restoredNames.Contains(IndexNameVariants.OriginalName(index.Name));

        RetentionTerms FormerOf(HeldIndex index) => former.TermsOf(index.Mark.Policy!, TermsOf(index));

        bool IsShortened(HeldIndex index) => !RetentionRule.Default.IsHarmless(FormerOf(index), TermsOf(index));

        string Describe(HeldIndex index) => $"{index.Mark.Policy} ({RetentionRule.Describe(FormerOf(index), TermsOf(index))})";
    }

    private static string FormerModeOf(RestoreRecord? record) => record?.Placement.GetValueOrDefault(LifecycleHold.FormerModeSetting) ?? "";

    private static RetentionTerms TermsOf(HeldIndex index) =>
        RetentionTerms.OfLifecyclePolicy(JsonTree.Flatten(new JsonObject { ["policy.phases"] = index.Phases?.DeepClone() }));

    private async Task<string> ReadRetentionsAsync()
    {
        var expiring = (await ReadLiveIndicesAsync()).Where(index => TermsOf(index).Fields.Count > 0);
        return string.Join(' ', expiring.Select(index => FormerPolicies.EntryOf(index.Mark.Policy!, TermsOf(index))).Distinct());
    }

    /// <summary>Reads the team's indices that have a policy. Restored indices are left to <see cref="RestoredLifecycles"/>.</summary>
    private Task<List<HeldIndex>> ReadLiveIndicesAsync() => new HeldIndexReader(Client, Cancellation).ReadAsync(
        session.Run.Context.Clock.Now,
        index => !string.IsNullOrEmpty(index[IlmSettings.PolicySetting])
            && !LifecycleMark.IsMarked(index)
            && FullSnapshots.UserIndexNames([index.Name]).Count > 0);

    private async Task StopAsync()
    {
        if (await Client.IlmModeAsync(Cancellation) == LifecycleHold.Running) await Client.StopIlmAsync(Cancellation);
    }
}
