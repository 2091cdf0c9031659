using Quorum.Cluster.Security;
using Quorum.Foundation;
using Quorum.Images.Config;
using Quorum.Images.Kibana;
using Quorum.Infra.Kibana;
using Quorum.Secrets;

namespace Quorum.Kibana;

/// <summary>
/// What people store for Kibana in SSM: a parameter for each secret setting, and the keys that they may copy from
/// another cluster. It holds names and versions, never values: those go from SSM into the container.
/// </summary>
internal sealed class KibanaKeystore
{
    /// <summary>The entry point turns each variable with this prefix into a setting.</summary>
    private const string VariablePrefix = "QUORUM_KEYSTORE_";

    private KibanaKeystore(Dictionary<string, string> variables, string fingerprint)
    {
        Variables = variables;
        Fingerprint = fingerprint;
    }

    /// <summary>The parameter of each of the team's secret variables.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; }

    /// <summary>Changes with each value, which gives the task a new revision and so a restart.</summary>
    public string Fingerprint { get; }

    /// <exception cref="StageException">A parameter is not named after a setting that a team may choose.</exception>
    public static async Task<KibanaKeystore> ReadAsync(
        SecretStore store, SecretNames names, CancellationToken cancellation)
    {
        var folder = $"{names.Path}/{KibanaComponent.Name}";
        var keystore = $"{names.Path}/{ImageKind.Kibana.Keystore}/";

        // A token has a new name each time, so it needs no version.
        var stored = await new KeystoreRemovals(store, names).RemainingAsync(folder, cancellation);
        var versions = stored
            .Where(each => !each.Key.StartsWith($"{folder}/tokens/", StringComparison.Ordinal))
            .ToDictionary(each => each.Key[(folder.Length + 1)..], each => each.Value);

        var settings = stored.Keys
            .Where(parameter => parameter.StartsWith(keystore, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(parameter => parameter[keystore.Length..])
            .ToList();
        RequireUsable(keystore, settings);

        var variables = settings.ToDictionary(setting => VariablePrefix + setting, setting => keystore + setting);
        return new(variables, new SecureSettings(versions).Fingerprint);
    }

    private static void RequireUsable(string keystore, List<string> settings)
    {
        var problems =
            from setting in settings
            let why = setting.Contains('/') ? "a setting has dots in its name" : KibanaSettings.WhyQuorums(setting)
            where why is not null
            select $"Kibana cannot use the SSM parameter {keystore}{setting}: {why}.";
        if (!problems.Any()) return;

        throw new StageException(
            string.Join('\n', problems), $"delete it with aws ssm delete-parameter --name NAME, then {Advice.Again}");
    }
}
