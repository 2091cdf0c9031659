using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Kibana;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;
using Quorum.Operations.Restore.Lifecycles;
using Quorum.Operations.Restore.Repair;
using Quorum.Operations.Restore.Steps;
using Quorum.Operations.Roll;

namespace Quorum.Operations.Restore;

/// <summary>
/// Restores the cluster state and indices from a snapshot, and verifies the result. Running the same command again resumes an interrupted
/// restore.
/// </summary>
internal sealed record RestoreDataCommand(
    string? RestoreSnapshot,
    string? RestoreIndices,
    string? RestoreFeatures,
    string? RestorePrefix,
    string? RestoreFrom,
    string? Confirm = null,
    string? RestoreBefore = null,
    bool RestoreReplace = false)
    : Command
{
    public override bool UsesFactCache => false;

    public override Effect Effect => Effect.ChangesCluster;

    public override string Example => "--restore-indices books --restore-prefix restored-";

    /// <summary>The command line that resumes this restore, with its options in their normal form.</summary>
    public override Advice ResumeCommand => CommandOptions.Of(new RestoreDataCommand(
        Request.Snapshot,
        JoinNames(Request.Indices),
        JoinNames(Request.Features),
        Request.Prefix == "" ? null : Request.Prefix,
        Request.From,
        RestoreBefore: Request.BeforeText,
        RestoreReplace: Request.ReplacesExisting));

    private bool ReplacesState => Request.IsWholeCluster || Request.Features.Length > 0;

    /// <summary>The parsed and validated options.</summary>
    private RestoreRequest Request => field ??= RestoreRequest.Read(
        RestoreSnapshot, RestoreIndices, RestoreFeatures, RestorePrefix, RestoreFrom, RestoreBefore, RestoreReplace);

    public override void Check() => _ = Request;

    /// <summary>
    /// Returns true if the user must run the failed restore again to finish it. That is only the case if the restore had begun to replace
    /// the cluster state, or if ILM still waits for it. Unfinished repairs of lost shards are tracked separately.
    /// </summary>
    public override async Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure) =>
        await HasBegunToReplaceStateAsync(run) || await new LifecycleHold(await AdminClientAsync(run), run.Cancellation).IsActiveAsync();

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        try
        {
            return await WithPlanAsync(run, cluster, isRealRun: true, RunIfConfirmedAsync);
        }
        catch (StageException failure) when (RestoredLifecycles.MayResumeIlmAfter(run, failure))
        {
            // An unfinished restore of the state keeps its hold, because the policies of cluster/ are not in place yet.
            if (!await HasBegunToReplaceStateAsync(run))
                await new RestoredLifecycles(run, await AdminClientAsync(run)).TryResumePoliciesAsync();
            throw;
        }

        async Task<StageOutcome> RunIfConfirmedAsync(RestoreSession session, InPlaceRestore inPlace, RestorePlans? plans)
        {
            inPlace.RequireConfirmed(Confirm);
            plans?.RequireConfirmed(Confirm, run.Settings.Consent);
            RequireRenamedAllowed(inPlace, plans, run.Settings.Consent);
            await inPlace.SaveConvertedRepairsAsync();
            if (plans is null) return await FinishAsync(session, inPlace, plans, await RepairOnlyAsync(session, inPlace));

            var outcome = await new StateRestore(session).RestartKibanaOnFailureAsync(plans.First, async () =>
            {
                var restored = await RestoreAsync(session, inPlace, plans);
                return ReplacesState ? await ReapplyAsync(session, restored) : restored;
            });

            return await FinishAsync(session, inPlace, plans, outcome);
        }
    }

    /// <summary>
    /// Hands the indices back to ILM, and checks the result. That comes last, because the indices are verified by now, and
    /// <c>cluster/</c> has replaced the snapshot's policies and templates.
    /// </summary>
    private async Task<StageOutcome> FinishAsync(RestoreSession session, InPlaceRestore inPlace, RestorePlans? plans, StageOutcome outcome)
    {
        var run = session.Run;
        outcome = outcome.WithProblems(inPlace.DescribeUnrepaired(), plans?.DescribeUnavailable(session.Repository));
        outcome = outcome.WithProblems(await new LiveRetentions(session).CheckAsync(session.Record, plans?.Expected ?? []));
        outcome = outcome.Warn(await new RestoredLifecycles(run, session.Client).ResumePoliciesAsync());

        var check = new ResultCheck(session.Client, run.Cancellation)
        {
            AreCopies = Request.Prefix != "",
            IsLikeItsOriginal = inPlace.Repaired.Contains,
            DescribeMissing = missing => plans?.DescribeMissing(missing) ?? [],
        };
        List<Problem> problems = [.. await check.RunAsync([.. inPlace.Repaired, .. plans?.Expected ?? []]), .. plans?.Gaps ?? []];
        if (plans is not null) problems.AddRange(await new NeededDefinitions(session).CheckAsync(plans));
        var declared = new DeclaredResult(run, session.Client, session.Declared, [.. plans?.Expected ?? []]) { Prefix = Request.Prefix };
        problems.AddRange(await declared.RecordAndCheckAsync());
        await session.ClearRecordAsync();
        return outcome.WithProblems(problems);
    }

    /// <summary>
    /// Requires <c>--allow</c> for each live index that matches only by the name that it had before ILM renamed it. A script that always
    /// passes <c>--confirm</c> may rely on such an index being left alone.
    /// </summary>
    private void RequireRenamedAllowed(InPlaceRestore inPlace, RestorePlans? plans, Consent consent)
    {
        var replaced = inPlace.Plan.Damaged.Select(index => index.Name).Concat(plans?.Replaced.Indices ?? []);
        var renamed = replaced.Where(index => !IsRequested(index) && IsRequested(IndexNameVariants.OriginalName(index))).ToList();
        if (renamed.TrueForAll(consent.AllowsThisRun)) return;

        throw new StageException(
            $"Nothing was changed: the restore would also replace {Words.List(renamed)}, which ILM created from an index that you named.",
            $"if you want that, allow it by name: {consent.CommandWithAllow(renamed, consent.CommandWithConfirm)}");

        bool IsRequested(string index) => Request.Indices.Any(pattern => RequestedIndices.SelectsName(pattern, index));
    }

    private async Task<bool> HasBegunToReplaceStateAsync(CommandRun run) =>
        ReplacesState && await RestoreSession.IsUnfinishedAsync(run, Request);

    private static async Task<ElasticsearchClient> AdminClientAsync(CommandRun run) =>
        await (await run.ClusterAsync()).ClientAsync(ClusterUse.Admin, run.Cancellation);

    private static async Task<StageOutcome> ReapplyAsync(RestoreSession session, StageOutcome outcome)
    {
        // The restored state may lack Quorum's users, the definitions from cluster/, and Kibana's service token.
        var (run, cluster) = (session.Run, session.Cluster);
        outcome = await new QuorumUsers(cluster, run.Progress).RequireAsync(outcome, run.Cancellation);
        outcome = await new FolderAfterRestore(session).ApplyAsync(outcome);
        if (cluster.Kibana is { } kibana) await kibana.RedeployAsync(run.Progress, run.Cancellation);
        return await new SynonymReload(cluster).AddToAsync(outcome, run.Cancellation);
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();

        // Even a dry run needs the lock to read another cluster's repository, because it must register the repository temporarily.
        await using var hold = Request.From is null ? null : await run.Context.Lock.HoldAsync(run.Cancellation);
        return await WithPlanAsync(run, cluster, isRealRun: false, Describe);

        Task<StageOutcome> Describe(RestoreSession session, InPlaceRestore inPlace, RestorePlans? plans)
        {
            string?[] parts = [inPlace.Plan.HasRepairs ? $"{inPlace.Plan}" : null, plans?.ToString()];
            var restored = Words.List(parts.OfType<string>(), none: "nothing");
            return Task.FromResult(StageOutcome.Planned(Name, $"would restore {restored}"));
        }
    }

    /// <summary>
    /// Builds and prints the plan, then passes it to the callback. Another cluster's repository is registered only during this call.
    /// </summary>
    private async Task<StageOutcome> WithPlanAsync(
        CommandRun run,
        ProvisionedCluster cluster,
        bool isRealRun,
        Func<RestoreSession, InPlaceRestore, RestorePlans?, Task<StageOutcome>> action)
    {
        if (Request.FinishedBefore > run.Context.Clock.Now)
            throw new StageException(
                $"Nothing was changed: the time in --restore-before, {Durations.Day(Request.FinishedBefore.Value)}, lies in the future.",
                "check the time zone in --restore-before, or omit the option to use the newest snapshot");

        RestoreSession? session = null;
        try
        {
            session = await RestoreSession.ConnectAsync(run, cluster, Request);
            if (isRealRun) await session.RecoverLoginAsync();
            await session.OpenSourceAsync(isRealRun);

            var target = await RestoreSite.ReadAsync(session.Client, run.Cancellation);
            var unwritten = await UnwrittenIndices.ReadAsync(session.Client, session.Declared, target, run.Cancellation);
            var request = await ResolveDeclaredNamesAsync(session, target);
            var inPlace = await InPlaceRestore.PlanAsync(session, request, target.Without(unwritten.Names));
            var remainingRequest = inPlace.RemainingRequest;
            var plans = remainingRequest is null ? null : await new RestorePlanner(session).PlanAsync(remainingRequest, target, unwritten);
            foreach (var line in inPlace.Plan.Lines().Concat(plans?.Lines() ?? [])) run.Output.Say(line);
            if (ReplacesState && FolderAfterRestore.FindRefusal(run) is { } skipped)
                run.Output.Say($"  skip    cluster/, and fail at the end, because {skipped.What}");
            return await action(session, inPlace, plans);
        }
        catch (Exception e) when (e.IsRemoteFailure && e is not StageException)
        {
            var refusal = e as ElasticsearchException;
            Remedy remedy = $"fix the cause, then run {Advice.Rerun}\nsee {Advice.Docs("restore")}";
            if (refusal is not null && session is not null)
                remedy = await DisabledRepository.RemedyAsync(session.Client, session.Repository, refusal, run.Cancellation) ?? remedy;
            throw new StageException($"The restore stopped: {refusal?.MessageWithCause ?? e.Message}", remedy, e);
        }
        finally
        {
            if (session is not null) await session.CloseSourceAsync();
        }
    }

    private async Task<RestoreRequest> ResolveDeclaredNamesAsync(RestoreSession session, RestoreSite target)
    {
        if (!Request.Indices.Any(session.Declared.Indices.ContainsKey)) return Request;

        var isOwn = session.IsFromOwnRepository || session.IsFromOwnBackup;
        var names = new DeclaredNames(session.Declared, await session.CatalogueAsync(), isOwn, session.Run.Cancellation);
        return await names.ResolveAsync(Request, target.Oldest);
    }

    private static async Task<StageOutcome> RepairOnlyAsync(RestoreSession session, InPlaceRestore inPlace)
    {
        await inPlace.RunAsync();
        var summary = string.Join("; ", inPlace.ResultLines);
        return summary is "" ? session.Outcome : Changed(session, summary, inPlace.Plan.Snapshots);
    }

    private static StageOutcome Changed(RestoreSession session, string summary, string snapshot) =>
        session.Outcome.With("Snapshot", snapshot) with { Result = StageResult.Changed, Summary = summary };

    private async Task<StageOutcome> RestoreAsync(RestoreSession session, InPlaceRestore inPlace, RestorePlans plans)
    {
        var run = session.Run;

        await plans.Unwritten.DeleteAsync(session.Client, session.Declared, run.Cancellation);
        await session.Declared.ExpectReplacementAsync(plans.Replaced.Indices);
        await plans.Replaced.DeleteAsync(session.Client, run.Cancellation);

        // Users, templates and settings come first, because the indices may need them.
        var record = session.Record ?? await session.BeginAsync(plans, inPlace.RemainingRequest!);
        record = await new StateRestore(session).RunAsync(plans.First, record);

        // Repair the red indices in place first, then restore the missing indices.
        await inPlace.RunAsync();
        var proofs = new List<RestoreProof>();
        foreach (var plan in plans.All)
        {
            record = await RestoreIndicesAsync(session, plans, plan, record);
            proofs.AddRange(await RestoreProof.ReadExistingAsync(session.Client, plan, run.Progress, run.Cancellation));
        }

        // If there are too many results, print only the worst. The summary still counts all indices.
        var worstFirst = proofs.OrderByDescending(proof => (proof.Fails, proof is { Against: not null, Same: false }));
        var shown = proofs.Count <= RestoreSelection.MaxLines ? proofs : [.. worstFirst.Take(RestoreSelection.MaxLines)];
        foreach (var proof in shown) run.Output.Say($"{proof.Index}: {proof}");
        if (shown.Count < proofs.Count) run.Output.Say($"and {proofs.Count - shown.Count} more indices");

        await WarnOfUnfinishedMoveAsync(session, proofs);
        await session.AwaitReplicasAsync(plans);
        CompareChecksums(session, proofs, record);
        if (record.Undo is not null)
            run.Output.Say($"The global state and feature states from before the restore are kept in snapshot {record.Undo}");

        var repaired = inPlace.ResultLines;
        string[] results = proofs.Count == 0 ? [.. repaired] : [.. repaired, RestoreProof.Summary(proofs)];
        var summary = results.Length == 0 ? $"restored {plans}" : $"restored {plans}: {string.Join("; ", results)}";
        var proofFacts = shown.Select(proof => KeyValuePair.Create($"Index {proof.Index}", $"{proof}"));
        var outcome = Changed(session, summary, record.Snapshot).With([.. proofFacts]);
        if (Request is not { IsWholeCluster: true, From: not null }) return outcome;

        return outcome.Advising($"for each application's new address, CA and login: {Advice.FirstApplication}");
    }

    /// <summary>Restores the indices that come from one snapshot, and then their aliases.</summary>
    /// <returns>The updated progress record, from which an interrupted restore resumes.</returns>
    private static async Task<RestoreRecord> RestoreIndicesAsync(
        RestoreSession session, RestorePlans plans, RestorePlan plan, RestoreRecord record)
    {
        var snapshot = plan.Snapshot.Snapshot;
        var snapshotOrder = plans.All.Select(each => each.Snapshot.Snapshot);
        var hasAliases = record.AreAliasesSetUpFor(snapshot, snapshotOrder) || plan.Indices.Count == 0;
        var updatedRecord = hasAliases ? record : record with { WithAliases = [snapshot] };
        var restore = new IndexRestore(session.Client, session.Repository, session.Watch, session.Warn)
        {
            AreAliasesSetUp = hasAliases,
            ReducesReplicas = !session.IsFromOwnRepository,
            OnAliasesSetUpAsync = () => hasAliases ? Task.CompletedTask : session.SaveAsync(updatedRecord),
        };

        await restore.RunAsync(plan, session.Run.Cancellation);
        return updatedRecord;
    }

    private static async Task WarnOfUnfinishedMoveAsync(RestoreSession session, List<RestoreProof> proofs)
    {
        var indices = await session.Client.IndexSettingsAsync(session.Run.Cancellation);
        if (UnfinishedMove.FindIn(indices.IntersectBy(proofs.Select(proof => proof.Index), index => index.Name)) is not { } move) return;

        session.Warn($"these indices were restored read-only, because MoveIn was still migrating them when the snapshot was taken: "
            + $"{move}. A later snapshot may hold more of the migrated data. "
            + $"To abandon the migration and make the indices writable with the data that they have: "
            + $"{UnfinishedMove.KeepAdvice(move.Indices)}");
    }

    private static string? JoinNames(string[] names) => names.Length == 0 ? null : JoinedNames.Join(names);

    private static void CompareChecksums(RestoreSession session, IEnumerable<RestoreProof> proofs, RestoreRecord record)
    {
        var mismatchedIndices = proofs.Where(proof => proof.Fails).Select(proof => proof.Index).ToList();
        if (mismatchedIndices.Count == 0) return;

        session.Note(new Problem(
            $"These indices were restored, but differ from the checksums in snapshot {record.Snapshot}: "
                + $"{Words.ShortList(mismatchedIndices)}.",
            "if clients have written to these indices since the restore, the difference is expected; "
                + "otherwise, do not rely on this snapshot: restore the indices from another snapshot under new names"));
    }
}
