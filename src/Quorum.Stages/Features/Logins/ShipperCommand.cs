using Quorum.Base.Running;

namespace Quorum.Features.Logins;

/// <summary>
/// Gives a log shipper a login that can only append to some indices. If no login name is specified, the command lists the existing logins.
/// </summary>
internal sealed record ShipperCommand(
    string? ShipperName, string? ShipperIndices, string? LoginAction, string? LoginKey) : LoginCommand
{
    public override string Example => "--shipper-name filebeat --shipper-indices logs-shop";

    public override Effect Effect => ShipperName is null ? Effect.Reads : Effect.ChangesCluster;

    protected override AccountRequest Read() => AccountRequest.Read(
        AccountKind.Shipper, ShipperName, LoginAction, ShipperIndices, permissions: null, LoginKey);
}
