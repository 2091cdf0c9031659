using Quorum.Cluster;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Running;
using Quorum.Stack;
using Quorum.Verification;

namespace Quorum.Deploy;

/// <summary>Lists the last deployments, with the newest first.</summary>
internal sealed record HistoryCommand : View
{
    private const int ChangesShown = 30;

    protected override async Task ShowAsync(CommandRun run)
    {
        await run.Context.CheckLocalCloudAsync(run.Cancellation);
        await run.Context.CheckAccountOnAwsAsync(run.Progress, run.Cancellation);
        await run.Context.RefuseWrongStackAsync(run.Cancellation);
        var (deployed, history) = await run.Context.Deployed.ReadRecordAsync(run.Cancellation);
        if (history.Damage is { } damage) throw new StageException($"There is no history to show: {damage}.", Advice.Plan);

        foreach (var line in history.Deployments.Reverse().SelectMany(LinesOf)) run.Output.Say(Redaction.Shared.Apply(line));

        if (history.Deployments is []) run.Output.Say($"No deployment of {run.Settings.ClusterName} is recorded yet.");
        if (deployed.StandingRollback is { } rollback) run.Output.Say($"warning: {rollback}");
    }

    private static IEnumerable<string> LinesOf(HistoryEntry entry)
    {
        var commit = DeployedCommit.Parse(entry.From) switch
        {
            null => "no commit",
            { EditedIn: null } clean => $"{clean.Commit}",
            var edited => $"{edited.Commit} with uncommitted changes",
        };

        yield return $"{entry.Number,-4} {Durations.Day(entry.At)}  {entry.By}  {commit}  {entry.Result ?? "not finished"}";
        foreach (var change in entry.Changes.Take(ChangesShown)) yield return $"       {change}";
        if (entry.Changes.Count > ChangesShown) yield return $"       and {entry.Changes.Count - ChangesShown} more";
    }
}
