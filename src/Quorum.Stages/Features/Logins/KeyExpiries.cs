using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Expiry;
using Quorum.Foundation;

namespace Quorum.Features.Logins;

/// <summary>Finds out when the logins' API keys expire, and which logins lack a valid key.</summary>
internal static class KeyExpiries
{
    public const string Kind = "api-key";

    private const int WarningLifetimeDivisor = 3;

    public static async Task<IReadOnlyList<ExpiringItem>> ReadAsync(
        ElasticsearchClient client, DateTimeOffset now, CancellationToken cancellation)
    {
        var users = await client.UsersAsync([], cancellation);
        if (!users.Any(AccountKeys.ShouldHaveKey)) return [];

        return Of(users, await client.ApiKeysAsync(cancellation), now);
    }

    public static IReadOnlyList<ExpiringItem> Of(
        IEnumerable<NativeUser> users, IReadOnlyList<ApiKeyInfo> keys, DateTimeOffset now)
    {
        var keysByAccount = keys.ToLookup(AccountKeys.AccountOf);
        var accounts = ClusterAccounts.Of(users.Where(AccountKeys.ShouldHaveKey));
        return [.. accounts.Select(account => Of(account, [.. keysByAccount[account.Name]], now)).OfType<ExpiringItem>()];
    }

    /// <returns>Null for a key that works and does not expire.</returns>
    private static ExpiringItem? Of(Account account, List<ApiKeyInfo> keys, DateTimeOffset now)
    {
        var what = $"the API key of {account.Name}";

        // During a rotation a login has two keys. Check the newer key, which is the one that clients get from SSM.
        var key = keys.MaxBy(each => (each.Creation, !each.Invalidated));
        if (key is null || !key.IsValidAt(now))
        {
            Remedy replaceAdvice = $"run {account.Command}, then restart the clients that use the key";
            if (key is { Invalidated: false }) return new(Kind, what, key.Expires, replaceAdvice) { ByDeploy = true };

            var why = key is null ? "it is missing from the cluster" : "it was invalidated";
            return new(Kind, what, At: null, replaceAdvice) { ByDeploy = true, Why = why };
        }

        if (key.Expires is not { } expiresAt) return null;

        var createdAt = DateTimeOffset.FromUnixTimeMilliseconds(key.Creation);
        var rotateCommand = account.Command.With("--login-action", "rotate");
        return new(Kind, what, expiresAt, rotateCommand)
        {
            DueFrom = ExpiringItem.WarningStart(WarningLifetimeDivisor, createdAt, expiresAt)
        };
    }
}
