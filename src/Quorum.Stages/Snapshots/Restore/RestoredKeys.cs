using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Logins;
using Quorum.Secrets;

namespace Quorum.Snapshots.Restore;

/// <summary>
/// A restore of the security feature brings back the snapshot's API keys, even those that were ended since, and drops
/// younger keys. This class ends the revived keys again and names the dropped ones. It handles the keys that others
/// made. <see cref="AccountKeys"/> looks after Quorum's own.
/// </summary>
internal sealed class RestoredKeys(ElasticsearchClient superuser, DateTimeOffset now)
{
    private IReadOnlyList<ApiKeyInfo> _before = [];
    private string[]? _working;

    /// <summary>Notes which keys work. Call it before the restore.</summary>
    /// <returns>Their ids, for a run that continues this one.</returns>
    public async Task<string[]> NoteAsync(CancellationToken cancellation)
    {
        _before = await OthersKeysAsync(cancellation);
        _working = [.. _before.Where(key => key.WorksAt(now)).Select(key => key.Id)];
        return _working;
    }

    /// <summary>Ends the revived keys. Call it after the restore, while the snapshot's users are still there.</summary>
    /// <param name="recorded">What <see cref="NoteAsync"/> returned, in this run or in an interrupted one.</param>
    /// <param name="isOfThisCluster">False when another cluster took the snapshot.</param>
    /// <returns>Warnings.</returns>
    public async Task<List<string>> EndAgainAsync(
        string[]? recorded, bool isOfThisCluster, CancellationToken cancellation)
    {
        var worked = _working ?? recorded;
        var working = (await OthersKeysAsync(cancellation)).Where(key => key.WorksAt(now)).ToList();
        var revived = working.FindAll(key => worked?.Contains(key.Id) != true);

        // The cluster forgets an ended key after a week, so any key of its own past that did not work a moment ago had
        // ended.
        var knowsAll = isOfThisCluster && worked is not null;
        var ended = knowsAll ? revived : await SurelyEndedAsync(revived, cancellation);
        await superuser.InvalidateApiKeysAsync(ended.ConvertAll(key => key.Id), cancellation);

        var lost = (worked ?? []).Except(working.Select(key => key.Id));
        var warnings = new List<string>();
        Warn("the snapshot lacks these API keys, so they no longer work", lost.Select(NameOfLost));
        Warn("these API keys came back with the snapshot, and were ended", ended.Select(NameOf));
        Warn(
            "these API keys came with the snapshot and work; invalidate any that had been ended",
            revived.Except(ended).Select(NameOf));
        return warnings;

        void Warn(string what, IEnumerable<string> keys)
        {
            var list = string.Join(", ", keys);
            if (list.Length > 0) warnings.Add($"{what}: {list}");
        }
    }

    /// <summary>
    /// Returns the keys that were seen invalidated, and the keys of Quorum's users, who may have been retired since the
    /// snapshot.
    /// </summary>
    private async Task<List<ApiKeyInfo>> SurelyEndedAsync(List<ApiKeyInfo> keys, CancellationToken cancellation)
    {
        var users = await superuser.UsersAsync([], cancellation);
        var ours = users
            .Where(user => ClusterAccounts.AccountOf(user) is not null)
            .Select(user => user.Username)
            .ToHashSet();
        var invalidated = _before.Where(key => key.Invalidated).Select(key => key.Id).ToHashSet();
        return keys.FindAll(key => ours.Contains(key.Username) || invalidated.Contains(key.Id));
    }

    private async Task<List<ApiKeyInfo>> OthersKeysAsync(CancellationToken cancellation) =>
        [.. (await superuser.ApiKeysAsync(cancellation)).Where(key => AccountKeys.AccountOf(key) is null)];

    private string NameOfLost(string id) => _before.Where(key => key.Id == id).Select(NameOf).FirstOrDefault(id);

    private static string NameOf(ApiKeyInfo key) => $"{key.Name} of {key.Username} ({key.Id})";
}
