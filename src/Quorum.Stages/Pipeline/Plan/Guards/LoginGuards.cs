using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Features.Declarations;
using Quorum.Features.History;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>Refuses the removal of a program's login before any change. <see cref="ProgramRemovals"/> checks again at the write.</summary>
internal static class LoginGuards
{
    /// <returns>Null if there is nothing to refuse, or if the cluster does not respond.</returns>
    public static async Task<Problem?> CheckProgramsAsync(GuardedRun run)
    {
        if (run.RemovalGuard is not { RerunCommand: var command }) return null;

        var accounts = await ReadAccountsAsync(run);
        if (new ProgramRemovals(run.Settings.Consent).FindRefusal(accounts, run.Context.Desired.Declared, command) is not { } refusal)
            return null;

        // A plan only warns, because it would block a pull request that is right.
        return run.Stage is null ? refusal with { IsWarning = true } : Problem.Of(new HeldBackException(refusal.What, refusal.Remedy));
    }

    private static async Task<IReadOnlyList<Account>> ReadAccountsAsync(GuardedRun run)
    {
        if (!await run.Declarations.MayHaveChangedAsync(run.Cancellation)) return [];
        if (await run.Context.Store.ReadBootstrappedAsync(run.Cancellation) is null) return [];

        try
        {
            var cluster = await run.Context.FindClusterAsync(run.Cancellation);
            if (await cluster.WhyUnreachableAsync(run.LoginUse, run.Cancellation) is not null) return [];

            var client = await cluster.ClientAsync(run.LoginUse, run.Cancellation);
            return ClusterAccounts.Of(await client.UsersAsync([], run.Cancellation));
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return [];
        }
    }
}
