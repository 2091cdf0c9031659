using Quorum.Base.Running;

namespace Quorum.Features.Logins;

/// <summary>
/// Gives a metrics collector a login that can read statistics but no documents. If no login name is specified, the command lists the
/// existing logins.
/// </summary>
internal sealed record MonitoringCommand(string? MonitoringName, string? LoginAction, string? LoginKey) : LoginCommand
{
    public override string Example => "--monitoring-name prometheus";

    public override Effect Effect => MonitoringName is null ? Effect.Reads : Effect.ChangesCluster;

    protected override AccountRequest Read() => AccountRequest.Read(
        AccountKind.Monitoring, MonitoringName, LoginAction, indices: null, permissions: null, LoginKey);
}
