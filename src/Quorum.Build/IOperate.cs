namespace Quorum.Build;

/// <summary>Maintenance between deployments: secrets, permissions, access, instances and rollback.</summary>
public interface IOperate : ISmokeTestCluster
{
    [Parameter("Connect, Kibana: the port on 127.0.0.1; defaults to 9200 (Kibana: 5601), or a free port if that is in use")]
    sealed string? ConnectPort => TryGetValue(() => ConnectPort);

    [Parameter(
        "Connect, Kibana: the Elasticsearch login that these targets use, such as a name from cluster/users.yml. "
        + "Without it, Connect cannot read documents, and you log in to Kibana with a password that you already have")]
    sealed string? ConnectAs => TryGetValue(() => ConnectAs);

    [Parameter(
        "Rollback: if the cluster is down, restarts zone by zone without checking that shards and masters stay available; "
        + "has no effect on a cluster that responds")]
    sealed bool EcsAlone => TryGetValue<bool?>(() => EcsAlone) ?? false;

    [Parameter("RefreshInstances: replaces only these slots' instances, even if they are up to date, e.g. es-a1 or es-a1+es-a2")]
    sealed string? SlotToRefresh => TryGetValue(() => SlotToRefresh);

    [Parameter("Restart: the slots to restart, e.g. es-a1 or es-a1+es-a2; defaults to all")]
    sealed string? SlotToRestart => TryGetValue(() => SlotToRestart);

    [Parameter("Keystore: the name of the secure setting, e.g. s3.client.other.secret_key; omit it to list the stored settings")]
    sealed string? KeystoreSetting => TryGetValue(() => KeystoreSetting);

    [Parameter("Keystore: the file that holds the value; a relative path begins at the repository's root")]
    sealed string? KeystoreFile => TryGetValue(() => KeystoreFile);

    [Parameter("Keystore: restores an earlier value of the setting without printing it; pass the SSM parameter's version number")]
    sealed string? KeystoreVersion => TryGetValue(() => KeystoreVersion);

    [Parameter("Keystore: removes the setting")]
    sealed bool KeystoreRemove => TryGetValue<bool?>(() => KeystoreRemove) ?? false;

    [Parameter("Keystore: which keystore to use, 'elasticsearch' (default) or 'kibana'")]
    sealed string? KeystoreOf => TryGetValue(() => KeystoreOf);

    Target RotateSecrets => _ => _
        .Description("Replaces the CA, the certificates and Quorum's own passwords (not the applications'), in three rolling restarts")
        .Executes(() => Session.RunAsync(Session.Commands.RotateSecrets));

    Target Verify => _ => _
        .Description("Checks that the account, permissions, instances and network are ready for a deployment")
        .Executes(() => Session.RunAsync(Session.Commands.Verify));

    Target Connect => _ => _
        .Description(
            "Opens a local port for reading the cluster's state, until Ctrl+C; "
            + "to read or write documents, name an Elasticsearch login with --connect-as NAME")
        .Executes(() => Session.RunAsync(Session.Commands.Connect));

    Target RefreshInstances => _ => _
        .Description("Replaces instances that are outdated or that EC2 will retire, in a rolling restart")
        .Executes(() => Session.RunAsync(Session.Commands.RefreshInstances));

    Target Rollback => _ => _
        .Description("Rolls the nodes back to their previous configuration, then runs the smoke test; does not revert cluster/")
        .Triggers<ISmokeTestCluster>(test => test.Smoke)
        .Executes(() => Session.RunAsync(Session.Commands.Rollback));
}
