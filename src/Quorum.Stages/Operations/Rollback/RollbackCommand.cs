using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.Secrets;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Roll;
using Quorum.Rollout.Planning;

namespace Quorum.Operations.Rollback;

/// <summary>
/// Rolls back the last deployment that changed the nodes. Like any roll, it follows the safety rules and checks for lost writes. Running
/// Rollback twice has the same result as running it once. The rollback stays in effect until a later deployment replaces it.
/// </summary>
/// <param name="EcsAlone">Continues even if Elasticsearch does not respond. Use it only for a cluster that is down.</param>
/// <param name="Confirm">The cluster's name, which lets the rollback proceed although a later deployment may be faulty.</param>
internal sealed record RollbackCommand(bool EcsAlone, string? Confirm = null) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override string? NameInHistory => null;

    public override IEnumerable<string> ResultFiles => ["roll.json"];

    private static Remedy RevertAdvice => $"to undo a later deployment, revert its commit and deploy; see {Advice.Docs("wrong-deploy")}";

    public override async Task AskAsync(CommandRun run)
    {
        if (!run.Output.IsAtATerminal || IsConfirmed(run)) return;

        var deployed = await run.Context.Deployed.ReadAsync(run.Cancellation);
        var unfinished = await run.Context.UnfinishedWorkStore.FindDeploymentAsync(run.Cancellation);
        if (deployed.LastChange is not { } change || (change.Later is [] && unfinished is null)) return;

        var rollback = await ReadAsync(run, await run.ClusterAsync());
        if (!rollback.IsTargetAmbiguous) return;

        var lines = rollback.Announcement().ToList();
        foreach (var line in lines) run.Output.Say(line);

        var reply = run.Output.Ask($"Roll back {rollback.Notice.DeploymentName} anyway? [y/N] ");
        if (reply?.Trim().ToLowerInvariant() is not ("y" or "yes"))
            throw new StageException("Nothing was rolled back, because you did not confirm.", RevertAdvice);

        run.Results.Roll.ConfirmedRollback = lines;
        run.Context.Facts.Discard();
    }

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        await LostParameterAdvice.RequireSlotParametersAsync(run.Context, run.Cancellation);

        // An unfinished change of slots or roles must not block the rollback of a cluster that is down.
        var isDown = EcsAlone && await cluster.WhyAwayAsync(run.Cancellation) is not null;
        if (!isDown) await new ShapeChange(run.Context, cluster).RequireFinishedAsync(run.Cancellation);

        var rollback = await ReadAsync(run, cluster);
        Announce(run, rollback);
        if (rollback.IsTargetAmbiguous && !IsConfirmed(run))
            throw new StageException(
                $"Nothing was rolled back, because {rollback.Notice.Ambiguity}.",
                RevertAdvice.Then($"to roll back {rollback.Notice.DeploymentName} anyway: {run.Settings.Consent.CommandWithConfirm}"));

        // Print this advice before the roll, because a wrong secure setting may stop a node from starting and halt the roll.
        foreach (var line in rollback.RestoreSecretsAdvice) run.Output.Say($"Secure settings keep their current values; {line}");

        var (outcome, rolled) = await rollback.RunAsync(run, Name, EcsAlone);
        run.Results.Roll.Last = rolled;
        run.Results.HasRolledBack = true;
        outcome = WithSecretsAdvice(outcome, rollback);
        if (outcome.Result == StageResult.Unchanged)
        {
            const string summary = "no slot was restarted: each already runs the last good revision that Quorum knows";
            return (outcome with { Summary = summary })
                .Advising("to go further back, revert the change in the repository and deploy it")
                .Advising(rollback.Notice.NotUndoneAdvice("did not"));
        }

        outcome = (await run.Context.Deployed.ReadAsync(run.Cancellation)).Rejections switch
        {
            [] => outcome.Advising("the next Deploy would apply the rolled-back change again: revert it in the repository first"),
            [{ IsOfSecretsOnly: true }] => outcome,
            _ => outcome.Advising("revert or correct the change in the repository: until then, a Deploy leaves the nodes as they are, "
                + "so that the faulty change cannot return"),
        };
        return outcome.Advising(rollback.Notice.NotUndoneAdvice("did not"));
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        await new ShapeChange(run.Context, cluster).RequireFinishedAsync(run.Cancellation);
        var rollback = await ReadAsync(run, cluster);
        var goal = await rollback.GoalAsync(register: false, run.Cancellation);

        // A dry run reads the cluster only once and cannot watch for progress. It therefore treats any missing shard copy that is not
        // recovering right now as stuck.
        var observed = await cluster.ObserveAsync(goal, ClusterUse.Deploy, run.Cancellation);
        observed = observed with { Memory = observed.Memory with { StuckSince = DateTimeOffset.MinValue } };

        var plan = Planner.PlanRoll(observed, goal, rollback.Policy);
        var text = $"{plan}".TrimEnd();
        var notUndoneAdvice = rollback.Notice.NotUndoneAdvice("would not");
        if (plan.NothingToDo) return WithSecretsAdvice(StageOutcome.Unchanged(Name, text), rollback).Advising(notUndoneAdvice);

        Announce(run, rollback);
        foreach (var line in text.Split('\n')) run.Output.Say(line.TrimEnd());
        run.Results.WouldRollBack = true;

        var summary =
            $"would roll back {rollback.Notice.DeploymentName} on {Words.List(rollback.RemainingSlots(), none: "the stopped slots")}";
        var outcome = WithSecretsAdvice(StageOutcome.Planned(Name, summary, ("Steps", text)), rollback).Advising(notUndoneAdvice);
        if (!rollback.IsTargetAmbiguous || IsConfirmed(run)) return outcome;

        var confirmedCommand = Advice.Rollback.With("--confirm", run.Settings.ClusterName);
        return outcome.Advising($"{rollback.Notice.Ambiguity}; to roll back anyway, confirm it: {confirmedCommand}");
    }

    private bool IsConfirmed(CommandRun run) => run.Results.Roll.ConfirmedRollback is not null || run.Settings.Consent.Confirms(Confirm);

    private static void Announce(CommandRun run, RollbackRun rollback)
    {
        if (run.Results.Roll.ConfirmedRollback is not { } confirmed)
        {
            foreach (var line in rollback.Announcement()) run.Output.Say(line);
            return;
        }

        if (!confirmed.SequenceEqual(rollback.Announcement()))
            throw new StageException("Nothing was rolled back, because another run has deployed since you were asked.", Advice.Rerun);
    }

    private static async Task<RollbackRun> ReadAsync(CommandRun run, ProvisionedCluster cluster)
    {
        if ((await cluster.Certificates.ReadAsync(run.Cancellation))?.RefusalIfExpired() is { } expired) throw expired;

        return await RollbackRun.ReadAsync(cluster, run.Cancellation);
    }

    private static StageOutcome WithSecretsAdvice(StageOutcome outcome, RollbackRun rollback) =>
        outcome.Warn(rollback.Warnings).Advising(rollback.RestoreSecretsAdvice);
}
