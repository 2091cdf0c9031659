using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Moving;

/// <summary>
/// Runs one round of a migration from another cluster: restores the indices that have changed from that cluster's snapshot. Each step is
/// idempotent, so running the same command again finishes an interrupted round.
/// </summary>
internal sealed class MoveRound(CommandRun run, ElasticsearchClient client, RestoreSource source, MoveRequest request, OldCluster? old)
{
    private const string Name = "MoveIn";

    /// <summary>
    /// The prefix of the progress note that MoveIn saves before it makes the copied indices writable. "release 12" means that 12 indices
    /// are waiting. If a resumed run finds fewer, some may already have received writes.
    /// </summary>
    private const string UnblockGoalPrefix = "release ";

    private readonly DateTimeOffset _startedAt = run.Context.Clock.Now;
    private readonly List<KeyValuePair<string, string>> _warnings = [];

    /// <summary>The indices of the snapshot and of the old cluster, selected or not. Known once the round has run.</summary>
    public IReadOnlyList<string> SourceIndices { get; private set; } = [];

    /// <summary>The indices whose move this round has finished.</summary>
    public IReadOnlyList<string> FinishedIndices { get; private set; } = [];

    private Task<IndexStore> Declared => field ??= IndexStore.OpenAsync(run.Context, run.Cancellation);

    private RestoreWatch Watch => new(client, run.Context.Clock, run.Progress);

    private MovedIndices MovedIndices => field ??= new(client, source, request, Watch, run.Cancellation);

    private DefinitionSync Sync => new(client, Watch, Warn, run.Cancellation);

    private string ElapsedText => Durations.Text(run.Context.Clock.Now - _startedAt);

    public async Task<StageOutcome> PreviewAsync()
    {
        var (plan, _) = await PlanAsync(isPreview: true, knownIndices: null);
        var pending = plan.IndicesToRestore is [] ? "no new documents" : Words.ShortList(plan.IndicesToRestore);
        var summary = $"would restore {pending} from snapshot {plan.Snapshot.Snapshot}";
        return StageOutcome.Planned(Name, summary).With([.. _warnings]).Warn(plan.Gaps);
    }

    public async Task<StageOutcome> RunAsync()
    {
        if (await HasBegunToUnblockAsync())
        {
            await AllowWritesAsync(await client.IndexSettingsAsync(run.Cancellation));
            var completionOutcome = await ReportCompletionAsync(
                "finished the interrupted last round; the moved indices now accept writes, "
                    + "except any that inherited a write block from the old cluster");
            return completionOutcome.Warn("any writes that the old cluster received after the interrupted round were not copied");
        }

        var indices = await MovedIndices.FinishInterruptedAsync();
        var (plan, findings) = await PlanAsync(isPreview: false, indices);
        SourceIndices = [.. plan.Snapshot.Indices, .. plan.OldCluster?.Indices.Keys ?? []];
        await plan.Unwritten.DeleteAsync(client, await Declared, run.Cancellation);
        var failed = await MovedIndices.RestoreAsync(plan, run.Progress);
        indices = await MovedIndices.RemoveArchivedAsync();
        await RequireNoObstaclesAsync(
            plan, failed, "Some indices could not be restored. Any restored indices stay read-only. These failed:");

        var origins = await client.RestoredShardsAsync(plan.IndicesToRestore, run.Cancellation);
        var diffs = await ReadDiffsAsync(plan);
        var resyncedIndices = await Sync.SyncSettingsAsync(diffs, findings.UnknownSettings);
        if (resyncedIndices.Count > 0) indices = await client.IndexSettingsAsync(run.Cancellation);
        var copies = indices.IntersectBy(plan.Indices, index => index.Name).ToList();
        await CheckCopiesAsync(plan, copies, findings);

        var outcome = request.IsFinalRound
            ? await FinishMoveAsync(plan, copies, origins, diffs)
            : await FinishRoundAsync(plan, origins, resyncedIndices);
        return outcome.With("Snapshot", plan.Snapshot.Snapshot).With([.. _warnings]).Warn(plan.Gaps);
    }

    /// <summary>
    /// Returns true if an interrupted MoveIn run has already made some copied indices writable. The caller then only makes the rest
    /// writable, because another restore could overwrite new writes.
    /// </summary>
    private async Task<bool> HasBegunToUnblockAsync()
    {
        if (run.Work.Resumed?.Goal is not { Length: > 0 } goal) return false;
        if (goal != $"{UnblockGoalPrefix}{await MovedIndices.CountUnfinishedAsync()}") return true;

        await run.Work.RecordGoalAsync("");
        return false;
    }

    private async Task<(MovePlan Plan, MoveFindings Findings)> PlanAsync(bool isPreview, IReadOnlyList<IndexSettings>? knownIndices)
    {
        run.Progress.Report(new("plan", "reading", Detail: request.From));
        var plan = await new MoveReader(client, source, request, run.Cancellation).ReadAsync(old, knownIndices);
        plan = plan.Replacing(await UnwrittenIndices.ReadAsync(client, await Declared, plan.Target, run.Cancellation));
        var findings = await MoveFindings.ReadAsync(plan, client, old, run.Context.Artifacts, run.Cancellation);
        List<Obstacle> obstacles = isPreview || request.IsFinalRound
            ? [.. findings.Obstacles, .. findings.LastRoundProblems]
            : findings.Obstacles;
        foreach (var line in PlanText.Lines(plan, obstacles).Concat(plan.Unwritten.Lines)) run.Output.Say(line);

        if (obstacles.Count > 0)
        {
            foreach (var limitation in findings.Limitations) run.Output.Say($"  note    {limitation}");
            var stopsThisRound = request.IsFinalRound || findings.Obstacles.Count > 0;
            var headline = stopsThisRound
                ? "Nothing was restored, because the following cannot be moved:"
                : "These problems would stop the last round (--move-last) of the move:";
            throw MoveRefusedException.For(headline, obstacles, plan);
        }

        if (plan.Indices.Count == 0)
            throw new MoveRefusedException(
                $"None of the selected indices in snapshot {plan.Snapshot.Snapshot} is an open index on the old cluster.",
                "check that --move-old-cluster points to the cluster that took the snapshot, and that its login may see the indices");

        findings.Limitations.ForEach(Warn);
        foreach (var indices in findings.LastRoundProblems.GroupBy(obstacle => obstacle.What, obstacle => obstacle.Index))
            Warn($"--move-last will fail for {Words.ShortList(indices)}: {indices.Key}; "
                + $"MoveIn --dry-run lists such problems with their fixes");
        return (plan, findings);
    }

    /// <summary>
    /// Returns how the settings and mappings of each copied index differ from its original on the old cluster. Indices that this run has
    /// just restored are read again. For all other indices, the values from the start of the run are still valid.
    /// </summary>
    private async Task<List<DefinitionDiff>> ReadDiffsAsync(MovePlan plan)
    {
        if (old is null) return [];

        var restored = await client.DescribeIndicesAsync(plan.IndicesToRestore, run.Cancellation);
        var currentPlan = plan with { LocalIndices = restored.UnionBy(plan.LocalIndices, index => index.Key).ToDictionary() };
        return [.. plan.Indices.Select(currentPlan.DiffOf).OfType<DefinitionDiff>()];
    }

    /// <summary>Reports the problems that become visible only after the restore.</summary>
    private async Task CheckCopiesAsync(MovePlan plan, List<IndexSettings> copies, MoveFindings findings)
    {
        var archived = MovedIndices.RemovedArchivedSettings.Where(name =>
            !findings.UnknownSettings.Any(unknown => name.EndsWith(unknown, StringComparison.Ordinal)));
        foreach (var setting in archived)
            Warn($"the setting {setting} was removed from the copied indices, because this cluster's nodes do not support it");

        var withoutReplicas = copies.Where(index => index["index.number_of_replicas"] == "0").Select(index => index.Name).ToList();
        if (withoutReplicas.Count > 0)
            Warn($"{Words.ShortList(withoutReplicas)} had no replica on the old cluster, so none was added here");
        if (old is not null) return;

        await SurplusReplicas.RemoveAsync(client, plan.Target, copies, Warn, run.Cancellation);
        var definitions = new MissingDefinitions(client, run.Context.Artifacts, run.Cancellation);
        await definitions.CheckAsync(copies);
        definitions.Warnings.ForEach(Warn);
        List<Obstacle> obstacles = [.. definitions.Obstacles, .. definitions.LastRoundObstacles];
        if (request.IsFinalRound)
            await RequireNoObstaclesAsync(plan, obstacles, "The move is not complete, so the copies still refuse writes:");
        foreach (var obstacle in obstacles) Warn($"{obstacle.What} used by {obstacle.Index}; {obstacle.Remedy}");
    }

    private async Task<StageOutcome> FinishRoundAsync(MovePlan plan, ILookup<string, ShardOrigin> origins, List<string> resyncedIndices)
    {
        await client.DeleteIndicesAsync(plan.DeletedAtSource, run.Cancellation);
        run.Progress.Report(new("copies", "recording what was restored"));
        await MovedIndices.RecordRestoredAsync(plan.Snapshot);
        await Watch.ReplicasAsync(plan.Indices, Warn, run.Cancellation);

        var pending = plan.IndicesToRestore;
        var size = Words.Size(origins.Sum(index => index.Sum(origin => origin.BytesRecovered)));
        var copiedText = pending.Count == 0 ? "nothing" : $"{size} of {Words.ShortList(pending)}";
        var outcome = pending.Count + resyncedIndices.Count + plan.DeletedAtSource.Count == 0
            ? StageOutcome.Unchanged(Name, $"the selected indices are already up to date with snapshot {plan.Snapshot.Snapshot}")
            : StageOutcome.Changed(Name, $"the round took {ElapsedText}, and copied {copiedText}");

        var nextRoundCommand = request.Snapshot is null ? Advice.Rerun : Advice.Rerun.With("--move-snapshot", "NAME");
        var lastRoundCommand = Advice.Rerun.With("--move-snapshot", "NAME").With("--move-last");
        return outcome.Advising(
            $"for another round, take a new snapshot on the old cluster, then run {nextRoundCommand}\n"
                + $"to finish the move, first repeat this command with --dry-run to check for problems. "
                + $"If there are none, stop the writers of the old cluster, take a snapshot NAME there, then run {lastRoundCommand}");
    }

    private async Task<StageOutcome> FinishMoveAsync(
        MovePlan plan, List<IndexSettings> copies, ILookup<string, ShardOrigin> origins, List<DefinitionDiff> diffs)
    {
        const string failureHeadline =
            "The move is not complete, so the copies on the new cluster still refuse writes. These indices failed verification:";
        await RequireNoObstaclesAsync(plan, await Sync.SyncMappingsAsync(diffs), failureHeadline);
        await Watch.ReplicasAsync(plan.Indices, Warn, run.Cancellation);

        var comparison = new FinalComparison(client, plan, origins, run.Cancellation);
        await RequireNoObstaclesAsync(plan, await comparison.DifferencesAsync(copies, old), failureHeadline);
        if (old is null)
            Warn($"the old cluster was not compared with the moved indices, because --move-old-cluster is not set; "
                + $"writes made after snapshot {plan.Snapshot.Snapshot} began may be missing");

        // Delete indices before adding aliases, because an alias may reuse a deleted index's name.
        await client.DeleteIndicesAsync(plan.DeletedAtSource, run.Cancellation);
        await new Cutover(client, plan, Warn, run.Cancellation).RunAsync(copies);

        var indices = await MovedIndices.RecordRemovedBlocksAsync(plan, copies);
        await run.Work.RecordGoalAsync($"{UnblockGoalPrefix}{copies.Count}");
        await AllowWritesAsync(indices);

        foreach (var line in await comparison.ReportLinesAsync()) run.Output.Say(line);
        var writable = Words.ShortList(plan.Indices.Where(index => !plan.StaysReadOnly(index)));
        return await ReportCompletionAsync($"the last round took {ElapsedText}; ready for writes: {writable}");
    }

    /// <summary>
    /// Throws if the restore or its verification found problems. The indices that did arrive are recorded first, so that the next MoveIn
    /// run need not restore them again.
    /// </summary>
    private async Task RequireNoObstaclesAsync(MovePlan plan, List<Obstacle> obstacles, string headline)
    {
        if (obstacles.Count == 0) return;

        await MovedIndices.RecordRestoredAsync(plan.Snapshot);
        throw MoveRefusedException.For(headline, obstacles, plan);
    }

    /// <summary>Ends the pause in writes, and says so at once, because handing the indices to ILM can take much longer.</summary>
    private async Task AllowWritesAsync(IEnumerable<IndexSettings> indices)
    {
        var cluster = await run.ClusterAsync();
        var endpoint = await cluster.Site.EndpointAsync(run.Cancellation);
        var address = await EmbeddedNetwork.ReachableUrlAsync(run.Settings, endpoint ?? client.Nodes[0], run.Cancellation);

        FinishedIndices = await MovedIndices.MakeWritableAsync(indices);
        run.Output.Say($"Writes may begin now, {ElapsedText} after this round started. Let this command finish meanwhile.");
        run.Output.Say($"Address: {address.GetLeftPart(UriPartial.Authority)}");
    }

    private async Task<StageOutcome> ReportCompletionAsync(string summary)
    {
        var aliases = await client.AliasesAsync(run.Cancellation);
        var movedAliases = aliases.Where(alias => alias.Value.Any(request.Selects)).Select(alias => alias.Key);
        run.Output.Say($"Aliases: {Words.ShortList(movedAliases)}");

        return StageOutcome.Changed(Name, summary).Advising(
            $"the old cluster's users were not moved: in cluster/, declare a user with a role for these indices, "
                + $"see {Advice.Docs("move-in")}\n"
                + $"take a snapshot of the moved data: {Advice.Snapshot}");
    }

    private void Warn(string text) => _warnings.Add(new(StageOutcome.Warning, text));
}
