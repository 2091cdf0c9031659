namespace Quorum.Features.Logins;

/// <summary>Gives an application a login for its own indices. Without a name, it lists the logins.</summary>
internal sealed record ApplicationCommand(string? ApplicationName, string? LoginAction, string? ApplicationRights, string? LoginKey)
    : LoginCommand(AccountKind.Application, ApplicationName, LoginAction, RightsOption: ApplicationRights, KeyOption: LoginKey)
{
    public override string Example => "--application-name shop";
}
