using Quorum.Clients.Access;
using Quorum.Elasticsearch;
using Quorum.Features.Moving;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Snapshots;

namespace Quorum.Commands.Moving;

/// <summary>The steps of one round, in their order. Each can be repeated, so the same command finishes an interrupted round.</summary>
internal sealed class MoveRound(CommandRun run, ElasticsearchClient client, RestoreSource source, MoveRequest request, OldCluster? old)
{
    private const string Name = "MoveIn";

    /// <summary>Begins the recorded goal of a last round that has proved its indices. Their number follows.</summary>
    private const string Release = "release ";

    private readonly DateTimeOffset _began = run.Context.Clock.Now;
    private readonly List<KeyValuePair<string, string>> _warnings = [];

    private RestoreWatch Watch => new(client, run.Context.Clock, run.Progress);

    private MovedIndices Moved => new(client, source, request, Watch, run.Cancellation);

    private string Took => Durations.Text(run.Context.Clock.Now - _began);

    public async Task<StageOutcome> PreviewAsync()
    {
        var plan = await PlanAsync();
        return StageOutcome.Planned(Name, $"would bring {RestoreSelection.Listed(plan.Pending)} from {plan.Snapshot.Snapshot}");
    }

    public async Task<StageOutcome> RunAsync()
    {
        if (await HasBegunToReleaseAsync())
        {
            await Moved.ReleaseAsync();
            var released = await ForApplicationsAsync("the interrupted last round was proved, and its indices take writes now");
            return released.With(StageOutcome.Warning, "nothing that the old cluster took since that round has come");
        }

        await Moved.SettleAsync();
        var plan = await PlanAsync();
        var failed = await Moved.RestoreAsync(plan, run.Progress);
        await RequireNoneAsync(plan, failed, "These indices did not come. The others did, and refuse writes:");

        var outcome = request.IsLast ? await EndMoveAsync(plan) : await EndRoundAsync(plan);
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

    private async Task<MovePlan> PlanAsync()
    {
        run.Progress.Report(new("plan", "reading", Detail: request.From));
        var reader = new MoveReader(client, source, request, run.Cancellation);
        var plan = await reader.ReadAsync(old);
        var obstacles = await reader.ObstaclesAsync(plan);
        foreach (var line in plan.Lines(obstacles)) run.Output.Say(line);

        if (obstacles.Count > 0) throw MoveRefusedException.For("Nothing was restored, because these cannot come:", obstacles, plan);
        return plan;
    }

    private async Task<StageOutcome> EndRoundAsync(MovePlan plan)
    {
        var origins = await client.RestoredShardsAsync(run.Cancellation);
        await Moved.CountWritesAsync();
        await AwaitReplicasAsync(plan);

        // The old cluster's settings also name the lifecycle policies, which come only in the last round.
        var settings = plan.Old?.Values.Select(index => index.Settings).ToList() ?? await SettingsAsync(plan);
        await new Handover(client, plan, Warn, run.Cancellation).WarnOfNeedsAsync(settings);

        var pending = plan.Pending;
        var snapshot = plan.Snapshot.Snapshot;
        var copied = RestoreSite.Size(pending.SelectMany(index => origins[index]).Sum(origin => origin.BytesRecovered));
        var outcome = pending.Count == 0
            ? StageOutcome.Unchanged(Name, $"all indices have come from {snapshot} already")
            : StageOutcome.Changed(Name, $"the round took {Took}, and copied {copied} of {RestoreSelection.Listed(pending)}");

        var next = Advice.Again.With("--move-snapshot", "NAME");
        return outcome.Advising(
            $"for another round, take a new snapshot on the old cluster, then {(request.Snapshot is null ? Advice.Again : next)}\n"
                + $"the indices refuse writes until the last: stop the writers, take a snapshot, then {next.With("--move-last")}");
    }

    private async Task<StageOutcome> EndMoveAsync(MovePlan plan)
    {
        var indices = await SettingsAsync(plan);
        var origins = await client.RestoredShardsAsync(run.Cancellation);
        await AwaitReplicasAsync(plan);

        // The old cluster is asked as late as can be, so that a writer that is still running shows.
        var primaries = await client.PrimaryFactsAsync(run.Cancellation);
        await ProveAsync(plan, indices.ConvertAll(index => new MoveProof(index, [.. primaries[index.Name]], [.. origins[index.Name]])));

        var handover = new Handover(client, plan, Warn, run.Cancellation);
        await handover.AddAliasesAsync();
        await handover.WarnOfNeedsAsync(indices);
        await new RestoredLifecycles(client, run.Context.Clock, Warn).SettleAsync(indices, run.Cancellation);

        await run.Work.AimAsync($"{Release}{indices.Count}");
        await Moved.ReleaseAsync();
        return await ForApplicationsAsync($"the last round took {Took}; ready for writes: {RestoreSelection.Listed(plan.Indices)}");
    }

    private async Task ProveAsync(MovePlan plan, List<MoveProof> proofs)
    {
        var oldPrimaries = old is null ? null : await old.PrimariesAsync(run.Cancellation);
        var differences = proofs.Select(DifferenceOf).OfType<Obstacle>().ToList();
        await RequireNoneAsync(plan, differences, "The move is not complete, and all its indices still refuse writes. These differ:");

        foreach (var proof in proofs)
        {
            var hasSizes = proof.KnowsAllOrigins && plan.DetailOf(proof.Index.Name).ShardCount > 0;
            var ofSnapshot = hasSizes ? "the snapshot's size to the byte" : "no size to compare with the snapshot's";
            var ofOld = old is null ? "" : "; each shard has the old cluster's count and last write";
            run.Output.Say($"{proof.Index.Name}: {proof}; {ofSnapshot}{ofOld}");
        }

        if (old is null) Warn($"the old cluster was not compared: whatever it took after {plan.Snapshot.Snapshot} began may be missing");

        Obstacle? DifferenceOf(MoveProof proof)
        {
            var index = proof.Index.Name;
            var difference = proof.AgainstSnapshot(plan.Snapshot.Snapshot, plan.DetailOf(index));
            if (difference is not null || oldPrimaries is null) return difference;

            return proof.AgainstOld(plan.Old!.GetValueOrDefault(index), [.. oldPrimaries[index]]);
        }
    }

    /// <summary>A round that fails leaves its indices as any other round does, so that the next can follow.</summary>
    private async Task RequireNoneAsync(MovePlan plan, List<Obstacle> obstacles, string headline)
    {
        if (obstacles.Count == 0) return;

        await Moved.CountWritesAsync();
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
            $"the old logins did not move; for an application's login and the CA: {Advice.FirstApplication}\n"
                + $"save the moved data: {Advice.Snapshot}");
    }

    private async Task AwaitReplicasAsync(MovePlan plan)
    {
        var whyYellow = await Watch.ReplicasAsync(plan.Indices, run.Cancellation);
        if (whyYellow is not null) Warn(whyYellow);
    }

    private async Task<List<IndexSettings>> SettingsAsync(MovePlan plan)
    {
        var all = await client.IndexSettingsAsync(run.Cancellation);
        return [.. all.IntersectBy(plan.Indices, index => index.Name)];
    }

    private void Warn(string text) => _warnings.Add(new(StageOutcome.Warning, text));
}
