using System.Globalization;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Features.Kibana;

/// <summary>
/// Manages Kibana's three encryption keys and its service token. Each token is created in Elasticsearch under a unique name, and then saved
/// in SSM under that name. If an interrupted run leaves a token in only one of the two places, the next run deletes the token.
/// </summary>
/// <param name="superuser">Null when the cluster has security disabled.</param>
internal sealed class KibanaSecrets(SecretStore store, SecretNames names, ElasticsearchClient? superuser, IClock clock)
{
    private const string TokenPrefix = "quorum-";

    /// <summary>
    /// Maps each encryption key's environment variable to its SSM parameter. The keys are never rotated, because the data that they
    /// encrypted would become unreadable.
    /// </summary>
    private static readonly Dictionary<string, string> Keys = new()
    {
        ["QUORUM_SESSION_KEY"] = "session-key",
        ["QUORUM_REPORTING_KEY"] = "reporting-key",
        ["QUORUM_SAVED_OBJECTS_KEY"] = "saved-objects-key",
    };

    private string Folder => $"{names.Path}/{KibanaComponent.Name}";

    private string TokensFolder => $"{Folder}/tokens";

    /// <summary>Creates the keys and the token that are missing.</summary>
    /// <returns>The SSM parameter for each of the task's secret environment variables.</returns>
    public async Task<IReadOnlyDictionary<string, string>> EnsureAsync(CancellationToken cancellation)
    {
        var stored = await store.NamesAsync(Folder, cancellation);
        var parameters = Keys.ToDictionary(key => key.Key, key => $"{Folder}/{key.Value}");
        foreach (var missing in parameters.Values.Except(stored))
            await store.WriteSecretAsync(missing, Passwords.Make() + Passwords.Make(), overwrite: false, cancellation);

        if (superuser is null) return parameters;

        var clusterTokens = await superuser.KibanaTokensAsync(cancellation);
        var usableTokens = clusterTokens.Select(name => $"{TokensFolder}/{name}").Intersect(stored);
        parameters["QUORUM_TOKEN"] = usableTokens.Max(StringComparer.Ordinal) ?? await AddTokenAsync(cancellation);
        parameters["QUORUM_TLS_CA"] = names.TrustedCas;
        return parameters;
    }

    /// <summary>Creates a service token. The previous token stays valid until <see cref="DeleteUnusedTokensAsync"/>.</summary>
    /// <returns>The new token's parameter.</returns>
    /// <exception cref="StageException">There is no tunnel.</exception>
    public async Task<string> AddTokenAsync(CancellationToken cancellation)
    {
        // Never create the token through SSM Run Command, whose history would store the secret. The client chooses between Run Command and
        // a tunnel on its first request, so send a harmless request before checking its choice.
        await superuser!.AuthenticateAsync(cancellation);
        if (superuser.UsesRunCommand)
            throw new StageException(
                "Kibana needs a new service token. Creating it requires a Session Manager tunnel, "
                    + "because SSM RunCommand would keep the token in its history.",
                $"install session-manager-plugin, make sure that the parameter SessionPlugin is not 'none', then run {Advice.Rerun}");

        var now = clock.Now.UtcDateTime;
        var name = string.Create(CultureInfo.InvariantCulture, $"{TokenPrefix}{now:yyyyMMdd-HHmmss-fff}");
        var token = await superuser.CreateKibanaTokenAsync(name, cancellation);

        var parameter = $"{TokensFolder}/{name}";
        await store.WriteSecretAsync(parameter, token, overwrite: true, cancellation);
        return parameter;
    }

    /// <summary>Deletes the service tokens that Quorum created and that are no longer in use.</summary>
    public async Task DeleteUnusedTokensAsync(IEnumerable<string> parametersInUse, CancellationToken cancellation)
    {
        if (superuser is null) return;

        var clusterTokens = await superuser.KibanaTokensAsync(cancellation);
        var stored = await store.NamesAsync(TokensFolder, cancellation);
        var all = clusterTokens
            .Where(name => name.StartsWith(TokenPrefix, StringComparison.Ordinal))
            .Select(name => $"{TokensFolder}/{name}")
            .Union(stored);
        foreach (var parameter in all.Except(parametersInUse))
        {
            await superuser.DeleteKibanaTokenAsync(parameter.Split('/')[^1], cancellation);
            await store.DeleteAsync(parameter, cancellation);
        }
    }
}
