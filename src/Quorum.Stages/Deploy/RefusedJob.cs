using Quorum.Cluster;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Roll.Back;
using Quorum.Running;

namespace Quorum.Deploy;

/// <summary>The commands that a CI job still runs after its deployment was refused because it would undo a hotfix or a rollback.</summary>
internal static class RefusedJob
{
    /// <summary>
    /// Returns the commands that apply login changes and renew what expires soon. Each command runs even if the other fails.
    /// </summary>
    public static IReadOnlyList<Command> After(Exception failure) =>
        Invocation.Current is { IsJob: true } && HeldBackException.In(failure) is not null
            ? [new LoginsCommand(), new RenewDueCommand { IsForADeployment = true }]
            : [];

    private sealed record LoginsCommand : Command
    {
        public override Effect Effect => Effect.ChangesCluster;

        /// <summary>
        /// False: Quorum does not record this command as unfinished if it is interrupted. Users cannot rerun it directly, and the next CI
        /// job applies the login changes anyway.
        /// </summary>
        public override bool IsRecorded => false;

        public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
            Task.FromResult(StageOutcome.Planned(Name, "would add and remove logins as changed on this branch"));

        public override async Task<StageOutcome> RunAsync(CommandRun run)
        {
            var guard = new RemovalGuard(run.Context, confirm: null);
            var changes = await guard.ApplyOwnLoginsAsync(await run.ClusterAsync(), run.Progress, run.Cancellation);
            if (changes is []) return StageOutcome.Unchanged(Name, "this branch has no login to remove or add");

            var summary = string.Join("; ", changes);
            var line = $"the deployment was refused, and only its login changes were applied: {summary}";
            await run.Context.Deployed.ChangeAsync(now => now.Listing(line), run.Cancellation);
            return StageOutcome.Changed(Name, summary);
        }
    }
}
