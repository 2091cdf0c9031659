using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Logins;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Steps;

/// <summary>
/// Corrects API keys after a restore of the security feature. Such a restore revives keys that were invalidated after the snapshot, and
/// removes newer keys. This class invalidates the revived keys again and reports the removed keys. Quorum's own keys are handled by
/// <see cref="AccountKeys"/> instead.
/// </summary>
internal sealed class RestoredKeys(ElasticsearchClient superuser, DateTimeOffset now)
{
    private IReadOnlyList<ApiKeyInfo> _keysBeforeRestore = [];
    private string[]? _validKeyIds;

    /// <summary>Records which API keys are valid. Call this method before the restore.</summary>
    /// <returns>The ids of the valid keys, which a resumed run needs.</returns>
    public async Task<string[]> RecordValidKeysAsync(CancellationToken cancellation)
    {
        _keysBeforeRestore = await UnmanagedKeysAsync(cancellation);
        _validKeyIds = [.. _keysBeforeRestore.Where(key => key.IsValidAt(now)).Select(key => key.Id)];
        return _validKeyIds;
    }

    /// <summary>
    /// Invalidates the revoked API keys that a restore of the security index has made valid again. Call this method before deleting any
    /// restored user, because it looks up the keys' owners.
    /// </summary>
    /// <param name="isFromThisCluster">False when another cluster took the snapshot.</param>
    /// <returns>Warnings, and an error if only the interruption of the restore hides which keys had been revoked.</returns>
    public async Task<List<Problem>> InvalidateRevivedAsync(RestoreRecord record, bool isFromThisCluster, CancellationToken cancellation)
    {
        var validIdsBefore = _validKeyIds ?? record.WorkingKeys;
        var validNow = (await UnmanagedKeysAsync(cancellation)).Where(key => key.IsValidAt(now)).ToList();
        var revived = validNow.FindAll(key => validIdsBefore?.Contains(key.Id) != true);

        // Find the API keys to invalidate again. With this cluster's own snapshot, any key that works now but did not work just before the
        // restore had been revoked.
        var wereAllRevoked = isFromThisCluster && validIdsBefore is not null;
        var revoked = wereAllRevoked ? revived : await KnownRevokedAsync(revived, cancellation);
        await superuser.InvalidateApiKeysAsync(revoked.ConvertAll(key => key.Id), cancellation);

        var lost = (validIdsBefore ?? []).Except(validNow.Select(key => key.Id));
        var problems = new List<Problem>();
        Report("the snapshot lacks these API keys, so they no longer work and must be created again", lost.Select(LostKeyName));
        Report("the restore made these revoked API keys valid, so Quorum has invalidated them again", revoked.Select(NameOf));
        Report(
            "a restore can make revoked API keys valid again. Review these restored keys, and invalidate any that should not work",
            revived.Except(revoked).Select(NameOf),
            isWarning: !isFromThisCluster || record.HasLostSecurityIndex);
        return problems;

        void Report(string what, IEnumerable<string> keys, bool isWarning = true)
        {
            var list = string.Join(", ", keys);
            if (list.Length > 0) problems.Add(new($"{what}: {list}", isWarning ? Remedy.None : InvalidateRemedy) { IsWarning = isWarning });
        }
    }

    private static Remedy InvalidateRemedy =>
        $"to invalidate a key: {Superuser.Curl("DELETE", "/_security/api_key").With("--curl-body", """{"ids":["ID"]}""")}";

    /// <summary>
    /// Chooses which restored API keys to invalidate when Quorum cannot tell exactly which had been revoked. Returns the keys that
    /// Elasticsearch listed as revoked before the restore and, as a precaution, those owned by users that Quorum manages.
    /// </summary>
    private async Task<List<ApiKeyInfo>> KnownRevokedAsync(List<ApiKeyInfo> keys, CancellationToken cancellation)
    {
        var users = await superuser.UsersAsync([], cancellation);
        var managedUsers = users
            .Where(user => ClusterAccounts.AccountOf(user) is not null)
            .Select(user => user.Username)
            .ToHashSet();
        var invalidated = _keysBeforeRestore.Where(key => key.Invalidated).Select(key => key.Id).ToHashSet();
        return keys.FindAll(key => managedUsers.Contains(key.Username) || invalidated.Contains(key.Id));
    }

    private async Task<List<ApiKeyInfo>> UnmanagedKeysAsync(CancellationToken cancellation) =>
        [.. (await superuser.ApiKeysAsync(cancellation)).Where(key => AccountKeys.AccountOf(key) is null)];

    private string LostKeyName(string id) => _keysBeforeRestore.Where(key => key.Id == id).Select(NameOf).FirstOrDefault(id);

    private static string NameOf(ApiKeyInfo key) => $"{key.Name} (id {key.Id}, owned by Elasticsearch user {key.Username})";
}
