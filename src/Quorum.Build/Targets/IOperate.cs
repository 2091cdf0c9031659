using Nuke.Common;

namespace Quorum.Build;

/// <summary>Upkeep between deployments: secrets, rights, access, instances, and the way back.</summary>
public interface IOperate : ISmokeTestCluster
{
    [Parameter("Connect, Kibana: the port on 127.0.0.1; when not given, 9200 or 5601, or any free one")]
    sealed string? ConnectPort => TryGetValue(() => ConnectPort);

    [Parameter(
        "Connect, Kibana: the application or person to act as; "
        + "without it, Connect shows the cluster's state and no documents")]
    sealed string? ConnectAs => TryGetValue(() => ConnectAs);

    [Parameter(
        "Rollback: skips the Elasticsearch checks while the cluster does not answer; "
        + "use it only if the cluster is down")]
    sealed bool EcsAlone => TryGetValue<bool?>(() => EcsAlone) ?? false;

    [Parameter("RefreshInstances: replaces these slots' instances, outdated or not, and no other, e.g. es-a1 or es-a1+es-a2")]
    sealed string? SlotToRefresh => TryGetValue(() => SlotToRefresh);

    [Parameter("Restart: the slots to restart, e.g. es-a1 or es-a1+es-a2; all when not given")]
    sealed string? SlotToRestart => TryGetValue(() => SlotToRestart);

    [Parameter("Keystore: the name of the secure setting, e.g. s3.client.other.secret_key; without it, the stored ones are listed")]
    sealed string? KeystoreSetting => TryGetValue(() => KeystoreSetting);

    [Parameter("Keystore: the file that holds the value; a relative path begins at the repository's root")]
    sealed string? KeystoreFile => TryGetValue(() => KeystoreFile);

    [Parameter("Keystore: stores the value of this earlier version again, without showing it")]
    sealed string? KeystoreVersion => TryGetValue(() => KeystoreVersion);

    [Parameter("Keystore: removes the setting")]
    sealed bool KeystoreRemove => TryGetValue<bool?>(() => KeystoreRemove) ?? false;

    [Parameter("Keystore: 'elasticsearch' (default) or 'kibana'")]
    sealed string? KeystoreOf => TryGetValue(() => KeystoreOf);

    Target RotateSecrets => _ => _
        .Description("Replaces the passwords, the CA and the certificates, in three rolling restarts")
        .Executes(() => Session.RunAsync(Session.Commands.RotateSecrets));

    Target Verify => _ => _
        .Description("Checks that the account, rights, instances and network are ready for a deployment")
        .Executes(() => Session.RunAsync(Session.Commands.Verify));

    Target Connect => _ => _
        .Description("Opens a local port to the cluster until Ctrl+C; --connect-as NAME to read or write documents")
        .Executes(() => Session.RunAsync(Session.Commands.Connect));

    Target RefreshInstances => _ => _
        .Description("Replaces instances that are outdated or that EC2 will retire, in a rolling restart")
        .Executes(() => Session.RunAsync(Session.Commands.RefreshInstances));

    Target Rollback => _ => _
        .Description("Takes back the last deployment that changed the nodes, then runs the smoke test")
        .Triggers<ISmokeTestCluster>(test => test.Smoke)
        .Executes(() => Session.RunAsync(Session.Commands.Rollback));
}
