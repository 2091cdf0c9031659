using Quorum.Applications;
using Quorum.Features.UnderWay;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Commands.Operate;

/// <summary>Decides what a change of a login does about an unfinished change of the same login.</summary>
internal static class LoginMeeting
{
    public static Meeting Of(AccountRequest request, WorkRecord earlier)
    {
        var name = earlier.ValueOf($"--{request.Kind}-name".ToLowerInvariant());
        if (earlier.Command != $"{request.Kind}" || name != request.Name?.ToLowerInvariant()) return Meeting.Leaves;
        if (earlier.Is(request.Typed)) return Meeting.Resumes;

        var wasRotating = earlier.ValueOf("--login-action") is "rotate" or "retire";
        return request.Action switch
        {
            LoginAction.Remove => Meeting.Drops,
            LoginAction.Create => wasRotating ? Meeting.Leaves : Meeting.Drops,

            // Half a login, or half a rotation, does not say which of the two users the clients have.
            _ => Meeting.Waits,
        };
    }

    /// <summary>
    /// A call that was refused leaves a login half made. The command's own refusals do not, but what an interrupted run
    /// has left stays recorded for as long as the login still takes that change.
    /// </summary>
    public static async Task<bool> LeavesWorkAsync(AccountRequest request, CommandRun run, Exception failure)
    {
        if (failure is not StageException { InnerException: null }) return true;
        if (run.Work.Resumed is null || request.Action == LoginAction.Retire) return false;

        var cluster = await run.ClusterAsync();
        var superuser = await cluster.ClientAsync(ClusterUse.Admin, run.Cancellation);
        var accounts = new ClusterAccounts(cluster.Secrets.Store, cluster.Secrets.Names, superuser);
        var all = await accounts.ListAsync(run.Cancellation);

        var present = all.FirstOrDefault(account => account.Name == request.Name);
        if (present is null || present.IsDisabled || present.Target != $"{request.Kind}") return false;
        return !present.Declared || request.Action == LoginAction.Rotate;
    }
}
