using Quorum.Base.Cluster.Security;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Features.Secrets;

/// <summary>
/// An encryption key of Kibana or of the cluster state that is lost, because the SSM parameter that held it was deleted. Quorum generates a
/// replacement only if the user accepts the consequences.
/// </summary>
/// <param name="AllowValue">The value of <c>--allow</c> that permits a new key.</param>
/// <param name="Consequences">The consequences of creating a new key.</param>
internal sealed record LostKey(string Parameter, string AllowValue, string Consequences)
{
    public static List<LostKey> FindIn(LostParameters lost) =>
        [.. All(lost.Names).Where(key => lost.NeededByTasks.Contains(key.Parameter))];

    public static Remedy NextSteps(IReadOnlyList<LostKey> keys, string region)
    {
        var replaceCommand = Advice.ProvisionInfra.With("--allow", string.Join('+', keys.Select(key => key.AllowValue)));
        var consequences = string.Join(", and ", keys.Select(key => key.Consequences));
        var commands = keys.Select(key =>
            ShellCommand.Of($"aws ssm put-parameter --type SecureString --name {key.Parameter} --value file://FILE --region {region}"));
        return $"if you have a copy, store it again before a task restarts (add --key-id if the cluster has its own KMS key): "
            + $"{commands.Aggregate((first, second) => first.Then(second))}\n"
            + $"or generate a replacement for the lost value with {replaceCommand}; as a result, {consequences}";
    }

    private static LostKey[] All(SecretNames names) =>
    [
        new(
            SecureSettings.PasswordParameter(names),
            "state-password",
            "nodes can no longer decrypt the secrets in the cluster state on their disks"),
        KibanaKey(names, "saved-objects-key", "Kibana can no longer read the secrets of its connectors and rules"),
        KibanaKey(names, "reporting-key", "Kibana's pending reports fail"),
        KibanaKey(names, "session-key", "everybody must log in to Kibana again"),
    ];

    private static LostKey KibanaKey(SecretNames names, string key, string consequences) =>
        new($"{names.Path}/{KibanaComponent.Name}/{key}", key, consequences);
}
