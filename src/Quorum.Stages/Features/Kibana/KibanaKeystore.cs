using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Kibana;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Features.Kibana;

/// <summary>
/// The names and versions of the SSM parameters that contain Kibana's secret settings and encryption keys. This class does not store the
/// values, which ECS passes directly from SSM to the container.
/// </summary>
/// <param name="Variables">Maps the environment variable of each of the team's secrets to its SSM parameter.</param>
/// <param name="Fingerprint">A value that changes whenever a secret changes. A new value creates a new task definition revision, which
/// restarts Kibana.</param>
internal sealed record KibanaKeystore(IReadOnlyDictionary<string, string> Variables, string Fingerprint)
{
    /// <summary>The container's entry point turns each environment variable with this prefix into a Kibana setting.</summary>
    private const string VariablePrefix = "QUORUM_KEYSTORE_";

    /// <exception cref="StageException">A parameter's name is not a Kibana setting that a team is allowed to set.</exception>
    public static async Task<KibanaKeystore> ReadAsync(
        SecretStore store, SecretNames names, CancellationToken cancellation)
    {
        var folder = $"{names.Path}/{KibanaComponent.Name}";
        var keystorePath = $"{names.Path}/{ImageKind.Kibana.KeystorePath}/";

        // Ignore the parameter versions of service tokens. A new token has a new SSM parameter name, which already changes the task
        // definition.
        var stored = await new KeystoreRemovals(store, names).RemainingVersionsAsync(folder, cancellation);
        var versions = stored
            .Where(each => !each.Key.StartsWith($"{folder}/tokens/", StringComparison.Ordinal))
            .ToDictionary(each => each.Key[(folder.Length + 1)..], each => each.Value);

        var settings = stored.Keys
            .Where(parameter => parameter.StartsWith(keystorePath, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(parameter => parameter[keystorePath.Length..])
            .ToList();
        RequireUsable(keystorePath, settings);

        var variables = settings.ToDictionary(setting => VariablePrefix + setting, setting => keystorePath + setting);
        return new(variables, new SecureSettings(versions).Fingerprint);
    }

    private static void RequireUsable(string keystorePath, List<string> settings)
    {
        var problems =
            from setting in settings
            let why = setting.Contains('/') ? "a setting's name must use dots, not slashes" : KibanaSettings.WhyReserved(setting)
            where why is not null
            select $"Kibana cannot use the SSM parameter {keystorePath}{setting}: {why}.";
        if (!problems.Any()) return;

        throw new StageException(
            string.Join('\n', problems),
            $"if you still need the value, first copy it to a parameter with a valid name; "
                + $"delete each parameter listed above in the cluster's region "
                + $"with {ShellCommand.Of("aws ssm delete-parameter --name NAME")}, "
                + $"then run {Advice.Rerun}");
    }
}
