using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Features.Verification;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>Lists the last deployments and the other runs that changed the cluster, with the newest first.</summary>
internal sealed record HistoryCommand : View
{
    protected override async Task ShowAsync(CommandRun run)
    {
        await run.Context.CheckLocalCloudAsync(run.Cancellation);
        await run.Context.CheckAccountOnAwsAsync(run.Progress, run.Cancellation);
        await run.Context.RefuseWrongStackAsync(run.Cancellation);
        var readingRuns = run.Context.Runs.ReadAsync(run.Cancellation);
        var (deployed, history) = await run.Context.Deployed.ReadRecordAsync(run.Cancellation);
        var runs = await readingRuns;
        if (history is { Damage: { } damageReason, Deployments: [] } && runs is [])
            throw new StageException($"There is no history to show: {damageReason}.", Advice.Plan);

        run.Results.History.Record = new(deployed, history);
        run.Results.History.Runs = runs;

        // The deployments keep their order, even if the clocks of their authors disagree.
        var later = new Queue<RunEntry>(runs);
        foreach (var entry in history.Deployments.Reverse())
        {
            while (later.TryPeek(out var next) && next.At >= entry.At) Say(later.Dequeue().Headline());
            foreach (var line in HistoryEntry.Indented(entry.Lines()).Prepend(entry.Headline())) Say(line);
        }

        foreach (var earlier in later) Say(earlier.Headline());

        if (history.Deployments is []) run.Output.Say($"No deployment of {run.Settings.ClusterName} is recorded yet.");
        if (history.Damage is { } damage) run.Output.Say($"warning: {damage}");
        if (deployed.ActiveRollbackMessage is { } rollback) run.Output.Say($"warning: {rollback}");

        void Say(string line) => run.Output.Say(Redaction.Shared.Apply(line));
    }
}
