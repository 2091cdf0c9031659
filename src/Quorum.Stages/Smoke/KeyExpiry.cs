using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Smoke;

/// <summary>Warns of the logins whose API key expires soon, or does not work.</summary>
internal static class KeyExpiry
{
    /// <summary>A key with a short life is warned of in its last third only, or every smoke test would do so.</summary>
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
            return [$"the API keys were not checked: {e.Message}; {Advice.Deploy} gives the smoke user the rights that it needs"];
        }
    }

    public static IReadOnlyList<string> Warnings(IEnumerable<NativeUser> users, IReadOnlyList<ApiKeyInfo> keys, DateTimeOffset now)
    {
        var warnings = new List<string>();
        foreach (var account in ClusterAccounts.Of(users.Where(AccountKeys.MayHaveKey)))
        {
            // During a rotation it has two, and the older one is about to be retired.
            var key = keys.Where(each => AccountKeys.AccountOf(each) == account.Name && !each.Invalidated).MaxBy(each => each.Creation);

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
