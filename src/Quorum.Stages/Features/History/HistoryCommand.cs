using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Features.Verification;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>Lists the last deployments, with the newest first.</summary>
internal sealed record HistoryCommand : View
{
    protected override async Task ShowAsync(CommandRun run)
    {
        await run.Context.CheckLocalCloudAsync(run.Cancellation);
        await run.Context.CheckAccountOnAwsAsync(run.Progress, run.Cancellation);
        await run.Context.RefuseWrongStackAsync(run.Cancellation);
        var (deployed, history) = await run.Context.Deployed.ReadRecordAsync(run.Cancellation);
        if (history is { Damage: { } damageReason, Deployments: [] })
            throw new StageException($"There is no history to show: {damageReason}.", Advice.Plan);

        run.Results.Store(new DeploymentRecord(deployed, history));
        foreach (var line in history.Deployments.Reverse().SelectMany(LinesOf)) run.Output.Say(Redaction.Shared.Apply(line));

        if (history.Deployments is []) run.Output.Say($"No deployment of {run.Settings.ClusterName} is recorded yet.");
        if (history.Damage is { } damage) run.Output.Say($"warning: {damage}");
        if (deployed.ActiveRollbackMessage is { } rollback) run.Output.Say($"warning: {rollback}");
    }

    private static IEnumerable<string> LinesOf(HistoryEntry entry) => HistoryEntry.Indented(entry.Lines()).Prepend(entry.Headline());
}
