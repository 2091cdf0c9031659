using Quorum.Applications;
using Quorum.Features.UnderWay;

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
}
