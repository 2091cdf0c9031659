using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Features.Secrets;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Features.Smoke;

/// <summary>Warns of the logins whose API key expires soon, or does not work.</summary>
internal static class KeyExpiry
{
    /// <summary>
    /// The warning begins this long before a key expires. For a key with a short life it begins in the last third, or
    /// every smoke test would warn.
    /// </summary>
    private static readonly TimeSpan Notice = TimeSpan.FromDays(30);

    public static async Task<IReadOnlyList<string>> WarningsAsync(
        ElasticsearchClient client, DateTimeOffset now, CancellationToken cancellation)
    {
        try
        {
            var users = await client.UsersAsync([], cancellation);
            if (!users.Any(AccountKeys.MayHaveKey)) return [];

            return Warnings(users, await client.ApiKeysAsync(cancellation), now);
        }
        catch (ElasticsearchException e)
        {
            var warning = $"the API keys were not checked: {e.Message}; "
                + $"{Advice.Deploy} gives the smoke user the rights that it needs";
            return [warning];
        }
    }

    public static IReadOnlyList<string> Warnings(
        IEnumerable<NativeUser> users, IReadOnlyList<ApiKeyInfo> keys, DateTimeOffset now)
    {
        var warnings = new List<string>();
        foreach (var account in ClusterAccounts.Of(users.Where(AccountKeys.MayHaveKey)))
        {
            // During a rotation a login has two keys, and the older one is about to be retired.
            var key = keys
                .Where(each => AccountKeys.AccountOf(each) == account.Name && !each.Invalidated)
                .MaxBy(each => each.Creation);

            if (key is null || !key.WorksAt(now))
                warnings.Add($"{account.Name} has no API key that works: {account.Command}, then restart what uses it");
            else if (ExpiresSoon(key, now))
                warnings.Add(
                    $"the API key of {account.Name} expires on {Durations.Day(key.Expires!.Value)}: "
                    + $"{account.Command.With("--login-action", "rotate")}");
        }
        return warnings;
    }

    private static bool ExpiresSoon(ApiKeyInfo key, DateTimeOffset now)
    {
        if (key.Expires is not { } expires) return false;

        var life = expires - DateTimeOffset.FromUnixTimeMilliseconds(key.Creation);
        var left = expires - now;
        return left <= Notice && left <= life / 3;
    }
}
