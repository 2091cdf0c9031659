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

    /// <summary>Reads what SSM has about the keys of these logins, with a few calls for all of them.</summary>
    public async Task<List<PublishedKey>> ReadAsync(IReadOnlyList<string> accounts, CancellationToken cancellation)
    {
        var parameters = accounts.SelectMany(ParametersOf).ToList();
        var values = parameters.Zip(await store.ReadAllAsync(parameters, cancellation)).ToDictionary();
        return [.. accounts.Select(account => new PublishedKey(
            account, IdsOf(account), values[names.Login(account)], values[names.ApiKeyPair(account)], values[names.ApiKey(account)]))];

        IEnumerable<string> ParametersOf(string account) => ClusterAccounts.UserNamesOf(account)
            .Select(user => names.ApiKeyId(account, user))
            .Concat([names.Login(account), names.ApiKeyPair(account), names.ApiKey(account)]);

        Dictionary<string, string> IdsOf(string account) => ClusterAccounts.UserNamesOf(account)
            .Where(user => values[names.ApiKeyId(account, user)] is not null)
            .ToDictionary(user => user, user => values[names.ApiKeyId(account, user)]!);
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
    public async Task<bool> FinishPublishingAsync(PublishedKey stored, string id, CancellationToken cancellation)
    {
        if (stored.Pair is not { } pair || pair.Split(':')[0] != id) return false;

        if (stored.Encoded != Encoded(pair))
            await store.WriteSecretAsync(names.ApiKey(stored.Account), Encoded(pair), overwrite: true, cancellation);
        return true;
    }

    public async Task UnpublishAsync(string account, CancellationToken cancellation)
    {
        await store.DeleteAsync(names.ApiKey(account), cancellation);
        await store.DeleteAsync(names.ApiKeyPair(account), cancellation);
    }

    public Task DeleteKeyIdAsync(string account, string user, CancellationToken cancellation) =>
        store.DeleteAsync(names.ApiKeyId(account, user), cancellation);

    private static string Encoded(string pair) => Convert.ToBase64String(Encoding.UTF8.GetBytes(pair));
}

/// <summary>What SSM has about a login's API keys. A value is null if its parameter does not exist.</summary>
/// <param name="Ids">The id of each user's key, by user name.</param>
/// <param name="Login">The login's user and password, which tell whose key is the current one.</param>
internal sealed record PublishedKey(string Account, Dictionary<string, string> Ids, string? Login, string? Pair, string? Encoded)
{
    /// <summary>Without the secrets, so that no log can show them.</summary>
    public override string ToString() => Account;
}
