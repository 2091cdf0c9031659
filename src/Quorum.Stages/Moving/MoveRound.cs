using Quorum.Clients.Access;
using Quorum.Clients.Elasticsearch;
using Quorum.Cluster;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Running;
using Quorum.Snapshots;
using Quorum.Snapshots.Choice;

namespace Quorum.Moving;

/// <summary>The steps of one round, in their order. Each can be repeated, so the same command finishes an interrupted round.</summary>
internal sealed class MoveRound(CommandRun run, ElasticsearchClient client, RestoreSource source, MoveRequest request, OldCluster? old)
{
    private const string Name = "MoveIn";

    /// <summary>Begins the recorded goal of a last round that has proved its indices. Their number follows.</summary>
    private const string Release = "release ";

    private readonly DateTimeOffset _began = run.Context.Clock.Now;
    private readonly List<KeyValuePair<string, string>> _warnings = [];

    private RestoreWatch Watch => new(client, run.Context.Clock, run.Progress);

    private MovedIndices Moved => field ??= new(client, source, request, Watch, run.Cancellation);

    private CatchUp CatchUp => new(client, Watch, Warn, run.Cancellation);

    private string Took => Durations.Text(run.Context.Clock.Now - _began);

    public async Task<StageOutcome> PreviewAsync()
    {
        var (plan, _) = await PlanAsync(isPreview: true);
        var pending = plan.Pending is [] ? "no new documents" : RestoreSelection.Listed(plan.Pending);
        var summary = $"would bring {pending} from {plan.Snapshot.Snapshot}";
        return StageOutcome.Planned(Name, summary).With([.. _warnings]);
    }

    public async Task<StageOutcome> RunAsync()
    {
        if (await HasBegunToReleaseAsync())
        {
            await Moved.ReleaseAsync();
            var released = await ForApplicationsAsync("the interrupted last round was proved, and its indices take writes now");
            return released.Warn("nothing that the old cluster took since that round has come");
        }

        await Moved.SettleAsync();
        var (plan, findings) = await PlanAsync(isPreview: false);
        var failed = await Moved.RestoreAsync(plan, run.Progress);
        await RequireNoneAsync(plan, failed, "These indices did not come. The others did, and refuse writes:");

        var origins = await client.RestoredShardsAsync(plan.Pending, run.Cancellation);
        var gaps = await GapsAsync(plan);
        var adjusted = await CatchUp.SettingsAsync(gaps, findings.UnknownSettings);
        var copies = (await client.IndexSettingsAsync(run.Cancellation)).IntersectBy(plan.Indices, index => index.Name).ToList();
        await WarnOfCopiesAsync(plan, copies, findings);

        var outcome = request.IsLast ? await EndMoveAsync(plan, copies, origins, gaps) : await EndRoundAsync(plan, origins, adjusted);
        return outcome.With("Snapshot", plan.Snapshot.Snapshot).With([.. _warnings]);
    }

    /// <summary>Once an index takes writes, there is no further round. Until then, the old cluster may have gone on.</summary>
    private async Task<bool> HasBegunToReleaseAsync()
    {
        if (run.Work.Resumed?.Goal is not { Length: > 0 } goal) return false;
        if (goal != $"{Release}{await Moved.CountAsync()}") return true;

        await run.Work.AimAsync("");
        return false;
    }

    private async Task<(MovePlan Plan, MoveFindings Findings)> PlanAsync(bool isPreview)
    {
        run.Progress.Report(new("plan", "reading", Detail: request.From));
        var plan = await new MoveReader(client, source, request, run.Cancellation).ReadAsync(old);
        var findings = await MoveFindings.ReadAsync(plan, client, old, run.Context.Artifacts, run.Cancellation);
        List<Obstacle> obstacles = isPreview || request.IsLast ? [.. findings.Obstacles, .. findings.OfTheLastRound] : findings.Obstacles;
        foreach (var line in PlanText.Lines(plan, obstacles)) run.Output.Say(line);

        if (obstacles.Count > 0)
        {
            foreach (var shortfall in findings.Shortfalls) run.Output.Say($"  note    {shortfall}");
            var stopsThisRound = request.IsLast || findings.Obstacles.Count > 0;
            var headline = stopsThisRound ? "Nothing was restored, because these cannot come:" : "These would stop the last round:";
            throw MoveRefusedException.For(headline, obstacles, plan);
        }

        if (plan.Indices.Count == 0)
            throw new MoveRefusedException(
                $"The old cluster has no open index that is chosen, and that {plan.Snapshot.Snapshot} holds.",
                "check that --move-old-cluster names the cluster that took the snapshot, and that its login may see the indices");

        findings.Shortfalls.ForEach(Warn);
        foreach (var same in findings.OfTheLastRound.GroupBy(obstacle => obstacle.What, obstacle => obstacle.Index))
            Warn($"{RestoreSelection.Listed(same)} will stop the last round: {same.Key}; --dry-run says what to do");
        return (plan, findings);
    }

    /// <summary>Only the restored copies are read again, because the others are as the plan saw them.</summary>
    private async Task<List<DefinitionGap>> GapsAsync(MovePlan plan)
    {
        if (old is null) return [];

        var restored = await client.DescribeIndicesAsync(plan.Pending, run.Cancellation);
        var now = plan with { Here = restored.UnionBy(plan.Here, index => index.Key).ToDictionary() };
        return [.. plan.Indices.Select(now.GapOf).OfType<DefinitionGap>()];
    }

    /// <summary>Names what the plan could not know.</summary>
    private async Task WarnOfCopiesAsync(MovePlan plan, List<IndexSettings> copies, MoveFindings findings)
    {
        var archived = Moved.Archived.Where(name => !findings.UnknownSettings.Any(told => name.EndsWith(told, StringComparison.Ordinal)));
        foreach (var setting in archived) Warn($"the setting {setting} was removed, because the nodes do not take it");

        var single = copies.Where(index => index["index.number_of_replicas"] == "0").Select(index => index.Name).ToList();
        if (single.Count > 0) Warn($"{RestoreSelection.Listed(single)} had no replica on the old cluster, and so has none here");
        if (old is not null) return;

        await SurplusReplicas.RemoveAsync(client, plan.Site, copies, Warn, run.Cancellation);
        var definitions = new MissingDefinitions(client, run.Context.Artifacts, run.Cancellation);
        await definitions.CheckAsync(copies);
        definitions.Warnings.ForEach(Warn);
        foreach (var lack in definitions.Obstacles) Warn($"{lack.What} of {lack.Index}; {lack.Remedy}");
    }

    private async Task<StageOutcome> EndRoundAsync(MovePlan plan, ILookup<string, ShardOrigin> origins, List<string> adjusted)
    {
        await Moved.DeleteAsync(plan.Expired);
        run.Progress.Report(new("copies", "noting what has come"));
        await Moved.NoteArrivalsAsync(plan.Snapshot);
        await AwaitReplicasAsync(plan);

        var pending = plan.Pending;
        var size = RestoreSite.Size(origins.Sum(index => index.Sum(origin => origin.BytesRecovered)));
        var copied = pending.Count == 0 ? "nothing" : $"{size} of {RestoreSelection.Listed(pending)}";
        var outcome = pending.Count + adjusted.Count + plan.Expired.Count == 0
            ? StageOutcome.Unchanged(Name, $"all that {plan.Snapshot.Snapshot} holds has come already")
            : StageOutcome.Changed(Name, $"the round took {Took}, and copied {copied}");

        var next = request.Snapshot is null ? Advice.Again : Advice.Again.With("--move-snapshot", "NAME");
        var last = Advice.Again.With("--move-snapshot", "NAME").With("--move-last");
        return outcome.Advising(
            $"for another round, take a new snapshot on the old cluster, then {next}\n"
                + $"the indices refuse writes until the last: once --dry-run passes, stop the writers, take a snapshot, then {last}");
    }

    private async Task<StageOutcome> EndMoveAsync(
        MovePlan plan, List<IndexSettings> copies, ILookup<string, ShardOrigin> origins, List<DefinitionGap> gaps)
    {
        const string incomplete = "The move is not complete, and all its indices still refuse writes. These differ:";
        await RequireNoneAsync(plan, await CatchUp.MappingsAsync(gaps), incomplete);
        await AwaitReplicasAsync(plan);

        var comparison = new LastComparison(client, plan, origins, run.Cancellation);
        await RequireNoneAsync(plan, await comparison.DifferencesAsync(copies, old), incomplete);
        foreach (var line in await comparison.LinesAsync()) run.Output.Say(line);
        if (old is null) Warn($"the old cluster was not compared: whatever it took after {plan.Snapshot.Snapshot} began may be missing");

        // An alias may have the name of an expired copy, and a policy may need an alias.
        await Moved.DeleteAsync(plan.Expired);
        var handover = new Handover(client, plan, Warn, run.Cancellation);
        await handover.GiveAliasesAsync();
        await handover.GivePoliciesAsync(copies);

        await Moved.NoteLiftedBlocksAsync(plan);
        await run.Work.AimAsync($"{Release}{copies.Count}");
        await Moved.ReleaseAsync();

        var writable = RestoreSelection.Listed(plan.Indices.Where(index => !plan.StaysReadOnly(index)));
        return await ForApplicationsAsync($"the last round took {Took}; ready for writes: {writable}");
    }

    /// <summary>A round that fails leaves its indices as any other round does, so that the next can follow.</summary>
    private async Task RequireNoneAsync(MovePlan plan, List<Obstacle> obstacles, string headline)
    {
        if (obstacles.Count == 0) return;

        await Moved.NoteArrivalsAsync(plan.Snapshot);
        throw MoveRefusedException.For(headline, obstacles, plan);
    }

    private async Task<StageOutcome> ForApplicationsAsync(string summary)
    {
        var cluster = await run.ClusterAsync();
        var endpoint = await cluster.Site.EndpointAsync(run.Cancellation);
        var address = await EmbeddedNetwork.PublishAsync(run.Settings, endpoint ?? client.Nodes[0], run.Cancellation);
        run.Output.Say($"Address: {address.GetLeftPart(UriPartial.Authority)}");

        var aliases = await client.AliasesAsync(run.Cancellation);
        var ofMoved = aliases.Where(alias => alias.Value.Any(request.Means)).Select(alias => alias.Key);
        run.Output.Say($"Aliases: {RestoreSelection.Listed(ofMoved)}");

        return StageOutcome.Changed(Name, summary).Advising(
            $"the old logins did not move: declare a user with a role for these indices in cluster/, see {Advice.Docs("move-in")}\n"
                + $"save the moved data: {Advice.Snapshot}");
    }

    private async Task AwaitReplicasAsync(MovePlan plan)
    {
        var whyYellow = await Watch.ReplicasAsync(plan.Indices, run.Cancellation);
        if (whyYellow is not null) Warn(whyYellow);
    }

    private void Warn(string text) => _warnings.Add(new(StageOutcome.Warning, text));
}
