namespace Quorum.Features.Logins;

/// <summary>
/// Gives a metrics collector a login that can read statistics but no documents. If no login name is specified, the command lists the
/// existing logins.
/// </summary>
internal sealed record MonitoringCommand(string? MonitoringName, string? LoginAction, string? LoginKey)
    : LoginCommand(AccountKind.Monitoring, MonitoringName, LoginAction, KeyOption: LoginKey)
{
    public override string Example => "--monitoring-name prometheus";
}
