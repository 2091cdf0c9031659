namespace Quorum.Features.Logins;

/// <summary>
/// Gives a log shipper a login that can only append to some indices. If no login name is specified, the command lists the existing logins.
/// </summary>
internal sealed record ShipperCommand(string? ShipperName, string? ShipperIndices, string? LoginAction, string? LoginKey)
    : LoginCommand(AccountKind.Shipper, ShipperName, LoginAction, ShipperIndices, KeyOption: LoginKey)
{
    public override string Example => "--shipper-name filebeat --shipper-indices logs-shop";
}
