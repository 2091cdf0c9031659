using System.Globalization;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Secrets;

/// <summary>
/// Kibana's three encryption keys and its service token. A token has the same name in the cluster and in SSM, and no name is used twice.
/// So one that both have works, and a run that ends at any point leaves nothing that the next cannot tidy up.
/// </summary>
/// <param name="superuser">Null when the cluster has no security.</param>
internal sealed class KibanaSecrets(SecretStore store, SecretNames names, ElasticsearchClient? superuser, IClock clock)
{
    private const string TokenPrefix = "quorum-";

    /// <summary>By the variable that the entry point reads. What they have encrypted is lost without them, so they never change.</summary>
    private static readonly Dictionary<string, string> Keys = new()
    {
        ["QUORUM_SESSION_KEY"] = "session-key",
        ["QUORUM_REPORTING_KEY"] = "reporting-key",
        ["QUORUM_SAVED_OBJECTS_KEY"] = "saved-objects-key",
    };

    private string Folder => $"{names.Path}/{Kibana.Name}";

    private string Tokens => $"{Folder}/tokens";

    /// <summary>Makes what is missing.</summary>
    /// <returns>The parameter of each of the task's secret variables.</returns>
    public async Task<IReadOnlyDictionary<string, string>> EnsureAsync(CancellationToken cancellation)
    {
        var stored = await store.NamesAsync(Folder, cancellation);
        var parameters = Keys.ToDictionary(key => key.Key, key => $"{Folder}/{key.Value}");
        foreach (var missing in parameters.Values.Except(stored))
            await store.WriteSecretAsync(missing, Passwords.Make() + Passwords.Make(), overwrite: false, cancellation);
        if (superuser is null) return parameters;
        var working = (await superuser.KibanaTokensAsync(cancellation)).Select(name => $"{Tokens}/{name}").Intersect(stored);
        parameters["QUORUM_TOKEN"] = working.Max(StringComparer.Ordinal) ?? await AddTokenAsync(cancellation);
        parameters["QUORUM_TLS_CA"] = names.TrustedCas;
        return parameters;
    }

    /// <summary>The former token works until <see cref="RetireAsync"/>.</summary>
    /// <returns>The new one's parameter.</returns>
    /// <exception cref="StageException">There is no tunnel.</exception>
    public async Task<string> AddTokenAsync(CancellationToken cancellation)
    {
        // Also tells the client which way it takes.
        await superuser!.AuthenticateAsync(cancellation);
        if (superuser.ByCommands)
            throw new StageException(
                "Kibana needs a new service token, and RunCommand would keep it in its history.",
                $"install session-manager-plugin, then {Advice.Again}");
        var name = string.Create(CultureInfo.InvariantCulture, $"{TokenPrefix}{clock.Now.UtcDateTime:yyyyMMdd-HHmmss-fff}");
        var parameter = $"{Tokens}/{name}";
        await store.WriteSecretAsync(parameter, await superuser.CreateKibanaTokenAsync(name, cancellation), overwrite: true, cancellation);
        return parameter;
    }

    /// <summary>Deletes all of Quorum's tokens but those in use.</summary>
    public async Task RetireAsync(IEnumerable<string> parametersInUse, CancellationToken cancellation)
    {
        if (superuser is null) return;
        var ours = (await superuser.KibanaTokensAsync(cancellation)).Where(name => name.StartsWith(TokenPrefix, StringComparison.Ordinal));
        var all = ours.Select(name => $"{Tokens}/{name}").Union(await store.NamesAsync(Tokens, cancellation));
        foreach (var parameter in all.Except(parametersInUse))
        {
            await superuser.DeleteKibanaTokenAsync(parameter.Split('/')[^1], cancellation);
            await store.DeleteAsync(parameter, cancellation);
        }
    }
}
