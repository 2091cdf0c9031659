using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Features.Declarations;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Operations.Rollback;

namespace Quorum.Hosting.Runner;

/// <summary>
/// Keeps logins and certificates up to date while CI deployments are blocked. Quorum blocks a deployment that would undo a hotfix or a
/// rollback, but revoking a user or renewing a certificate cannot wait.
/// </summary>
internal static class BlockedDeployment
{
    /// <summary>
    /// Returns the urgent work that a CI job does even though its deployment was blocked: adding and removing logins, and renewing
    /// certificates that expire soon. Each command runs even if the other fails.
    /// </summary>
    public static IReadOnlyList<Command> UrgentCommandsAfter(Exception failure)
    {
        if (Invocation.Current is not { IsGitHubJob: true } || HeldBackException.FindIn(failure) is not { } refusal) return [];

        var renewal = new RenewDueCommand { IsForADeployment = true };
        return refusal.IsCheckoutIncomplete ? [renewal] : [new LoginsCommand(refusal.IsFolderRefused), renewal];
    }

    private sealed record LoginsCommand(bool IsFolderRefused) : Command
    {
        public override Effect Effect => Effect.ChangesCluster;

        /// <summary>False, because nobody has to resume an interrupted update of the logins: the next CI job repeats the update.</summary>
        public override bool IsRecorded => false;

        public override string? NameInHistory => null;

        public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
            Task.FromResult(StageOutcome.Planned(Name, "would add and remove logins as changed on this branch"));

        public override async Task<StageOutcome> RunAsync(CommandRun run)
        {
            if (Problem.OfRefused(() => _ = run.Context.Desired.Users) is not null)
                return StageOutcome.Unchanged(Name, "no removed person was disabled, because users.yml is refused or may be misplaced");

            var changes = await ApplyAsync(run, await run.ClusterAsync());
            const string noChangeSummary = "no login to remove or add (users.yml is checked even if the deployment is refused)";
            if (changes is []) return StageOutcome.Unchanged(Name, noChangeSummary);

            return StageOutcome.Changed(Name, string.Join("; ", changes));
        }

        private async Task<IReadOnlyList<Change>> ApplyAsync(CommandRun run, ProvisionedCluster cluster)
        {
            var guard = new RemovalGuard(run.Context, confirm: null);
            if (IsFolderRefused) return await guard.DisableRemovedPeopleAsync(cluster, run.Progress, run.Cancellation);

            try
            {
                return await guard.ApplyIntendedLoginsAsync(cluster, run.Progress, run.Cancellation);
            }
            catch (StageException refusal) when (refusal.InnerException is null)
            {
                // The deployment was refused before it could find that a file does not fit the cluster.
                await guard.DisableRemovedPeopleAsync(cluster, run.Progress, run.Cancellation);
                throw;
            }
        }
    }
}
