using System.Text;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster.Security;

namespace Quorum.Features.Logins;

/// <summary>
/// Reads and writes a login's API keys in SSM. SSM stores the current key twice: Base64-encoded, and as an id:key pair. It also stores the
/// id of every key that should be valid. Quorum trusts these ids over the cluster's own list of keys, because restoring a snapshot can
/// bring old keys back.
/// </summary>
internal sealed class PublishedKeys(SecretStore store, SecretNames names)
{
    /// <param name="parameter">The name of a parameter below <see cref="SecretNames.Logins"/>.</param>
    public static bool IsKeyParameter(string parameter) =>
        parameter.Split('/') is [.., "api-key-ids", _] or [.., "api-key-pair"];

    /// <summary>Returns the logins that have any API key parameter in SSM.</summary>
    public async Task<IReadOnlyList<string>> AccountsAsync(CancellationToken cancellation)
    {
        var parameters = await store.NamesAsync(names.Logins, cancellation);
        return [.. parameters.Where(IsKeyParameter).Select(AccountOf).Distinct()];

        string AccountOf(string parameter) => parameter[(names.Logins.Length + 1)..].Split('/')[0];
    }

    /// <returns>The id of each user's key, by user name.</returns>
    public async Task<Dictionary<string, string>> IdsAsync(string account, CancellationToken cancellation)
    {
        var ids = new Dictionary<string, string>();
        foreach (var user in ClusterAccounts.UserNamesOf(account))
        {
            var id = await store.ReadAsync(names.ApiKeyId(account, user), cancellation);
            if (id is not null) ids[user] = id;
        }
        return ids;
    }

    /// <summary>
    /// Stores a new API key in three SSM parameters. The id goes first: after a crash, the next run invalidates any key whose id is not in
    /// SSM, even if clients already use that key.
    /// </summary>
    public async Task PublishAsync(string account, string user, NewApiKey key, CancellationToken cancellation)
    {
        var pair = $"{key.Id}:{key.ApiKey}";
        await store.WriteAsync(names.ApiKeyId(account, user), key.Id, overwrite: true, cancellation);
        await store.WriteSecretAsync(names.ApiKeyPair(account), pair, overwrite: true, cancellation);
        await store.WriteSecretAsync(names.ApiKey(account), Encoded(pair), overwrite: true, cancellation);
    }

    /// <summary>
    /// Finishes storing an API key after an interrupted run. SSM holds each key as <c>id:key</c> and in Base64, and this method rebuilds
    /// the second form from the first.
    /// </summary>
    /// <returns>False if the <c>id:key</c> form is missing too.</returns>
    public async Task<bool> FinishPublishingAsync(string account, string id, CancellationToken cancellation)
    {
        var pair = await store.ReadAsync(names.ApiKeyPair(account), cancellation);
        if (pair is null || pair.Split(':')[0] != id) return false;

        var encoded = await store.ReadAsync(names.ApiKey(account), cancellation);
        if (encoded != Encoded(pair))
            await store.WriteSecretAsync(names.ApiKey(account), Encoded(pair), overwrite: true, cancellation);
        return true;
    }

    public async Task UnpublishAsync(string account, CancellationToken cancellation)
    {
        if (await store.ReadAsync(names.ApiKeyPair(account), cancellation) is null) return;

        await store.DeleteAsync(names.ApiKey(account), cancellation);
        await store.DeleteAsync(names.ApiKeyPair(account), cancellation);
    }

    public Task DeleteKeyIdAsync(string account, string user, CancellationToken cancellation) =>
        store.DeleteAsync(names.ApiKeyId(account, user), cancellation);

    private static string Encoded(string pair) => Convert.ToBase64String(Encoding.UTF8.GetBytes(pair));
}
