using Quorum.Base.Running;

namespace Quorum.Features.Logins;

/// <summary>Gives an application a login for its own indices. Without a name, it lists the logins.</summary>
internal sealed record ApplicationCommand(
    string? ApplicationName, string? LoginAction, string? ApplicationRights, string? LoginKey) : LoginCommand
{
    public override string Example => "--application-name shop";

    public override Effect Effect => ApplicationName is null ? Effect.Reads : Effect.ChangesCluster;

    protected override AccountRequest Read() => AccountRequest.Read(
        AccountKind.Application, ApplicationName, LoginAction, indices: null, ApplicationRights, LoginKey);
}
