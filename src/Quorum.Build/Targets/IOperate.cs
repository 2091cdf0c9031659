using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Upkeep between deployments: secrets, rights, access, instances, and the way back.</summary>
public interface IOperate : ISmokeTestCluster
{
    [Parameter("Connect: the port on 127.0.0.1; when not given, 9200 or any free one")]
    sealed string? ConnectPort => TryGetValue(() => ConnectPort);

    [Parameter("Connect: the application or person to act as; without it, a user who sees the cluster's state and no documents")]
    sealed string? ConnectAs => TryGetValue(() => ConnectAs);

    [Parameter("Rollback: skips the Elasticsearch checks while the cluster does not answer; use it only if the cluster is down")]
    sealed bool EcsAlone => TryGetValue<bool?>(() => EcsAlone) ?? false;

    Target RotateSecrets => _ => _
        .Description("New passwords, then new certificates of a new CA in two rolls; resumes an interrupted rotation")
        .Executes(RunAsync<RotateSecretsCommand>);

    Target Verify => _ => _
        .Description(
            "Checks what a deployment needs, with the task execution role's own rights: a tree of [OK] [NG] [SKIP]; changes nothing")
        .Executes(RunAsync<VerifyCommand>);

    Target Connect => _ => _
        .Description("A way to the private cluster: opens a port on 127.0.0.1 until Ctrl+C; --connect-as NAME for documents")
        .Executes(RunAsync<ConnectCommand>);

    Target RefreshInstances => _ => _
        .Description(
            "Replaces instances of an earlier AMI, instance type or user data, slot by slot in a roll's order under its rules "
            + "and write proof")
        .Executes(RunAsync<RefreshInstancesCommand>);

    Target Rollback => _ => _
        .Description("Rolls the slots back to what they ran before the last roll, under the same rules and write proof; then Smoke")
        .Triggers<ISmokeTestCluster>(test => test.Smoke)
        .Executes(RunAsync<RollbackCommand>);
}
