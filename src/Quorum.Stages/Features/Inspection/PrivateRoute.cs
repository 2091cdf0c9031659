using Quorum.Base.Clients.Access;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Inspection;

/// <summary>Keeps a user's passwords and documents out of SSM's history of commands, unless the user has chosen RunCommand.</summary>
internal static class PrivateRoute
{
    /// <param name="user">The user that the command line names, or null for the read-only user, who cannot read documents.</param>
    /// <param name="login">Null if the cluster has no security, so that every request can read documents.</param>
    /// <exception cref="StageException">The requests would fall back to RunCommand.</exception>
    public static async Task RequireAsync(CommandRun run, ProvisionedCluster cluster, string? user, ClusterLogin? login)
    {
        if (user is null && login is not null) return;
        if (run.Settings.SessionPlugin == SessionPlugin.None) return;

        await cluster.Connections.ChooseAccessMethodAsync(run.Cancellation);
        if (!cluster.Connections.UsesRunCommand) return;

        var cause = await run.Context.Tunnels.WhyUnavailableAsync(run.Cancellation);
        var fix = cause is null
            ? (Remedy)$"to see why no instance can be reached, run {Advice.Status}"
            : $"fix that cause, and run the command again; for what a tunnel needs, read {Advice.Docs("access")}";
        throw new StageException(
            "Nothing was sent, because SSM RunCommand would keep the requests and responses, with any passwords and documents, "
                + $"in its history for 30 days. No tunnel could be opened: {cause ?? "no instance can be reached"}",
            fix.Then($"to use RunCommand anyway: {Advice.Rerun.With("--session-plugin", SessionPlugin.None)}"));
    }
}
