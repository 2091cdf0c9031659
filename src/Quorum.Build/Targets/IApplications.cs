using Nuke.Common;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>Logins for applications, shippers and people.</summary>
public interface IApplications : ISmokeTestCluster
{
    [Parameter("Application: its name, e.g. shop; it may use the indices shop and shop-*")]
    sealed string? ApplicationName => TryGetValue(() => ApplicationName);

    [Parameter(
        "Application: 'narrow', or 'rollover' to allow that too; "
        + "without it, a new login is narrow and others keep their rights")]
    sealed string? ApplicationRights => TryGetValue(() => ApplicationRights);

    [Parameter("Reader: the person's name, e.g. ann")]
    sealed string? ReaderName => TryGetValue(() => ReaderName);

    [Parameter("Reader: the indices that the person may read, as names or patterns joined by +, e.g. shop-*")]
    [ReadAs(ParameterKind.Names)]
    sealed string? ReaderIndices => TryGetValue(() => ReaderIndices);

    [Parameter("Shipper: its name, e.g. filebeat")]
    sealed string? ShipperName => TryGetValue(() => ShipperName);

    [Parameter(
        "Shipper: the indices or data streams that it may append to, "
        + "as names or patterns joined by +, e.g. logs-*")]
    [ReadAs(ParameterKind.Names)]
    sealed string? ShipperIndices => TryGetValue(() => ShipperIndices);

    [Parameter("Monitoring: the collector's name, e.g. prometheus")]
    sealed string? MonitoringName => TryGetValue(() => MonitoringName);

    [Parameter(
        "Application, Shipper, Monitoring: 'true' gives the login an API key, "
        + "days such as 90d one that expires, and 'false' ends it")]
    sealed string? LoginKey => TryGetValue(() => LoginKey);

    [Parameter(
        "Application, Reader, Shipper, Monitoring: 'create' (default), 'rotate' (a new login beside the old), "
        + "'retire' (the old) or 'remove'")]
    sealed string? LoginAction => TryGetValue(() => LoginAction);

    Target Application => _ => _
        .Description(
            "Gives an application a login for its own indices, and prints what it needs; "
            + "without a name, lists all logins")
        .After<ISmokeTestCluster>(test => test.SmokeTestCluster)
        .Executes(() => Session.RunAsync(Session.Commands.Application));

    Target Reader => _ => _
        .Description("Gives a person a login that may read some indices, for Connect")
        .After<ISmokeTestCluster>(test => test.SmokeTestCluster)
        .Executes(() => Session.RunAsync(Session.Commands.Reader));

    Target Shipper => _ => _
        .Description("Gives a log shipper a login that can only append to some indices, and prints what it needs")
        .After<ISmokeTestCluster>(test => test.SmokeTestCluster)
        .Executes(() => Session.RunAsync(Session.Commands.Shipper));
}
