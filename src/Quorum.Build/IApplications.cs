using Quorum.Base.Input.Settings;

namespace Quorum.Build;

/// <summary>The targets that manage Elasticsearch logins for applications, log shippers and people.</summary>
public interface IApplications : ISmokeTestCluster
{
    [Parameter("Application: the application's name; for example, an application named shop may use the indices shop and shop-*")]
    sealed string? ApplicationName => TryGetValue(() => ApplicationName);

    [Parameter(
        "Application: 'narrow' lets the login use its own indices, and 'rollover' also lets it roll them over; "
        + "by default, a new login is 'narrow' and an existing login keeps its permissions")]
    sealed string? ApplicationRights => TryGetValue(() => ApplicationRights);

    [Parameter("Reader: the person's name, e.g. ann")]
    sealed string? ReaderName => TryGetValue(() => ReaderName);

    [Parameter("Reader: the indices that the person may read, as names or patterns joined by +, e.g. shop-*")]
    [ReadAs(ParameterKind.Names)]
    sealed string? ReaderIndices => TryGetValue(() => ReaderIndices);

    [Parameter("Shipper: the log shipper's name, e.g. filebeat")]
    sealed string? ShipperName => TryGetValue(() => ShipperName);

    [Parameter(
        "Shipper: the indices or data streams that the shipper may append to, "
        + "as names or patterns joined by +, e.g. logs-*")]
    [ReadAs(ParameterKind.Names)]
    sealed string? ShipperIndices => TryGetValue(() => ShipperIndices);

    [Parameter("Monitoring: the collector's name, e.g. prometheus")]
    sealed string? MonitoringName => TryGetValue(() => MonitoringName);

    [Parameter(
        "Application, Shipper, Monitoring: 'true' gives the login an API key, "
        + "a duration such as 90d gives it a key that expires, and 'false' revokes the key")]
    sealed string? LoginKey => TryGetValue(() => LoginKey);

    [Parameter(
        "Application, Reader, Shipper, Monitoring: what these targets do with the login (an Elasticsearch user and its password): "
        + "'create' (default), 'rotate' (adds a second user name and password), "
        + "'retire' (removes the old pair after a rotation) or 'remove'")]
    sealed string? LoginAction => TryGetValue(() => LoginAction);

    Target Application => _ => _
        .Description(
            "Gives an application a login for its own indices, and prints the connection settings; "
            + "without --application-name, lists all logins")
        .After<ISmokeTestCluster>(test => test.SmokeTestCluster)
        .Executes(() => Session.RunAsync(Session.Commands.Application));

    Target Reader => _ => _
        .Description("Gives a person a read-only login for selected indices, to use with Connect")
        .After<ISmokeTestCluster>(test => test.SmokeTestCluster)
        .Executes(() => Session.RunAsync(Session.Commands.Reader));
}
