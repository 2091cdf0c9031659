using Quorum.Cluster;
using Quorum.Cluster.Declarations;
using Quorum.Elasticsearch;
using Quorum.Features.Snapshots.Restore;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Snapshots;

namespace Quorum.Commands.Recover;

/// <summary>
/// Gets data back from a snapshot: it plans, restores the cluster's state and the indices, and proves the result. The
/// same command continues an interrupted run.
/// </summary>
internal sealed record RestoreDataCommand(
    string? RestoreSnapshot,
    string? RestoreIndices,
    string? RestoreFeatures,
    string? RestorePrefix,
    string? RestoreFrom,
    string? Confirm = null)
    : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override string Example => "--restore-indices books --restore-prefix restored-";

    /// <summary>The options, read and checked.</summary>
    private RestoreRequest Request
    {
        get => field ??= RestoreRequest.Read(
            RestoreSnapshot, RestoreIndices, RestoreFeatures, RestorePrefix, RestoreFrom);
        init;
    }

    /// <summary>Returns the command for a request that is read already.</summary>
    public static RestoreDataCommand For(RestoreRequest request) =>
        new(null, null, null, null, null) { Request = request };

    public override void Check() => _ = Request;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var replacesState = Request.IsWholeCluster || Request.Features.Length > 0;
        var declarations = replacesState ? new ClusterDeclarations(run.Context) : null;

        return await PlanAndAsync(run, cluster, changes: true, ConfirmedAsync);

        async Task<StageOutcome> ConfirmedAsync(RestoreSession session, RestorePlans plans)
        {
            plans.RequireConfirmed(Confirm, run.Settings.ClusterName);
            var outcome = await new StateRestore(session).WithKibanaBackAsync(plans.First, async () =>
            {
                var restored = await RestoreAsync(session, plans);
                return declarations is null ? restored : await PutBackAsync(run, cluster, declarations, restored);
            });

            plans.RequireAllSaved(session.Repository);
            return outcome;
        }
    }

    private static async Task<StageOutcome> PutBackAsync(
        CommandRun run, ProvisionedCluster cluster, ClusterDeclarations declarations, StageOutcome outcome)
    {
        // The restored state may lack Quorum's users, what cluster/ declares, and Kibana's token.
        outcome = await new OwnUsers(cluster, run.Progress).RequireAsync(outcome, run.Cancellation);
        outcome = await declarations.ApplyAsync(cluster, outcome, run.Progress, run.Cancellation);
        if (cluster.Kibana is { } kibana) await kibana.RenewAsync(run.Progress, run.Cancellation);
        return outcome;
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();

        // Another cluster's repository is registered while it is read. That needs the lock, also in a dry run.
        await using var hold = Request.From is null ? null : await run.Context.Lock.HoldAsync(run.Cancellation);
        return await PlanAndAsync(run, cluster, changes: false, Describe);

        Task<StageOutcome> Describe(RestoreSession session, RestorePlans plans) =>
            Task.FromResult(StageOutcome.Planned(Name, $"would restore {plans}"));
    }

    /// <summary>Makes and shows the plan, and hands it on. A foreign repository is open only meanwhile.</summary>
    private async Task<StageOutcome> PlanAndAsync(
        CommandRun run,
        ProvisionedCluster cluster,
        bool changes,
        Func<RestoreSession, RestorePlans, Task<StageOutcome>> then)
    {
        RestoreSession? session = null;
        try
        {
            session = await RestoreSession.ConnectAsync(run, cluster, Request);
            if (changes) await session.RegainLoginAsync();
            await session.OpenSourceAsync(changes);

            var plans = await session.PlanAsync();
            foreach (var line in plans.Lines()) run.Output.Say(line);
            return await then(session, plans);
        }
        catch (Exception e) when (e is ElasticsearchException or TransientPortException or RefusedPortException)
        {
            var cause = e is ElasticsearchException { Cause: not null } refused ? $": {refused.Cause}" : "";
            throw new StageException(
                $"The restore stopped: {e.Message}{cause}",
                $"remove the cause, then {Advice.Again}\nsee {Advice.Docs("restore")}",
                e);
        }
        finally
        {
            if (session is not null) await session.CloseSourceAsync();
        }
    }

    private async Task<StageOutcome> RestoreAsync(RestoreSession session, RestorePlans plans)
    {
        var run = session.Run;

        // Users, templates and settings come first, because the indices may need them.
        var record = session.Record ?? await session.BeginAsync(plans);
        record = await new StateRestore(session).RunAsync(plans.First, record);

        // Red indices are mended in place, and then the missing ones come back.
        var restore = new IndexRestore(session.Client, session.Repository, session.Watch, session.Warn);
        var refilled = new List<string>();
        var proofs = new List<RestoreProof>();
        foreach (var plan in plans.All)
        {
            refilled.AddRange(await MendAsync(session, plan, record, restore));
            await restore.RunAsync(plan, run.Cancellation);
            proofs.AddRange(await RestoreProof.ReadAsync(session.Client, plan, run.Progress, run.Cancellation));
        }

        foreach (var proof in proofs) run.Output.Say($"{proof.Index}: {proof}");

        await session.FinishAsync(plans);
        RequireProved(proofs, record);
        if (record.Undo is not null) run.Output.Say($"The replaced state is kept in snapshot {record.Undo}");

        string[] results = proofs.Count == 0 ? [.. refilled] : [.. refilled, RestoreProof.Summary(proofs)];
        var summary = results.Length == 0 ? $"restored {plans}" : $"restored {plans}: {string.Join("; ", results)}";
        var proofFacts = proofs.Select(proof => KeyValuePair.Create($"Index {proof.Index}", $"{proof}"));
        return StageOutcome.Changed(Name, summary, ("Snapshot", record.Snapshot))
            .With([.. proofFacts, .. session.Warnings]);
    }

    /// <summary>Mends the red indices. None is touched before a copy of it has been restored and proved.</summary>
    /// <returns>What each refilled index holds now.</returns>
    private static async Task<List<string>> MendAsync(
        RestoreSession session, RestorePlan plan, RestoreRecord record, IndexRestore restore)
    {
        if (plan.Damaged.Count == 0) return [];

        var lost = session.LostShards;
        await RestoreCopiesAsync(session, LostShards.CopiesOf(plan), record, restore);

        var results = new List<string>();
        foreach (var index in plan.Damaged)
        {
            var holds = await lost.MendAsync(index, NoteAsync, session.Run.Cancellation);
            if (holds is not null) results.Add(holds);

            var taken = Durations.Day(plan.Snapshot.Started);
            session.Warn($"the snapshot lacks what was written to {index} after {taken}; that is lost");

            Task NoteAsync(int[] shards)
            {
                record.Refilling[index.Name] = shards;
                return session.SaveAsync(record);
            }
        }

        return results;
    }

    private static async Task RestoreCopiesAsync(
        RestoreSession session, RestorePlan copies, RestoreRecord record, IndexRestore restore)
    {
        var run = session.Run;
        await session.LostShards.DeleteCopiesAsync(run.Cancellation);
        await restore.RunAsync(copies, run.Cancellation);

        var proofs = await RestoreProof.ReadAsync(session.Client, copies, run.Progress, run.Cancellation);
        var wrong = proofs.FirstOrDefault(proof => proof.Fails);
        if (wrong is null) return;

        await session.LostShards.DeleteCopiesAsync(run.Cancellation);
        throw new StageException(
            $"The red indices are as they were. Their copy from {record.Snapshot} has {wrong}.",
            "choose another snapshot with --restore-snapshot");
    }

    private static void RequireProved(IEnumerable<RestoreProof> proofs, RestoreRecord record)
    {
        var wrong = proofs.Where(proof => proof.Fails).Select(proof => proof.Index).ToList();
        if (wrong.Count == 0) return;

        throw new StageException(
            $"These were restored, but differ from the checksums in {record.Snapshot}: "
                + $"{RestoreSelection.Listed(wrong)}.",
            "unless a client has written to them already, do not rely on this snapshot: "
                + "restore another one under new names");
    }
}
