using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots.Lifecycles;

/// <summary>Finds what a restore has left behind that keeps ILM from working, or would let it delete an index unexpectedly.</summary>
internal sealed class LifecycleWarnings(ElasticsearchClient client, CancellationToken cancellation)
{
    /// <summary>Returns the commands that detach the indices completely. One request has room for only so many names.</summary>
    public static Remedy DetachCommands(string purpose, IEnumerable<string> indices) => Remedy.Join(
        from batch in ElasticsearchClient.InBatches(indices)
        let names = string.Join(',', batch.Split(',').Select(Uri.EscapeDataString))
        select (Remedy)$"{purpose}: {Superuser.Curl("POST", $"/{names}/_ilm/remove")}");

    /// <param name="policies">How each policy has changed, such as "logs (delete.min_age 90d → 7d)".</param>
    public static Problem KeptStopped(string policies) => new(
        $"ILM is stopped, and no index rolls over, because a restored global state could delete live indices sooner: {policies}",
        $"correct each policy: declare it in cluster/ilm and run {Advice.Deploy}, or store it again as you did before\n"
            + $"when the retentions are right, start ILM: {Superuser.Curl("POST", "/_ilm/start")}");

    /// <summary>Returns a warning if Quorum keeps ILM stopped, or away from one of the indices.</summary>
    public async Task<Problem?> FindHoldAsync(IEnumerable<IndexSettings> indices)
    {
        const string until = "until RestoreData or MoveIn has finished";
        var formerMode = await new LifecycleHold(client, cancellation).FormerModeAsync();
        var isStopped = formerMode != "" && await client.IlmModeAsync(cancellation) != LifecycleHold.Running;
        if (isStopped && formerMode.StartsWith(LifecycleHold.KeptStoppedPrefix, StringComparison.Ordinal))
            return KeptStopped(formerMode[LifecycleHold.KeptStoppedPrefix.Length..]) with { IsWarning = true };
        if (isStopped) return Problem.Warning($"a restore has stopped ILM, so no index is rolled over or deleted {until}");

        var paused = indices.Where(LifecycleMark.IsMarked).Select(index => index.Name).ToList();
        return paused is [] ? null : Problem.Warning($"ILM does not manage {Words.ShortList(paused)} {until}");
    }

    public async Task<List<Problem>> ReadAsync(IReadOnlyList<IndexSettings> indices)
    {
        var (hold, dueForDeletion) = await Concurrently.BothAsync(
            FindHoldAsync(indices), FindDueForDeletionAsync(indices.Where(index => !LifecycleMark.IsMarked(index))));

        var warnings = new List<Problem>();
        if (hold is not null) warnings.Add(hold);
        if (dueForDeletion is not [])
            warnings.Add(Problem.Warning(
                "these indices have no ILM policy, but are still in the delete phase of an earlier one, "
                    + $"so any new policy would delete them at once: {Words.ShortList(dueForDeletion)}",
                DetachCommands("to remove the saved phase", dueForDeletion)));
        return warnings;
    }

    private async Task<List<string>> FindDueForDeletionAsync(IEnumerable<IndexSettings> indices)
    {
        var progress = await client.IlmProgressAsync(cancellation);
        var inDeletePhase = indices.Where(index => progress.GetValueOrDefault(index.Name)?.Phase == "delete").ToList();
        if (inDeletePhase is []) return [];

        var policies = await client.DefinitionsAsync("/_ilm/policy", cancellation);
        return [.. inDeletePhase.Where(index => policies?[index[IlmSettings.PolicySetting] ?? ""] is null).Select(index => index.Name)];
    }
}
